"""Compares the CPU time and throughput of SET and GET, or of application workloads, between builds of Holdfast and Redis or Valkey.

The systems take turns in runs of a fraction of a second, so that both sides of a ratio see the same speed of the machine.
"""

import argparse
import contextlib
import shlex
import signal
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import bullmq
from catalog import select_workloads
from servers import ROOT, Holdfast, Peer, Server, free_ports
from workload import Workload

NODES = 3
WORKLOAD_SECONDS = 0.5


@dataclass(frozen=True)
class Load:
    command: str
    depth: int
    requests: int


@dataclass(frozen=True)
class Run:
    rate: float
    cpu_micros: float


LOADS = [Load("SET", 1, 6_000), Load("GET", 1, 12_000), Load("SET", 16, 32_000), Load("GET", 16, 80_000)]


def run(server: Server, load: Load, turn: int) -> Run:
    port = server.ports[turn % len(server.ports)]
    shape = ["-t", load.command, "-c", "64", "-P", str(load.depth), "-n", str(load.requests), "-d", "256", "-r", "100000"]
    before = server.thread_nanos()
    output = subprocess.check_output(["redis-benchmark", "-h", "127.0.0.1", "-p", str(port), "--csv", *shape], text=True, timeout=120)
    return Run(float(output.splitlines()[-1].split(",")[1].strip('"')), server.nanos_since(before) / 1000 / load.requests)


def run_workload(workload: Workload, _turn: int) -> Run:
    before = workload.server.thread_nanos()
    done, seconds = workload.run(WORKLOAD_SECONDS)
    return Run(done / seconds, workload.server.nanos_since(before) / 1000 / done)


def describe(ratios: list[float]) -> str:
    low, median, high = statistics.quantiles(ratios, n=4)
    return f"{median:.2f} ({low:.2f}..{high:.2f})"


def compare(title: str, systems: dict[str, Callable[[int], Run]], rounds: int) -> None:
    runs: dict[str, list[Run]] = {name: [] for name in systems}
    for turn in range(rounds):
        for name in reversed(systems) if turn % 2 else systems:
            runs[name].append(systems[name](turn))
    ours = next(iter(runs.values()))
    for name, theirs in runs.items():
        pairs = list(zip(ours, theirs, strict=True))
        speed = describe([one.rate / other.rate for one, other in pairs]) if theirs is not ours else ""
        cost = describe([one.cpu_micros / other.cpu_micros for one, other in pairs]) if theirs is not ours else ""
        rate, micros = statistics.median(each.rate for each in theirs), statistics.median(each.cpu_micros for each in theirs)
        print(f"| {title} | {name} | {rate:,.0f} | {micros:.1f} | {speed} | {cost} |", flush=True)


def compare_workload(servers: dict[str, Server], kind: type[Workload], rounds: int, warm_up_runs: int) -> None:
    workloads = {name: kind(server) for name, server in servers.items()}
    for workload in workloads.values():
        workload.run(warm_up_runs * WORKLOAD_SECONDS)
    compare(kind.name, {name: partial(run_workload, workload) for name, workload in workloads.items()}, rounds)
    for workload in workloads.values():
        workload.finish()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--program", type=shlex.split, default=[str(ROOT / "holdfast")], help="the command that starts Holdfast (default: this checkout)")
    add("--other", type=shlex.split, action="append", default=[], help="the command that starts another build; may be repeated")
    add("--peer", action="append", default=[], help="a Redis or Valkey binary; may be repeated")
    add("--workloads", type=select_workloads, default=[], metavar="NAME,...", help="also the workloads whose names start like this")
    add("--rounds", type=int, default=12, help="runs of each load on each system (default: %(default)s)")
    add("--warm", type=int, default=9, help="runs of each load on Holdfast that are not measured (default: %(default)s)")
    add("--port", type=int, default=22000, help="the first port to try (default: %(default)s)")
    add("--directory", type=Path, default=Path(tempfile.gettempdir()), help="where the data is during the run (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.rounds < 2:
        parser.error("--rounds must be at least 2")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    programs = [arguments.program, *arguments.other]
    ports = free_ports(arguments.port, NODES * len(programs) + len(arguments.peer))
    servers: dict[str, Server] = {}
    with contextlib.ExitStack() as cleanup:

        def new_folder() -> Path:
            return Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-versus-", dir=arguments.directory)))

        def start(server: Server, warm_up_runs: int) -> Server:
            cleanup.callback(server.stop)
            server.start()
            run(server, Load("SET", 16, 300_000), 0)
            for turn in range(warm_up_runs):
                for load in LOADS:
                    run(server, load, turn)
            return server

        for number, program in enumerate(programs):
            # This also builds the program if its sources have changed.
            subprocess.run([*program, "--version"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True)
            cluster = Holdfast([ports.pop() for _ in range(NODES)], new_folder(), program, [])
            servers[f"other build {number}" if number else "this build"] = start(cluster, arguments.warm)
        for binary in arguments.peer:
            peer = Peer(ports.pop(), new_folder(), binary)
            start(peer, 0)
            servers[peer.version()] = peer

        print("| load | system | requests/s | CPU µs | this build's throughput | this build's CPU time |\n|" + " --- |" * 6)
        for load in LOADS:
            systems: dict[str, Callable[[int], Run]] = {name: partial(run, server, load) for name, server in servers.items()}
            compare(f"{load.command} c64 P{load.depth}", systems, arguments.rounds)
        cleanup.callback(bullmq.DRIVER.stop)
        for kind in arguments.workloads:
            compare_workload(servers, kind, arguments.rounds, arguments.warm)


if __name__ == "__main__":
    main()
