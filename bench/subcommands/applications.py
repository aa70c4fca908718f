"""Compares application workloads, such as job queues and rate limiters, with Redis or other builds."""

import argparse
import statistics
import sys

from harness import tables
from harness.compare import CPU, ENTRIES, RATE, SYNCS, Comparison, Result
from harness.options import add_cluster, add_peers, add_rounds, require
from harness.protocol import BenchmarkError
from harness.servers import Server, Testbed
from workloads import add_workloads, bullmq, commands
from workloads.workload import Workload


def add_options(parser: argparse.ArgumentParser) -> None:
    add_workloads(parser)
    add_rounds(parser, rounds=2, run_seconds=1.25)
    add_peers(parser)
    add_cluster(parser)


def measure(comparison: Comparison, servers: list[Server], kind: type[Workload]) -> list[float]:
    workloads = {server: kind(server) for server in servers}

    def send(server: Server, seconds: float) -> Result:
        try:
            return Result(*workloads[server].run(seconds))
        except (BenchmarkError, OSError) as error:
            raise BenchmarkError(f"{server.name}: {error}") from error

    ratios = comparison.print_row(kind.name, send, kind.__doc__ or "")
    for workload in workloads.values():
        workload.finish()
    return ratios


def print_summary(other: Server, ratios: dict[str, float]) -> None:
    lowest = min(ratios, key=lambda name: ratios[name])
    print()
    tables.paragraph(
        f"Against {other.name}, the geometric mean of the throughput ratios is "
        f"**{tables.number(statistics.geometric_mean(ratios.values()))}**, and the lowest is {tables.number(ratios[lowest])} ({lowest}).")


def run(options: argparse.Namespace) -> None:
    if any(issubclass(kind, bullmq.Tagged) for kind in options.only):
        require("node", "npm")
    with Testbed(options) as bed:
        bed.callback(bullmq.DRIVER.stop)
        servers = bed.start_compared()
        comparison = Comparison(servers, options, [RATE, CPU, ENTRIES, SYNCS])
        comparison.print_header("What it does")
        ratios: dict[str, list[float]] = {}
        failures = []
        for kind in options.only:
            try:
                ratios[kind.name] = measure(comparison, servers, kind)
            except (BenchmarkError, OSError) as error:
                print(f"bench/run: {kind.name} failed: {error}", file=sys.stderr)
                failures.append(kind.name)
                for server in servers:
                    server.retry(server.connect)
        if failures:
            raise BenchmarkError(f"these workloads failed: {', '.join(failures)}")
        if len(ratios) > 1:
            ratios.pop(commands.Set.name, None)
        for number, other in enumerate(servers[1:]):
            print_summary(other, {name: against[number] for name, against in ratios.items()})
