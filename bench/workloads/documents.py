"""Workloads on JSON documents, and the same on strings."""

import json
import random
from collections.abc import Iterator

from harness.load import Request
from harness.protocol import encode

from workloads.workload import Workload, pool, random_key

KEYS = 2_000
LINES_PER_KIB = 10


def order(kib: int) -> bytes:
    line = {"sku": "kettle-0042", "title": "Red steel kettle with a whistle", "count": 2, "price": 29.95, "gift": False}
    return json.dumps({"id": 7, "lines": [line] * (kib * LINES_PER_KIB)}, separators=(",", ":")).encode()


ORDER = order(1)


class StringSet(Workload):
    name = "string-set"

    def prepare(self) -> Iterator[Request]:
        return pool(KEYS, lambda: (encode("SET", random_key(b"text", KEYS), ORDER), 1))


class JsonSet(Workload):
    name = "json-set"

    def prepare(self) -> Iterator[Request]:
        return pool(KEYS, lambda: (encode("JSON.SET", random_key(b"json", KEYS), "$", ORDER), 1))


class StringGet(Workload):
    name = "string-get"

    def prepare(self) -> Iterator[Request]:
        self.server.connection.pipeline(encode("SET", b"text:%d" % i, ORDER) for i in range(KEYS))
        return pool(KEYS, lambda: (encode("GET", random_key(b"text", KEYS)), 2))


class JsonGet(Workload):
    name = "json-get"

    def prepare(self) -> Iterator[Request]:
        self.server.connection.pipeline(encode("JSON.SET", b"json:%d" % i, "$", ORDER) for i in range(KEYS))
        return pool(KEYS, lambda: (encode("JSON.GET", random_key(b"json", KEYS), "$"), 2))


class SmallUpdate(Workload):
    name = "json-update-small"
    kib = 1

    def prepare(self) -> Iterator[Request]:
        key, lines = f"{{order}}:{self.name}", self.kib * LINES_PER_KIB
        self.call("JSON.SET", key, "$", order(self.kib))
        return pool(20_000, lambda: (encode("JSON.SET", key, f"$.lines[{random.randrange(lines)}].count", random.randrange(100)), 1))


class LargeUpdate(SmallUpdate):
    name = "json-update-large"
    kib = 10_240


PROFILED: list[type[Workload]] = [JsonSet, JsonGet, SmallUpdate]
