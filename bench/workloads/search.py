"""Workloads on indexed hashes, and their baselines without an index."""

import itertools
import random
import struct
from collections.abc import Iterator

from harness.load import ONE_REPLY, Request
from harness.protocol import Connection, encode, expect

from workloads.workload import Workload, pool

SCHEMA = "sku TAG price NUMERIC title TEXT"
PRICES = 100_000
SYLLABLES = [bytes(letters) for letters in itertools.product(b"bdfgklmnprstvz", b"aeiou")]
WORDS = [first + second + b"k" for first in SYLLABLES for second in SYLLABLES]

# All parts have fixed widths, so one formatting step encodes a command.
HSET = (
    b"*8\r\n$4\r\nHSET\r\n$13\r\n%s:%08d\r\n$3\r\nsku\r\n$9\r\ns%08d\r\n"
    b"$5\r\nprice\r\n$5\r\n%05d\r\n$5\r\ntitle\r\n$17\r\n%s %s %s\r\n"
)


def hset(prefix: bytes, key: int, sku: int) -> bytes:
    """Writes a tag, a random number and three random words. The prefix has four bytes."""
    return HSET % (prefix, key, sku, random.randrange(PRICES), *random.choices(WORDS, k=3))


def create_index(connection: Connection, prefix: bytes, schema: str = SCHEMA) -> None:
    """The index is named after its prefix."""
    connection.call("FT.CREATE", prefix, "PREFIX", 1, prefix + b":", "SCHEMA", *schema.split())


def vector_schema(dimensions: int, metric: str = "L2") -> str:
    return f"vector VECTOR FLAT 6 TYPE FLOAT32 DIM {dimensions} DISTANCE_METRIC {metric}"


def knn(index: bytes, count: int, vector: bytes) -> bytes:
    query = f"*=>[KNN {count} @vector $v AS distance]"
    return encode("FT.SEARCH", index, query, "PARAMS", 2, "v", vector, "SORTBY", "distance", "RETURN", 1, "distance", "DIALECT", 2)


class PlainWrite(Workload):
    name = "hset"
    prefix = b"bare"
    keys = 10_000

    def prepare(self) -> Iterator[Request]:
        # An index skips unchanged fields, so each key cycles through several values.
        commands = [hset(self.prefix, i % self.keys, i) for i in range(3 * self.keys)]
        self.server.connection.pipeline(commands[-self.keys :])
        return itertools.cycle([(command, 1) for command in commands])


class IndexedWrite(PlainWrite):
    name = "hset-indexed"
    prefix = b"live"

    def prepare(self) -> Iterator[Request]:
        create_index(self.server.connection, self.prefix)
        return super().prepare()

    def finish(self) -> None:
        expect("the number of indexed keys", self.call("FT.SEARCH", self.prefix, "*", "LIMIT", 0, 0), [self.keys])
        self.call("FT.DROPINDEX", self.prefix)


class MixedQueries(IndexedWrite):
    name = "search-queries"
    prefix = b"find"
    keys = 2_000
    clients = 4
    dimensions = 128
    metric = "L2"

    def prepare(self) -> Iterator[Request]:
        connection = self.server.connection
        connection.pipeline(hset(self.prefix, i, i) for i in range(self.keys))
        connection.pipeline(encode("HSET", b"%s:%08d" % (self.prefix, i), "vector", self._vector()) for i in range(self.keys))
        create_index(connection, self.prefix, f"{SCHEMA} {vector_schema(self.dimensions, self.metric)}")
        return pool(500, lambda: (self._query(), ONE_REPLY))

    def _vector(self) -> bytes:
        return struct.pack(f"<{self.dimensions}f", *(random.random() for _ in range(self.dimensions)))

    def _query(self) -> bytes:
        word, price = random.choice(WORDS), random.randrange(PRICES)
        filters = [[f"@sku:{{s{random.randrange(self.keys):08}}}"], [f"@price:[{price} {price + PRICES // 10}]", "SORTBY", "price"]]
        filters += [[word.decode()], [word[:2].decode() + "*"]]
        queries = [encode("FT.SEARCH", self.prefix, *words, "RETURN", 2, "title", "price") for words in filters]
        return random.choice([*queries, knn(self.prefix, 10, self._vector())])


class CosineQueries(MixedQueries):
    name = "search-queries-cosine"
    metric = "COSINE"


PROFILED: list[type[Workload]] = [IndexedWrite, MixedQueries, CosineQueries]
