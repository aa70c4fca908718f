"""Measures how fast builds start: a new cluster's first seconds, a restart with many keys, and a client command."""

import argparse
import statistics
import time
from collections import defaultdict
from itertools import pairwise

from harness import redis_benchmark, tables
from harness.compare import take_turns
from harness.meters import cpu_seconds
from harness.options import Build, add_cluster, builds, count_builds, positive, require
from harness.protocol import BenchmarkError, encode, expect
from harness.servers import Holdfast, Testbed, kill

Figures = dict[str, float]


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--rounds", type=positive, default=4, help="runs of each build; must be even if there are several (default: %(default)s)")
    add("--seconds", type=positive, default=30, help="the length of a new cluster's load; at least 2 (default: %(default)s)")
    add("--keys", type=positive, default=1_000_000, help="the keys of the restarted node (default: %(default)s)")
    add_cluster(parser)


def time_start(cluster: Holdfast) -> tuple[float, float]:
    """Returns the seconds until all nodes are ready, and the CPU seconds per node until then."""
    began = time.monotonic()
    cluster.start()
    return time.monotonic() - began, cpu_seconds(cluster) / len(cluster.ports)


def rates_per_second(cluster: Holdfast, seconds: int) -> list[float]:
    def sample() -> tuple[float, int]:
        commands = int(cluster.connection.info("stats")["total_commands_processed"])
        return time.monotonic(), commands

    samples = [sample()]
    load = cluster.bed.spawn(redis_benchmark.command(cluster.ports[0], "SET", 10**9))
    for second in range(1, seconds + 1):
        time.sleep(max(0, samples[0][0] + second - time.monotonic()))
        samples.append(sample())
    if load.poll() is not None:
        raise BenchmarkError("redis-benchmark failed")
    kill(load)
    return [(count - before) / (end - start) for (start, before), (end, count) in pairwise(samples)]


def measure_new_cluster(bed: Testbed, build: Build, options: argparse.Namespace) -> Figures:
    cluster = Holdfast(bed, build, options.nodes)
    seconds, cpu = time_start(cluster)
    rates = rates_per_second(cluster, options.seconds)
    steady = statistics.mean(rates[2 * len(rates) // 3 :])
    return {
        "A new cluster is ready, s": seconds,
        "CPU time per node until then, s": cpu,
        "First second, relative to the steady throughput": rates[0] / steady,
        "Second second": rates[1] / steady,
        "First ten seconds": statistics.mean(rates[:10]) / steady,
        "Steady `SET`/s": steady,
    }


def measure_restart(bed: Testbed, build: Build, options: argparse.Namespace) -> Figures:
    node, keys = bed.start(Holdfast(bed, build, 1)), options.keys
    node.connection.pipeline(encode("SET", redis_benchmark.key(number * 7919 % keys), b"v" * 100) for number in range(keys))
    stored = node.connection.call("DBSIZE")
    node.kill()
    seconds, cpu = time_start(node)
    expect("the number of keys after the restart", node.connection.call("DBSIZE"), stored)

    def time_get() -> float:
        began = time.monotonic()
        node.run_client("get", redis_benchmark.key(0).decode())
        return time.monotonic() - began

    return {
        f"A restarted node with {stored:,} keys is ready, s": seconds,
        "CPU time of that restart, s": cpu,
        "`holdfast get`, s": statistics.median(time_get() for _ in range(5)),
    }


def run(options: argparse.Namespace) -> None:
    require("redis-benchmark")
    if options.seconds < 2 or (count_builds(options) > 1 and options.rounds % 2):
        raise BenchmarkError("--seconds must be at least 2, and --rounds must be even to compare builds")
    compared = builds(options)
    results: dict[str, list[list[float]]] = defaultdict(lambda: [[] for _ in compared])
    for number in take_turns(range(len(compared)), options.rounds):
        for measure in measure_new_cluster, measure_restart:
            with Testbed(options) as bed:
                for name, value in measure(bed, compared[number], options).items():
                    results[name][number].append(value)
    tables.header("", *[build.name for build in compared])
    for name, columns in results.items():
        tables.row(name, *map(tables.spread, columns))
