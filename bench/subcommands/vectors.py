"""Measures approximate vector search on Fashion-MNIST beside hnswlib: recall, CPU time per query, the build and memory."""

import argparse
import importlib
import importlib.metadata
import statistics
import time
from collections.abc import Callable, Iterable
from typing import Any

from harness import tables
from harness.meters import Meter, resident_bytes
from harness.options import add_cluster, even, only_build, positive
from harness.protocol import BenchmarkError, encode, expect
from harness.servers import Holdfast, Testbed, redis_info
from workloads.neighbors import NEIGHBORS, PIXELS, read_images

M = 16
EF_CONSTRUCTION = 200
EF_CHOICES = [10, 11, 12, 13, 14, 16, 18, 20, 24, 28, 32, 40, 50, 64, 100, 200]
RECALL = 0.98
PARTS = 100
MIB = 1 << 20
IDLE_SECONDS = 0.5

# A JIT build needs about 10,000 queries to reach its steady speed.
WARM_RUNS = 20

# An idle node polls for the next request, so with single queries, its CPU time would include that of this slow client.
PIPELINE = 50

# The numbers of the nearest images for each query, given EF_RUNTIME.
Search = Callable[[int], list[list[int]]]


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--vectors", type=positive, default=60_000, help="indexed images (default: all %(default)s)")
    add("--queries", type=positive, default=500, help="queries in each run (default: %(default)s)")
    add("--rounds", type=even, default=8, help="runs on each system (default: %(default)s)")
    add_cluster(parser, nodes=None)


class Truth:
    """The exact distances from each query to each image."""

    def __init__(self, images: Any, queries: Any) -> None:
        x, y = queries.astype("float64"), images.astype("float64")
        self._distances = (x * x).sum(axis=1)[:, None] + (y * y).sum(axis=1) - 2 * x @ y.T

    def recall_among(self, images: Iterable[int]) -> Callable[[list[list[int]]], float]:
        """A result counts if it is among these images, and no further away than the last true neighbor."""
        allowed = set(images)
        nearest = self._distances[:, sorted(allowed)]
        count = min(NEIGHBORS, len(allowed))
        nearest.partition(count - 1)
        limits = nearest[:, count - 1].copy()
        return lambda results: statistics.mean(
            int((row[sorted(allowed.intersection(found))] <= limit).sum()) / count
            for row, limit, found in zip(self._distances, limits, results, strict=True)
        )


class Library:
    """hnswlib on one thread. It gets all queries in one call, so Python adds nothing to its time."""

    def __init__(self, images: Any, queries: Any) -> None:
        self._queries = queries
        self._index = importlib.import_module("hnswlib").Index("l2", PIXELS)
        self._index.init_index(len(images), M=M, ef_construction=EF_CONSTRUCTION)
        began = time.thread_time()
        self._index.add_items(images, num_threads=1)
        self.build_seconds = time.thread_time() - began

    def search(self, ef: int) -> list[list[int]]:
        self._index.set_ef(ef)
        found: list[list[int]] = self._index.knn_query(self._queries, NEIGHBORS, num_threads=1)[0].tolist()
        return found

    def query_micros(self, ef: int) -> float:
        began = time.thread_time()
        self.search(ef)
        return 1e6 * (time.thread_time() - began) / len(self._queries)


class Index:
    """An index in Holdfast. Each hash has an image, and a part from 0 to 99 for filters."""

    def __init__(self, node: Holdfast, name: bytes, images: Any, queries: Any) -> None:
        self._node, self._name, self._images, self._queries = node, name, images, queries
        self._image_of = list(range(len(images)))
        self._store(range(len(images)))
        node.wait_for_snapshots()
        meter = Meter(node)
        options = f"TYPE FLOAT32 DIM {PIXELS} DISTANCE_METRIC L2 M {M} EF_CONSTRUCTION {EF_CONSTRUCTION}"
        node.connection.call("FT.CREATE", name, "PREFIX", 1, name + b":", *f"SCHEMA part NUMERIC v VECTOR HNSW 10 {options}".split())
        node.retry(self._check_built)
        self.build_seconds = sum(thread.nanos for thread in meter.threads()) / 1e9

    def replace_half(self) -> None:
        """Gives every second key the image of another such key, so the set of images stays the same."""
        keys = range(0, len(self._images), 2)
        self._image_of[::2] = reversed(keys)
        self._store(keys)
        self._node.retry(self._check_built)

    def search(self, ef: int | None, parts: int = PARTS) -> list[list[int]]:
        condition = "*" if parts == PARTS else f"@part:[0 ({parts}]"
        query = f"{condition}=>[KNN {NEIGHBORS} @v $v {f'EF_RUNTIME {ef}' if ef else ''} AS distance]"
        options = ["SORTBY", "distance", "RETURN", "1", "distance", "DIALECT", "2"]
        commands = [encode("FT.SEARCH", self._name, query, "PARAMS", 2, "v", point.tobytes(), *options) for point in self._queries]
        connection = self._node.connection
        replies = []
        for start in range(0, len(commands), PIPELINE):
            batch = commands[start : start + PIPELINE]
            connection.socket.sendall(b"".join(batch))
            replies += [connection.read() for _ in batch]
        return [[self._image_of[int(key.partition(b":")[2])] for key in reply[1::2]] for reply in replies]

    def query_micros(self, ef: int | None, parts: int = PARTS) -> float:
        meter = Meter(self._node)
        self.search(ef, parts)
        return sum(thread.nanos for thread in meter.threads()) / 1000 / len(self._queries)

    def _store(self, keys: Iterable[int]) -> None:
        def hset(key: int) -> bytes:
            return encode("HSET", b"%s:%d" % (self._name, key), "part", key % PARTS, "v", self._images[self._image_of[key]].tobytes())

        self._node.connection.pipeline(map(hset, keys))

    def _check_built(self) -> None:
        info = self._node.connection.call("FT.INFO", self._name)
        state = [info[info.index(name) + 1] for name in (b"indexing", b"num_docs", b"vectors_awaiting_graph")]
        expect("the index's `indexing`, `num_docs` and `vectors_awaiting_graph`", state, [0, len(self._images), 0])

        # A sweep of replaced vectors and a snapshot would count toward the queries' time.
        meter = Meter(self._node)
        time.sleep(IDLE_SECONDS)
        if sum(thread.nanos for thread in meter.threads()) / 1e9 > IDLE_SECONDS / 10:
            raise BenchmarkError("the node is still busy")


