"""Measures a standby cluster: its full copy, its lag, a switchover, a promotion, and its cost to the primary."""

import argparse
import signal
import statistics
import time

from harness import redis_benchmark, tables
from harness.compare import P50, P99
from harness.machine import hardware
from harness.meters import exact_cpu_seconds
from harness.options import add_cluster, even, only_build, positive, require, seconds
from harness.protocol import expect
from harness.servers import Testbed
from harness.sites import COUNTER, Reader, Site, Writer, running

LOAD_RUNS = 3
BYTES_PER_KEY = len(redis_benchmark.key(0)) + len(redis_benchmark.VALUE)


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--partitions", type=positive, default=1, help="the partitions of each cluster (default: %(default)s)")
    add("--round-trip", type=positive, default=100, metavar="MS", help="between the sites (default: %(default)s)")
    add("--rate", type=positive, default=5_000, help="writes per second, a multiple of 100 (default: %(default)s)")
    add("--seconds", type=seconds, default=20, help="how long the lag is measured (default: %(default)s)")
    add("--warm", type=seconds, default=2, help="seconds of writes before each measurement at that rate (default: %(default)s)")
    add("--switchovers", type=even, default=4, help="(default: %(default)s)")
    add("--keys", type=positive, default=500_000, help="the keys of the full copy (default: %(default)s)")
    add("--requests", type=positive, default=60_000, help="the requests in each run at full load (default: %(default)s)")
    add_cluster(parser)


def measure_full_load(primary: Site, options: argparse.Namespace) -> list[str | float]:
    port, cpu = primary.ports_with_leader_last(b"")[-1], exact_cpu_seconds(primary)
    runs = [redis_benchmark.run(port, "SET", options.requests, keys=options.keys) for _ in range(LOAD_RUNS)]
    micros = 1e6 * (exact_cpu_seconds(primary) - cpu) / (LOAD_RUNS * options.requests)
    latencies = [statistics.median(each.figures[name] for each in runs) for name in (P50, P99)]
    return [tables.spread([options.requests / each.seconds for each in runs]), *latencies, micros]


def time_catching_up(standby: Site) -> float:
    began = time.monotonic()
    standby.catch_up()
    return time.monotonic() - began


def measure_copy(primary: Site, standby: Site, options: argparse.Namespace) -> None:
    began = time.monotonic()
    standby.call("PUT", body={"primary": primary.relayed, "self": standby.relayed})
    standby.catch_up()
    taken = time.monotonic() - began
    expect("the number of keys at the standby", standby.connection.call("DBSIZE"), options.keys)
    tables.row(f"Full copy of {options.keys:,} keys, s", taken, "")
    tables.row("Full copy, MB of keys and values per s", options.keys * BYTES_PER_KEY / 1e6 / taken, "")


def measure_lag(primary: Site, standby: Site, options: argparse.Namespace) -> None:
    writer, reader = Writer([primary], options.keys, options.rate), Reader(standby)
    with running(reader):
        with running(writer):
            time.sleep(options.warm)
            began, before = time.monotonic(), writer.writes
            time.sleep(options.seconds)
            standby.retry(lambda: expect("whether a write was acknowledged", writer.writes > before, True))
        rate = (writer.writes - before) / (time.monotonic() - began)
        standby.retry(lambda: expect("the standby's counter", reader.count, max(writer.acknowledged)))
    lags = [1000 * (reader.seen[count] - at) for count, at in writer.acknowledged.items() if at >= began]
    tables.row("Writes/s", rate, options.rate)
    tables.row("Lag at p50, ms", tables.percentile(lags, 50), "")
    tables.row("Lag at p99, ms", tables.percentile(lags, 99), "below 1,000")
    tables.row("Longest lag, ms", max(lags), "")


def measure_switchovers(primary: Site, standby: Site, options: argparse.Namespace) -> None:
    writer = Writer([primary, standby], options.keys, options.rate)

    def switch_over(successor: Site) -> None:
        moves = len(writer.pauses) + 1
        successor.catch_up()
        time.sleep(options.warm)
        successor.call("POST", "/switchover")
        successor.retry(lambda: expect("the writer's moves", len(writer.pauses), moves))

    with running(writer):
        for site in [standby, primary] * (options.switchovers // 2):
            switch_over(site)
    standby.catch_up()
    tables.row("Write pause of a switchover, s", tables.spread(writer.pauses), "below 2")


def measure_promotion(primary: Site, standby: Site, options: argparse.Namespace) -> None:
    with running(Writer([primary], options.keys, options.rate)):
        time.sleep(options.warm)

    # Unlike killed processes, frozen ones don't close their connections.
    primary.send_signal(signal.SIGSTOP)
    began = time.monotonic()
    standby.call("POST", "/promote", {})
    standby.retry(lambda: standby.connection.call("INCR", COUNTER))
    tables.row("Promotion, until the first write, s", time.monotonic() - began, "below 5")


def run(options: argparse.Namespace) -> None:
    require("redis-benchmark")
    build = only_build(options)
    with Testbed(options) as bed:
        primary, standby = [bed.start(Site(bed, build, options.nodes, options.partitions, options.round_trip / 1000)) for _ in range(2)]
        primary.wait_until_balanced()
        standby.wait_until_balanced()
        redis_benchmark.fill(primary, options.keys)
        redis_benchmark.run(primary.ports[0], "SET", options.requests, keys=options.keys)
        primary.wait_for_snapshots()
        loads = {"None": [*measure_full_load(primary, options), ""]}

        tables.paragraph(
            f"{build.name} on {hardware(bed.folder)}. Nodes per site: {options.nodes}. Partitions: {options.partitions}. "
            f"Round trip: {options.round_trip} ms."
        )
        print()
        tables.header("Measurement", "Result", "Target")
        measure_copy(primary, standby, options)
        measure_lag(primary, standby, options)
        measure_switchovers(primary, standby, options)

        loads["Following"] = [*measure_full_load(primary, options), time_catching_up(standby)]
        standby.send_signal(signal.SIGSTOP)
        stalled = measure_full_load(primary, options)
        standby.send_signal(signal.SIGCONT)
        loads["Stalled"] = [*stalled, time_catching_up(standby)]
        measure_promotion(primary, standby, options)

        print()
        tables.header("Standby", "`SET`/s at the primary", P50, P99, "Primary's CPU µs per `SET`", "Catching up afterwards, s")
        for name, cells in loads.items():
            tables.row(name, *cells)
