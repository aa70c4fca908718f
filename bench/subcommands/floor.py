"""Splits the machine's time per operation into the servers' own code, their system calls, the clients and idle time."""

import argparse
import os
import time
from pathlib import Path

from harness import meters, tables
from harness.compare import SYNCS, Comparison, Result
from harness.options import add_cluster, add_peer, add_rounds, only_build, require
from harness.servers import Holdfast, ReplicatedRedis, Server, Testbed
from workloads import add_workloads, bullmq
from workloads.workload import Workload

PARTS = ["Servers' code", "Servers in the kernel", "Clients and others", "Idle"]


def add_options(parser: argparse.ArgumentParser) -> None:
    add_workloads(parser)
    add_rounds(parser, rounds=2, run_seconds=1, warm=2.5)
    add_peer(parser)
    add_cluster(parser)


def read_parts(server: Server) -> list[float]:
    """The seconds of each part, from an arbitrary origin. Idle time includes waiting for the disk."""
    user, kernel = meters.user_and_kernel_seconds(server)
    idle = sum(map(int, Path("/proc/stat").read_text().split()[4:6])) / os.sysconf("SC_CLK_TCK")
    return [user, kernel, time.monotonic() * (os.cpu_count() or 1) - user - kernel - idle, idle]


def print_row(comparison: Comparison, servers: list[Server], kind: type[Workload]) -> None:
    workloads = {server: kind(server) for server in servers}

    def send(server: Server, seconds: float) -> Result:
        before = read_parts(server)
        done, elapsed = workloads[server].run(seconds)
        micros = [1e6 * (now - then) / done for now, then in zip(read_parts(server), before, strict=True)]
        return Result(done, elapsed, dict(zip(PARTS, micros, strict=True)))

    comparison.print_row(kind.name, send)
    for workload in workloads.values():
        workload.finish()


def run(options: argparse.Namespace) -> None:
    require(options.peer)
    with Testbed(options) as bed:
        bed.callback(bullmq.DRIVER.stop)
        servers = [bed.start(Holdfast(bed, only_build(options), options.nodes)), bed.start(ReplicatedRedis(bed, options.peer))]
        comparison = Comparison(servers, options, [*PARTS, SYNCS])
        tables.paragraph("Times are in µs per operation, summed over all cores.")
        comparison.print_header()
        for kind in options.only:
            print_row(comparison, servers, kind)