def least_ef(search: Search, recall: Callable[[list[list[int]]], float]) -> int:
    return next((ef for ef in EF_CHOICES if recall(search(ef)) >= RECALL), EF_CHOICES[-1])


def alternate(rounds: int, *measures: Callable[[], float]) -> list[list[float]]:
    values: dict[Callable[[], float], list[float]] = {measure: [] for measure in measures}
    for number in range(rounds):
        for measure in measures if number % 2 else reversed(measures):
            values[measure].append(measure())
    return list(values.values())


def ratio(values: list[float], others: list[float]) -> str:
    return tables.spread([value / other for value, other in zip(values, others, strict=True)])


def measure(node: Holdfast, images: Any, queries: Any, rounds: int) -> None:
    count, few = len(images), len(images) // 10
    truth = Truth(images, queries)
    recall, small_recall = truth.recall_among(range(count)), truth.recall_among(range(few))
    large = Index(node, b"large", images, queries)
    tables.row("Size of the vectors, MiB", images.nbytes / MIB, "", "", "")
    tables.row("`used_memory` with their index, MiB", int(redis_info(node.ports[0])["used_memory"]) / MIB, "", "", "")
    tables.row("Resident size, MiB", resident_bytes(node)[0] / MIB, "", "", "")
    library = Library(images, queries)
    tables.row("Build, CPU s", large.build_seconds, library.build_seconds, large.build_seconds / library.build_seconds, "ratio ≤ 2")

    small = Index(node, b"small", images[:few], queries)
    for _ in range(WARM_RUNS):
        small.search(EF_CHOICES[0])
        small.search(EF_CHOICES[0], PARTS // 2)
    ef, library_ef, small_ef = least_ef(large.search, recall), least_ef(library.search, recall), least_ef(small.search, small_recall)
    tables.row(f"The least `EF_RUNTIME` for a recall of {RECALL}", ef, library_ef, "", "")
    tables.row("Recall with it", f"{recall(large.search(ef)):.3f}", f"{recall(library.search(library_ef)):.3f}", "", f"≥ {RECALL}")
    ours, theirs, smaller = alternate(
        rounds, lambda: large.query_micros(ef), lambda: library.query_micros(library_ef), lambda: small.query_micros(small_ef)
    )
    tables.row("Query at that recall, CPU µs", statistics.median(ours), statistics.median(theirs), ratio(ours, theirs), "ratio ≤ 1.5")
    tables.row(f"The same among {few:,} vectors", statistics.median(smaller), "", ratio(ours, smaller), "ratio of all to these ≤ 2.5")

    # Holdfast scans if EF_RUNTIME asks for all vectors.
    tables.row("Exact query, CPU µs", large.query_micros(count), "", "", "")

    def report(name: str, parts: int) -> None:
        among = recall if parts == PARTS else truth.recall_among(image for image in range(count) if image % PARTS < parts)
        for setting, width in ((f"`EF_RUNTIME {ef}`", ef), ("the default", None)):
            figures = f"{among(large.search(width, parts)):.3f}, {tables.number(large.query_micros(width, parts))}"
            tables.row(f"Recall and CPU µs {name}, with {setting}", figures, "", "", f"recall ≥ {RECALL}")

    report("without a filter", PARTS)
    report("if 50% pass a filter", 50)
    report("if 1% pass a filter", 1)
    large.replace_half()
    report("after replacing half", PARTS)


def run(options: argparse.Namespace) -> None:
    try:
        version = importlib.metadata.version("hnswlib")
        images, queries = read_images("train", options.vectors), read_images("t10k", options.queries)
    except (ImportError, FileNotFoundError) as error:
        raise BenchmarkError(f"{error}; this needs Debian's dataset-fashion-mnist, and a Python with conda-forge's hnswlib") from error
    with Testbed(options) as bed:
        node = bed.start(Holdfast(bed, only_build(options), 1))
        tables.header("Measurement", node.name, f"hnswlib {version}", "Ratio", "Target")
        measure(node, images, queries, options.rounds)
