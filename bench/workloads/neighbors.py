"""Exact nearest neighbors among the images of Fashion-MNIST (Zalando SE, MIT license), in Holdfast and in FAISS."""

import gzip
import importlib
import time
from pathlib import Path
from typing import Any

from harness.protocol import BenchmarkError, Connection, encode, expect

from workloads import search

FOLDER = Path("/usr/share/datasets/fashion-mnist")
HEADER_BYTES = 16
PIXELS = 28 * 28
NEIGHBORS = 10
INDEX = b"image"


def read_images(name: str, count: int) -> Any:
    with gzip.open(FOLDER / f"{name}-images-idx3-ubyte.gz") as file:
        data = file.read(HEADER_BYTES + count * PIXELS)
    return importlib.import_module("numpy").frombuffer(data, "uint8", offset=HEADER_BYTES).reshape(-1, PIXELS).astype("<f4")


class Neighbors:
    def __init__(self, images: int, queries: int) -> None:
        try:
            faiss = importlib.import_module("faiss")
            self.images, self.queries = read_images("train", images), read_images("t10k", queries)
        except (ImportError, FileNotFoundError) as error:
            raise BenchmarkError(f"{error}; vectors need Debian's dataset-fashion-mnist, python3-faiss and /usr/bin/python3") from error
        faiss.omp_set_num_threads(1)
        self.peer = f"FAISS {faiss.__version__} ({faiss.get_compile_options().strip()})"
        self._index = faiss.IndexFlatL2(PIXELS)
        self._index.add(self.images)
        self._found: list[list[int]] = []
        self._expected: list[list[int]] = []

    def load(self, connection: Connection) -> None:
        search.create_index(connection, INDEX, search.vector_schema(PIXELS))
        connection.pipeline(encode("HSET", b"%s:%d" % (INDEX, i), "vector", image.tobytes()) for i, image in enumerate(self.images))

    def query_holdfast(self, connection: Connection) -> int:
        """Returns the number of queries."""
        self._found = []
        for query in self.queries:
            connection.socket.sendall(search.knn(INDEX, NEIGHBORS, query.tobytes()))
            self._found.append([int(key.partition(b":")[2]) for key in connection.read()[1::2]])
        return len(self.queries)

    def query_faiss(self) -> float:
        """Returns the CPU microseconds per query."""
        began = time.thread_time()
        self._expected = [self._index.search(query[None], min(NEIGHBORS, len(self.images)))[1][0].tolist() for query in self.queries]
        return 1e6 * (time.thread_time() - began) / len(self.queries)

    def check(self) -> None:
        """Compares the latest results by their true distances, so that only ties may differ."""
        for query, found, expected in zip(self.queries, self._found, self._expected, strict=True):
            ours, theirs = (((self.images[rows] - query) ** 2).sum(axis=1, dtype="float64").tolist() for rows in (found, expected))
            expect(f"the list of distances to the neighbors {found}", ours, theirs)
