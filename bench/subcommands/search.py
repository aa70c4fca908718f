"""Measures search indexes: writes, the build, memory, lookups, stalls of the event loop, and vector queries against FAISS."""

import argparse
import contextlib
import itertools
import random
import select
import shlex
import statistics
import struct
import time
from collections.abc import Callable, Iterator

from harness import tables
from harness.load import Request, Run
from harness.meters import Meter, cpu_seconds
from harness.options import add_cluster, add_rounds, only_build, positive
from harness.protocol import BenchmarkError, Connection, encode, expect
from harness.servers import START_SECONDS, Holdfast, Testbed, partition_of, redis_info, several_partitions
from workloads import search
from workloads.neighbors import Neighbors
from workloads.workload import Workload, pool

PARTS = ["writes", "unindexed", "vectors", "build", "lookup", "stalls"]
INDEX = b"item"
LOOKUP_REPLY_LINES = 17
STABLE_SECONDS = 1.2
PING_PAUSE_SECONDS = 0.001
STALL_RUNS = 3
HEAVY_QUERIES = [
    "SEARCH *",
    "SEARCH * SORTBY price",
    "SEARCH * SORTBY title LIMIT 0 10000",
    "SEARCH * LIMIT 0 100000",
    "SEARCH ba*|ko* WITHSCORES LIMIT 0 10000",
    "SEARCH *ak",
    "SEARCH %%babak%%",
    "SEARCH @sku:{*777*}",
    "SEARCH '@price:[0 20000] -ba*'",
    "SEARCH '@at:[0.5 0.5 40 km]'",
    "SEARCH '*=>[KNN 100 @vector $v]' PARAMS 2 v 0123456789abcdef",
    "AGGREGATE * GROUPBY 1 @price REDUCE COUNT 0 AS n SORTBY 2 @n DESC MAX 10",
    "AGGREGATE * SORTBY 2 @title ASC MAX 100000",
    "AGGREGATE * LOAD 1 @sku WITHCURSOR",
]


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--only", nargs="+", choices=PARTS, default=PARTS, metavar="PART", help=f"some of: {', '.join(PARTS)}")
    add("--keys", type=positive, default=1_000_000, help="hashes for build, lookup and stalls (default: %(default)s)")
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


def store_hashes(cluster: Holdfast, keys: int) -> None:
    random.seed(1)
    cluster.connection.pipeline((search.hset(INDEX, i, i) for i in range(keys)), depth=5_000)


def build_index(cluster: Holdfast, schema: str) -> None:
    def check_built() -> None:
        info = cluster.connection.call("FT.INFO", INDEX)
        expect("the index's flag `indexing`", info[info.index(b"indexing") + 1], 0)

    search.create_index(cluster.connection, INDEX, schema)
    cluster.retry(check_built)


def measure_build(cluster: Holdfast, keys: int) -> None:
    store_hashes(cluster, keys)
    cluster.wait_for_snapshots()
    before, _ = stable_memory(cluster)
    began = time.monotonic()
    cpu_before = cpu_seconds(cluster)
    build_index(cluster, search.SCHEMA)
    ready = time.monotonic()
    after, ended = stable_memory(cluster)
    expect("the number of indexed keys", cluster.connection.call("FT.SEARCH", INDEX, "*", "LIMIT", 0, 0), [keys])
    report("Build on the leaders, s", ready - began)
    report("Build on all replicas, s", ended - began, "≤ 10")
    report("Build on all replicas, CPU s", cpu_seconds(cluster) - cpu_before)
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


def longest_ping(node: Holdfast, *command: object) -> float:
    """Runs a command, and returns the most milliseconds that another client's PING took meanwhile."""
    longest, tail = 0.0, b""
    with contextlib.closing(Connection(node.ports[0])) as client:
        client.socket.sendall(encode(*command) + encode("PING"))  # The PONG marks the end, because parsing would delay the PINGs.
        while not tail.endswith(b"+PONG\r\n"):
            began = time.monotonic()
            node.connection.call("PING")
            longest = max(longest, time.monotonic() - began)
            if select.select([client.socket], [], [], PING_PAUSE_SECONDS)[0]:
                received = client.socket.recv(1 << 18)
                if not received or (not tail and received.startswith(b"-")):
                    raise BenchmarkError(f"{command} failed: {received!r}")
                tail = (tail + received)[-16:]
    return 1000 * longest


def measure_stalls(node: Holdfast, keys: int) -> None:
    def add_points(key: int) -> bytes:
        at, vector = f"{random.random():.5f},{random.random():.5f}", struct.pack("<4f", *(random.random() for _ in range(4)))
        return encode("HSET", b"%s:%08d" % (INDEX, key), "at", at, "vector", vector)

    store_hashes(node, keys)
    node.connection.pipeline(map(add_points, range(keys)), depth=5_000)
    node.wait_for_snapshots()
    build_index(node, f"{search.SCHEMA} at GEO {search.vector_schema(4)}")
    for query in HEAVY_QUERIES:
        name, *arguments = shlex.split(query)
        runs = [longest_ping(node, f"FT.{name}", INDEX, *arguments, "DIALECT", 2) for _ in range(STALL_RUNS)]
        tables.row(f"Longest stall by `{query}`, ms", max(runs), "The best run", min(runs), "", "< 20")
    report("Longest stall by `DROPINDEX`, ms", longest_ping(node, "FT.DROPINDEX", INDEX), "< 20")
    report("Longest stall in the second after it, ms", longest_ping(node, "BLPOP", "absent", 1), "< 20")


@contextlib.contextmanager
def new_cluster(options: argparse.Namespace, nodes: int) -> Iterator[Holdfast]:
    with Testbed(options) as bed:
        build = only_build(options)
        cluster = bed.start(Holdfast(bed, build, nodes, *several_partitions(build)))
        cluster.wait_until_balanced()
        yield cluster


def run(options: argparse.Namespace) -> None:
    parts = set(options.only)
    search.PlainWrite.keys = options.written_keys
    neighbors = Neighbors(options.vectors, options.queries) if "vectors" in parts else None
    tables.header("Measurement", "Result", "Compared with", "Its result", "Ratio", "Target")
    if parts & {"writes", "unindexed", "vectors"}:
        with new_cluster(options, options.nodes) as cluster:
            if "writes" in parts:
                measure_writes(cluster, options)
            if "unindexed" in parts:
                measure_unindexed(cluster, options)
            if neighbors:
                measure_vectors(cluster, neighbors, options.rounds)
    if parts & {"build", "lookup"}:
        with new_cluster(options, options.nodes) as cluster:
            measure_build(cluster, options.keys)
            if "lookup" in parts:
                measure_lookup(cluster, options)
    if "stalls" in parts:
        # With more nodes than cores, a PING would mostly wait for a core.
        with new_cluster(options, nodes=1) as node:
            measure_stalls(node, options.keys)
