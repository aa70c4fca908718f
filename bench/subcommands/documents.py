"""Compares JSON commands with those on strings, and updates in a large document with those in a small one."""

import argparse
import statistics

from harness import tables
from harness.options import add_cluster, add_rounds, only_build, positive
from harness.servers import Holdfast, Testbed
from workloads import documents
from workloads.workload import Workload


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--large-kib", type=positive, default=documents.LargeUpdate.kib, help="the large document (default: %(default)s)")
    add_rounds(parser, rounds=8, run_seconds=0.5, warm=1)
    add_cluster(parser)


def print_row(load: Workload, baseline: Workload, options: argparse.Namespace) -> None:
    rates: dict[Workload, list[float]] = {load: [], baseline: []}
    for workload in rates:
        workload.run(options.warm)
    for number in range(options.rounds):
        for workload in (load, baseline) if number % 2 else (baseline, load):
            done, seconds = workload.run(options.seconds)
            rates[workload].append(done / seconds)
    ratios = [rate / other for rate, other in zip(rates[load], rates[baseline], strict=True)]
    tables.row(load.name, statistics.median(rates[load]), baseline.name, tables.spread(ratios))


def run(options: argparse.Namespace) -> None:
    documents.LargeUpdate.kib = options.large_kib
    with Testbed(options) as bed:
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes))
        cluster.wait_until_balanced()
        tables.header("Load", "Operations/s", "Compared with", "Throughput ratio")
        print_row(documents.JsonSet(cluster), documents.StringSet(cluster), options)
        print_row(documents.JsonGet(cluster), documents.StringGet(cluster), options)
        print_row(documents.LargeUpdate(cluster), documents.SmallUpdate(cluster), options)
