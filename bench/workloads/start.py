"""Measures how fast builds of Holdfast start: a new cluster's first seconds, a client command, and a restart with a million keys.

The builds take turns, and every second round is in reverse order. The table shows medians, with the lowest and highest result.
"""

import argparse
import contextlib
import re
import shlex
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

from protocol import encode
from servers import ROOT, Holdfast, free_ports

NODES = 3
SECONDS = 30
STEADY_SECONDS = 10
KEYS = 1_000_000

Figures = dict[str, float]


@contextlib.contextmanager
def new_cluster(program: list[str], ports: list[int], directory: Path) -> Iterator[Holdfast]:
    with tempfile.TemporaryDirectory(prefix="holdfast-start-", dir=directory) as folder:
        cluster = Holdfast(ports, Path(folder), program, [])
        try:
            yield cluster
        finally:
            cluster.stop()


def time_start(cluster: Holdfast) -> tuple[float, float]:
    """Returns the seconds until all nodes are ready, and the CPU seconds per node until then."""
    began = time.monotonic()
    cluster.start()
    return time.monotonic() - began, cluster.cpu_seconds() / len(cluster.ports)


def rates_per_second(cluster: Holdfast) -> list[float]:
    def sample() -> tuple[float, int]:
        info = cluster.connection.call("INFO", "stats").decode()
        return time.monotonic(), int(re.findall(r"total_commands_processed:(\d+)", info)[0])

    shape = ["-t", "set", "-c", "64", "-d", "256", "-r", "100000", "-n", "1000000000"]
    samples = [sample()]
    with subprocess.Popen(["redis-benchmark", "-h", "127.0.0.1", "-p", str(cluster.ports[0]), *shape], stdout=subprocess.DEVNULL) as load:
        try:
            for second in range(1, SECONDS + 1):
                time.sleep(max(0, samples[0][0] + second - time.monotonic()))
                samples.append(sample())
            if load.poll() is not None:
                sys.exit("redis-benchmark failed")
        finally:
            load.kill()
    return [(count - before) / (end - start) for (start, before), (end, count) in pairwise(samples)]


def measure_new_cluster(cluster: Holdfast) -> Figures:
    seconds, cpu_seconds = time_start(cluster)
    rates = rates_per_second(cluster)
    steady = statistics.mean(rates[-STEADY_SECONDS:])
    return {
        "New cluster is ready, s": seconds,
        "CPU time per node until then, s": cpu_seconds,
        "First second, relative to steady": rates[0] / steady,
        "Second second, relative to steady": rates[1] / steady,
        "First ten seconds, relative to steady": statistics.mean(rates[:10]) / steady,
        "Steady `SET`/s, thousands": steady / 1000,
    }


def time_get(node: Holdfast) -> float:
    began = time.monotonic()
    subprocess.run([*node.program, "get", "key:000000000000", "--endpoint", f"127.0.0.1:{node.ports[0]}"], capture_output=True, check=True)
    return time.monotonic() - began


def measure_restart(node: Holdfast) -> Figures:
    node.start()
    node.connection.pipeline(encode("SET", b"key:%012d" % (i * 7919 % KEYS), b"v" * 100) for i in range(KEYS))
    node.stop()
    seconds, cpu_seconds = time_start(node)
    if (keys := node.connection.call("DBSIZE")) != KEYS:
        sys.exit(f"the restarted node has {keys} keys instead of {KEYS}")
    return {
        "Restart with a million keys, s": seconds,
        "CPU time of that restart, s": cpu_seconds,
        "`holdfast get`, s": statistics.median(time_get(node) for _ in range(5)),
    }


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("programs", type=shlex.split, nargs="*", default=[[str(ROOT / "holdfast")]], help="commands that start Holdfast")
    add("--rounds", type=int, default=4, help="runs of each build (default: %(default)s)")
    add("--port", type=int, default=22000, help="the first port to try (default: %(default)s)")
    add("--directory", type=Path, default=Path(tempfile.gettempdir()), help="where the data is during the run (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.rounds < 1:
        parser.error("--rounds must be positive")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    builds = list(enumerate(arguments.programs))
    for _, program in builds:
        # This also builds the program if its sources have changed.
        subprocess.run([*program, "--version"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True)
    ports = free_ports(arguments.port, NODES)
    results: dict[str, list[list[float]]] = defaultdict(lambda: [[] for _ in builds])
    for turn in range(arguments.rounds):
        for number, program in reversed(builds) if turn % 2 else builds:
            for measure, nodes in (measure_new_cluster, NODES), (measure_restart, 1):
                with new_cluster(program, ports[:nodes], arguments.directory) as cluster:
                    for name, value in measure(cluster).items():
                        results[name][number].append(value)

    print(f"| | {' | '.join(shlex.join(program) for _, program in builds)} |\n|" + " --- |" * (len(builds) + 1))
    for name, columns in results.items():
        print(f"| {name} | {' | '.join(f'{statistics.median(runs):.2f} ({min(runs):.2f}..{max(runs):.2f})' for runs in columns)} |")


if __name__ == "__main__":
    main()
