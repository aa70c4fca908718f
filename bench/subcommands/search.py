"""Measures search indexes: writes, the build, memory, lookups, the delay of other clients, and vector queries against FAISS."""

import argparse
import contextlib
import itertools
import math
import random
import statistics
import time
from collections.abc import Callable, Iterator

from harness import redis_benchmark, tables
from harness.load import Request, Run
from harness.meters import Meter
from harness.options import add_cluster, add_rounds, only_build, positive
from harness.paced import PacedLoad
from harness.protocol import BenchmarkError, encode, expect
from harness.servers import START_SECONDS, Holdfast, Testbed, partition_of, redis_info
from workloads import search
from workloads.neighbors import Neighbors
from workloads.workload import Workload, pool

PARTS = ["writes", "unindexed", "vectors", "build", "lookup", "waits"]
INDEX = b"item"
LOOKUP_REPLY_LINES = 17
STABLE_SECONDS = 1.2
PACED_KEYS = 1_000
PACED_RATE = 500
HEAVY_QUERIES = [
    ["*", "SORTBY", "price"],
    [f"@price:[0 {search.PRICES // 2}] -ba*", "LIMIT", "0", "0"],
    ["ba*|ko*", "LIMIT", "0", "10000"],
    ["@sku:{*777*}"],
]


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--only", nargs="+", choices=PARTS, default=PARTS, metavar="PART", help=f"some of: {', '.join(PARTS)}")
    add("--keys", type=positive, default=1_000_000, help="hashes for build, lookup and waits (default: %(default)s)")
    add("--written-keys", type=positive, default=search.PlainWrite.keys, help="hashes for writes and unindexed (default: %(default)s)")
    add("--vectors", type=positive, default=60_000, help="indexed images (default: all %(default)s)")
    add("--queries", type=positive, default=15, help="vector queries in each run (default: %(default)s)")
    add_rounds(parser, rounds=8, run_seconds=0.5, warm=1)
    add_cluster(parser)


def compare(name: str, load: Callable[[], float], baseline_name: str, baseline: Callable[[], float], rounds: int, target: str) -> None:
    values: dict[Callable[[], float], list[float]] = {load: [], baseline: []}
    for number in range(rounds):
        for measure in (load, baseline) if number % 2 else (baseline, load):
            values[measure].append(measure())
    ratios = tables.spread([value / other for value, other in zip(values[load], values[baseline], strict=True)])
    tables.row(name, statistics.median(values[load]), baseline_name, statistics.median(values[baseline]), ratios, target)


def report(name: str, value: float, target: str = "") -> None:
    tables.row(name, value, "", "", "", target)


def cpu_micros(cluster: Holdfast, operations: Callable[[], int]) -> float:
    """The CPU time of all nodes, divided by the count that the function returns."""
    meter = Meter(cluster)
    count = operations()
    return sum(thread.nanos for thread in meter.threads()) / 1000 / count


def stable_memory(cluster: Holdfast) -> tuple[float, float]:
    """Waits until no node's used memory changes. Returns its mean, and the time of the last change."""
    used: list[int] = []
    began = changed = time.monotonic()
    while time.monotonic() < changed + STABLE_SECONDS:
        previous, used = used, [int(redis_info(port)["used_memory"]) for port in cluster.ports]
        changed = changed if used == previous else time.monotonic()
        if changed > began + START_SECONDS:
            raise BenchmarkError(f"the used memory is still changing after {START_SECONDS} s")
        time.sleep(0.1)
    return statistics.mean(used), changed


def measure_writes(cluster: Holdfast, options: argparse.Namespace) -> None:
    def rate(workload: Workload) -> float:
        done, seconds = workload.run(options.seconds)
        return done / seconds

    indexed, plain = search.IndexedWrite(cluster), search.PlainWrite(cluster)
    indexed.run(options.warm)
    plain.run(options.warm)
    compare("Indexed `HSET`/s", lambda: rate(indexed), "Unindexed keys", lambda: rate(plain), options.rounds, "ratio ≥ 0.6")
    indexed.finish()


def measure_unindexed(cluster: Holdfast, options: argparse.Namespace) -> None:
    def cost() -> float:
        plain.run(options.seconds / 10)  # Leaves the change of the catalog out of the measurement.
        return cpu_micros(cluster, lambda: plain.run(options.seconds / 2)[0])

    def cost_with_index() -> float:
        search.create_index(cluster.connection, b"none")
        micros = cost()
        cluster.connection.call("FT.DROPINDEX", b"none")
        return micros

    plain = search.PlainWrite(cluster)
    plain.run(options.warm)

    # So small a difference needs more pairs.
    compare("Unindexed `HSET`, CPU µs", cost_with_index, "No index in the cluster", cost, 4 * options.rounds, "ratio ≤ 1.01")


