"""Compares the hit rates of Holdfast and Redis as caches that hold half of the keys."""

import argparse
import itertools
import random
import time
from collections import Counter
from collections.abc import Sequence

from harness import tables
from harness.meters import resident_bytes
from harness.options import add_cluster, add_peers, builds, peers, positive, seconds
from harness.protocol import BenchmarkError, Connection, encode, expect
from harness.servers import Holdfast, Redis, Server, Testbed

CLIENTS = 48
DEPTH = 16
ZIPF_EXPONENT = 0.99  # As in YCSB.
SAMPLE_SECONDS = 0.1

# With values of this size, a key takes about as much memory in Holdfast as in Redis.
VALUE_BYTES = 250
BYTES_PER_KEY = VALUE_BYTES + 100


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--seconds", type=seconds, default=3600, help="how long to measure once all caches are full (default: %(default)s)")
    add("--policy", default="allkeys-lru", help="the eviction policy (default: %(default)s)")
    add("--mebibytes", type=positive, default=32, help="the memory limit (default: %(default)s)")
    add_peers(parser)
    add_cluster(parser)


def value_of(key: bytes) -> bytes:
    return key.ljust(VALUE_BYTES, b"v")


class Cache:
    """The clients of one server, and what they have counted."""

    def __init__(self, server: Server) -> None:
        self.server = server
        self.clients = [Connection(server.ports[number % len(server.ports)]) for number in range(CLIENTS)]
        self.errors = Counter[str]()
        self.hits = self.misses = 0
        self.used_bytes: set[int] = set()

    def use(self, keys: Sequence[bytes]) -> None:
        """Each client reads its share of the keys, and writes those that are missing. They expire, for the volatile policies."""
        shares = [(client, keys[number::CLIENTS]) for number, client in enumerate(self.clients)]
        for client, wanted in shares:
            client.socket.sendall(b"".join(encode("GET", key) for key in wanted))
        writes = []
        for client, wanted in shares:
            missing = [key for key in wanted if self._read(client, value_of(key)) is None]
            client.socket.sendall(b"".join(encode("SET", key, value_of(key), "EX", 86_400) for key in missing))
            writes += [client] * len(missing)
        for client in writes:
            self._read(client, b"OK")
        self.hits += len(keys) - len(writes)
        self.misses += len(writes)

    def sample_memory(self) -> None:
        self.used_bytes.update(int(client.info("memory")["used_memory"]) for client in self.clients[: len(self.server.ports)])

    def has_evicted(self) -> bool:
        return int(self.server.connection.info("stats")["evicted_keys"]) > 0

    def _read(self, client: Connection, expected: bytes) -> object:
        try:
            reply = client.read()
        except BenchmarkError as error:
            self.errors[str(error)] += 1
            return None
        if reply is not None:
            expect(f"a reply of {self.server.name}", reply, expected)
        return reply


def measure(caches: list[Cache], limit: int, duration: float) -> None:
    keys = [b"key:%012d" % rank for rank in range(2 * limit // BYTES_PER_KEY)]
    weights = list(itertools.accumulate(rank**-ZIPF_EXPONENT for rank in range(1, len(keys) + 1)))
    generator = random.Random(1)
    rarest = iter(keys[: len(keys) // 2 : -1])

    # The servers get the same requests at the pace of the slowest one, because they all measure a key's age in seconds.
    def send_round() -> None:
        wanted = list(itertools.islice(rarest, CLIENTS * DEPTH)) or generator.choices(keys, cum_weights=weights, k=CLIENTS * DEPTH)
        for cache in caches:
            cache.use(wanted)

    # The rarest keys come first, because the skewed load alone would take minutes to fill the memory.
    while not all(cache.has_evicted() or cache.errors for cache in caches):
        send_round()
    for cache in caches:
        cache.hits = cache.misses = 0
    began, sampled = time.monotonic(), 0.0
    while (now := time.monotonic()) - began < duration or not sampled:
        send_round()
        if now - sampled >= SAMPLE_SECONDS:
            sampled = now
            for cache in caches:
                cache.sample_memory()

    tables.header("Server", "GETs/s", "Hit rate", "Errors", "Keys held", "used_memory, of the limit", "Resident MiB")
    for cache in caches:
        gets, server = cache.hits + cache.misses, cache.server
        used = f"{min(cache.used_bytes) / limit:.1%} to {max(cache.used_bytes) / limit:.1%}"
        held, resident = server.connection.call("DBSIZE"), max(resident_bytes(server)) >> 20
        tables.row(server.name, gets / (time.monotonic() - began), f"{cache.hits / gets:.2%}", cache.errors.total(), held, used, resident)
    if errors := [f"{cache.server.name} replied {count} times: {error}" for cache in caches for error, count in cache.errors.items()]:
        raise BenchmarkError("\n".join(errors))


def run(options: argparse.Namespace) -> None:
    limit = options.mebibytes << 20
    flags = [str(limit), "--maxmemory-policy", options.policy]
    with Testbed(options) as bed:
        others = [Redis(bed, program, ["--maxmemory", *flags]) for program in peers(options)]
        clusters = [Holdfast(bed, build, options.nodes, "--max-memory", *flags) for build in builds(options)]
        measure([Cache(bed.start(server)) for server in [*clusters, *others]], limit, options.seconds)
