"""Compares application workloads with one Redis, with Redis and two replicas, and with the same and WAITAOF after each write."""

import argparse
import statistics
from pathlib import Path

from harness import plot, tables
from harness.compare import RATE, Result, describe, measure_rounds, warm_up
from harness.options import add_cluster, add_peer, add_rounds, only_build, require
from harness.protocol import BenchmarkError
from harness.servers import Holdfast, Redis, ReplicatedRedis, Server, Testbed
from workloads import add_workloads, bullmq, commands
from workloads.workload import Workload


def add_options(parser: argparse.ArgumentParser) -> None:
    add_workloads(parser)
    add_rounds(parser, rounds=2, run_seconds=0.75, warm=3)
    add_peer(parser)
    add_cluster(parser)
    parser.add_argument("--svg", type=Path, metavar="PATH", help="also draws the ratios into this file")


def measure(servers: list[Server], kind: type[Workload], options: argparse.Namespace) -> tuple[float, list[float]]:
    """Returns the first server's rate, and its ratio to each other server's."""
    workloads = {server: kind(server) for server in servers}

    def send(server: Server, seconds: float) -> Result:
        return Result(*workloads[server].run(seconds))

    # Holdfast's leaders move only after two seconds of a load. Redis has nothing to adapt.
    warm_up(servers[1:], send, options.warm / 10)
    warm_up(servers[:1], send, options.warm)
    ours, *others = ([run[RATE] for run in runs] for runs in measure_rounds(servers, send, options).values())
    for workload in workloads.values():
        workload.finish()
    return statistics.median(ours), [statistics.median(a / b for a, b in zip(ours, other, strict=True)) for other in others]


def run(options: argparse.Namespace) -> None:
    require(options.peer, *(["node", "npm"] if any(issubclass(kind, bullmq.Tagged) for kind in options.only) else []))
    with Testbed(options) as bed:
        bed.callback(bullmq.DRIVER.stop)
        single = bed.start(Redis(bed, options.peer))
        if single.connection.call("COMMAND", "INFO", "WAITAOF") == [None]:
            raise BenchmarkError(f"{single.name} has no WAITAOF; choose version 7.2 or later with --peer")
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes))
        servers = [cluster, single, *[bed.start(ReplicatedRedis(bed, options.peer, waits)) for waits in (False, True)]]
        cluster.wait_until_balanced()
        tables.paragraph(
            f"{describe(servers[:2], options)} Redis warms up for a tenth of that. A ratio divides Holdfast's throughput by Redis's.")
        print()
        tables.header("Workload", "Holdfast, operations/s", "Ratio to one Redis", "With two replicas", "With replicas and `WAITAOF`")
        rows = {}
        for kind in options.only:
            rate, ratios = measure(servers if kind.takes_waitaof else servers[:-1], kind, options)
            cluster.retry(cluster.check_replicas)
            rows[kind.name] = [*ratios[:2], ratios[-1]]
            tables.row(kind.name, round(rate), *ratios[:2], tables.number(ratios[-1]) + ("" if kind.takes_waitaof else " †"))
    title = "Geometric mean"
    if len(rows) > 1 and commands.Set.name in rows:
        title += f", without {commands.Set.name}"
        del rows[commands.Set.name]
    means = [statistics.geometric_mean(column) for column in zip(*rows.values(), strict=True)]
    tables.row(f"**{title}**", "", *[f"**{tables.number(mean)}**" for mean in means])
    if options.svg:
        bars = {name: ratios[1:] for name, ratios in [("Geometric mean", means), *sorted(rows.items(), key=lambda row: -row[1][1])]}
        names = ["Redis with two replicas", "The same, with WAITAOF after each write"]
        options.svg.write_text(plot.ratios("Holdfast's throughput, divided by Redis's", names, bars), encoding="utf-8")
    print()
    tables.paragraph(
        "† Without `WAITAOF`: the ratio repeats the previous column, also in the mean. These workloads store nothing, except for BullMQ. "
        "BullMQ sends its own commands, so its jobs are less durable on Redis than on Holdfast.")