def measure_vectors(cluster: Holdfast, neighbors: Neighbors, rounds: int) -> None:
    def cost() -> float:
        return cpu_micros(cluster, lambda: neighbors.query_holdfast(cluster.connection))

    neighbors.load(cluster.connection)
    cluster.wait_for_snapshots()
    cost()
    neighbors.query_faiss()
    neighbors.check()
    compare("Ten nearest neighbors, CPU µs", cost, neighbors.peer, neighbors.query_faiss, rounds, "ratio ≤ 1.5")


def measure_build(cluster: Holdfast, keys: int) -> None:
    def check_built() -> None:
        info = cluster.connection.call("FT.INFO", INDEX)
        expect("the index's flag `indexing`", info[info.index(b"indexing") + 1], 0)

    random.seed(1)
    cluster.connection.pipeline((search.hset(INDEX, i, i) for i in range(keys)), depth=5_000)
    cluster.wait_for_snapshots()
    before, _ = stable_memory(cluster)
    began = time.monotonic()
    search.create_index(cluster.connection, INDEX)
    cluster.retry(check_built)
    ready = time.monotonic()
    after, ended = stable_memory(cluster)
    expect("the number of indexed keys", cluster.connection.call("FT.SEARCH", INDEX, "*", "LIMIT", 0, 0), [keys])
    report("Build on the leaders, s", ready - began)
    report("Build on all replicas, s", ended - began, "≤ 10")
    report("Index bytes per key", (after - before) / keys, "≤ 250")


def measure_lookup(cluster: Holdfast, options: argparse.Namespace) -> None:
    def send(requests: Iterator[Request], seconds: float) -> int:
        load = Run(seconds)
        load.drive(cluster.ports, [load.requester(requests) for _ in range(Workload.clients)])
        return load.done

    def warmed(requests: Iterator[Request]) -> Callable[[], float]:
        send(requests, options.warm)
        return lambda: cpu_micros(cluster, lambda: send(requests, options.seconds))

    count = cluster.partitions()
    names = (b"string:%d" % i for i in itertools.count())
    keys = [next(name for name in names if partition_of(name, count) == partition) for partition in range(count)]
    cluster.connection.pipeline(encode("SET", key, "value") for key in keys)
    expect("the result of a lookup", cluster.connection.call("FT.SEARCH", INDEX, "@sku:{s00000000}")[:2], [1, INDEX + b":00000000"])
    lookups = pool(20_000, lambda: (encode("FT.SEARCH", INDEX, f"@sku:{{s{random.randrange(options.keys):08}}}"), LOOKUP_REPLY_LINES))
    mgets = itertools.repeat((encode("MGET", *keys), 1 + 2 * count))
    compare("Tag lookup, CPU µs", warmed(lookups), f"`MGET` over {count} partitions", warmed(mgets), options.rounds, "ratio ≤ 2")


def measure_waits(cluster: Holdfast, seconds: float) -> None:
    def longest_wait(query: list[str] | None) -> float:
        other = PacedLoad(cluster, PACED_KEYS, PACED_RATE, lambda: cluster.ports[0])
        time.sleep(seconds / 4)  # Its first requests wait for its process to start.
        began = time.monotonic()
        while time.monotonic() < began + seconds:
            if query:
                cluster.connection.call("FT.SEARCH", INDEX, *query, "DIALECT", 2)
            else:
                time.sleep(seconds)
        return 1000 * max((sample.latency for sample in other.stop() if sample.due >= began), default=math.nan)

    cluster.connection.pipeline(encode("SET", redis_benchmark.key(i), redis_benchmark.VALUE) for i in range(PACED_KEYS))
    for query in HEAVY_QUERIES:
        before, first, second, after = map(longest_wait, (None, query, query, None))
        tables.row(f"Longest wait beside `{' '.join(query)}`, ms", max(first, second), "No queries", max(before, after), "", "")


@contextlib.contextmanager
def new_cluster(options: argparse.Namespace) -> Iterator[Holdfast]:
    with Testbed(options) as bed:
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes))
        cluster.wait_until_balanced()
        yield cluster


def run(options: argparse.Namespace) -> None:
    parts = set(options.only)
    search.PlainWrite.keys = options.written_keys
    neighbors = Neighbors(options.vectors, options.queries) if "vectors" in parts else None
    tables.header("Measurement", "Result", "Compared with", "Its result", "Ratio", "Target")
    if parts & {"writes", "unindexed", "vectors"}:
        with new_cluster(options) as cluster:
            if "writes" in parts:
                measure_writes(cluster, options)
            if "unindexed" in parts:
                measure_unindexed(cluster, options)
            if neighbors:
                measure_vectors(cluster, neighbors, options.rounds)
    if parts & {"build", "lookup", "waits"}:
        with new_cluster(options) as cluster:
            measure_build(cluster, options.keys)
            if "lookup" in parts:
                measure_lookup(cluster, options)
            if "waits" in parts:
                measure_waits(cluster, options.seconds)
