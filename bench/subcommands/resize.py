"""Splits and merges a cluster under load, and measures what clients notice."""

import argparse
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait

from harness import redis_benchmark, tables
from harness.meters import resident_bytes
from harness.options import add_cluster, only_build, positive, require
from harness.paced import PacedLoad
from harness.protocol import BenchmarkError, expect
from harness.servers import Holdfast, Testbed, kill

BYTES_PER_KEY = 334
PROBES_PER_SECOND = 500


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--megabytes", type=positive, default=1_000, help="the size of the data (default: %(default)s)")
    add("--partitions", type=positive, default=16, help="the partitions after the split (default: %(default)s)")
    add("--seconds", type=positive, default=10, help="the length of each phase without a resize (default: %(default)s)")
    add_cluster(parser)


def commands(cluster: Holdfast) -> int:
    return int(cluster.connection.info("stats")["total_commands_processed"])


def measure(cluster: Holdfast, keys: int, name: str, phase: Callable[[], object]) -> None:
    probes = PacedLoad(cluster, keys, PROBES_PER_SECOND, lambda: cluster.ports[0])
    # The probes expect this value, and redis-benchmark's own would be random.
    write = ["SET", "key:__rand_int__", redis_benchmark.VALUE.decode()]
    load = cluster.bed.spawn([*redis_benchmark.command(cluster.ports[0], "SET", 2 * 10**9, keys=keys), *write])
    began, before, peak = time.monotonic(), commands(cluster), 0
    with ThreadPoolExecutor() as threads:
        running = threads.submit(phase)
        while wait([running], timeout=0.5).not_done:
            peak = max(peak, *resident_bytes(cluster))
        running.result()
    seconds = time.monotonic() - began
    rate = (commands(cluster) - before) / seconds
    if load.poll() is not None:
        raise BenchmarkError(f"redis-benchmark got an error in the phase '{name}'")
    kill(load)
    waits = [1000 * sample.latency for sample in probes.stop()]
    tables.row(name, seconds, rate, tables.percentile(waits, 99), max(waits), peak / 2**20)
    expect("the number of keys", cluster.connection.call("DBSIZE"), keys)


def run(options: argparse.Namespace) -> None:
    require("redis-benchmark")
    keys = options.megabytes * 10**6 // BYTES_PER_KEY
    with Testbed(options) as bed:
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes, "--partitions", "1"))
        redis_benchmark.fill(cluster, keys)
        cluster.wait_for_snapshots()

        def rest() -> None:
            time.sleep(options.seconds)

        def resize(partitions: int) -> None:
            cluster.run_client("cluster", "update", "--partitions", partitions, "--wait")

        tables.header("", "s", "`SET`/s", "p99 wait, ms", "longest wait, ms", "resident, MiB")
        measure(cluster, keys, "One partition", rest)
        measure(cluster, keys, "Split", lambda: resize(options.partitions))
        measure(cluster, keys, f"{options.partitions} partitions", rest)
        measure(cluster, keys, "Merge", lambda: resize(1))
        measure(cluster, keys, "One partition again", rest)
