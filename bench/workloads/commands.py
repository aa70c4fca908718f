"""Workloads in which each client waits for the replies to its own commands."""

import itertools
import json
import random
from collections.abc import Iterator

from harness.load import Request
from harness.protocol import encode, expect, multi

from workloads.workload import KEYS, VALUE, Workload, pool, random_key


class Set(Workload):
    """SET of 100 bytes; 50 clients. This row is only for reference, and is left out of the mean."""

    name = "set"
    needs_keys = True

    def prepare(self) -> Iterator[Request]:
        return pool(20_000, lambda: (encode("SET", random_key(), VALUE), 1))


class FewClients(Workload):
    """GET; 4 clients, so that few reads share a confirmation."""

    name = "get-4"
    clients = 4
    needs_keys = True
    takes_waitaof = False

    def prepare(self) -> Iterator[Request]:
        return pool(20_000, lambda: (encode("GET", random_key()), 2))


class LimiterHot(Workload):
    """A rate limiter's script on one key; 50 clients."""

    name = "limiter-hot"
    keys = 1
    SCRIPT = (
        "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end"
        " return n <= tonumber(ARGV[2]) and 1 or 0"
    )

    def prepare(self) -> Iterator[Request]:
        sha = self.call("SCRIPT", "LOAD", self.SCRIPT)
        prefix = self.name.encode()
        return pool(min(self.keys, 20_000), lambda: (encode("EVALSHA", sha, 1, random_key(prefix, self.keys), 3_600_000, 100), 1))

    def finish(self) -> None:
        if self.keys == 1:
            expect("the counter", int(self.call("GET", "limiter-hot:0")), self.total)


class LimiterMany(LimiterHot):
    """A rate limiter's script on many keys; 50 clients."""

    name = "limiter-many"
    keys = KEYS


class SlidingWindow(Workload):
    """MULTI with ZREMRANGEBYSCORE, ZADD, ZCARD and EXPIRE on one of 1,000 keys; 50 clients."""

    name = "sliding-window"

    def prepare(self) -> Iterator[Request]:
        def template() -> bytes:
            key, time = random_key(b"window", 1000), b"#" * 9
            commands = encode("ZREMRANGEBYSCORE", key, 0, time), encode("ZADD", key, time, time), encode("ZCARD", key)
            return multi(*commands, encode("EXPIRE", key, 3600)).replace(time, b"%d")

        templates = pool(1000, template)
        return ((next(templates) % (now - 20_000, now, now), 10) for now in itertools.count(200_000_000))


class Session(Workload):
    """10,000 ASP.NET sessions of 500 bytes. Each request pipelines HMGET (75%) or HSET (25%) with EXPIRE; 50 clients."""

    name = "session"

    def prepare(self) -> Iterator[Request]:
        def write(key: bytes) -> bytes:
            return encode("HSET", key, "absexp", "0", "sldexp", "12000000000", "data", b"s" * 500)

        def request() -> Request:
            key = random_key(b"session", 10_000)
            first, lines = (write(key), 1) if random.random() < 0.25 else (encode("HMGET", key, "absexp", "sldexp", "data"), 7)
            return first + encode("EXPIRE", key, 1200), lines + 1

        self.server.connection.pipeline(write(b"session:%d" % i) for i in range(10_000))
        return pool(10_000, request)


class Leaderboard(Workload):
    """ZINCRBY, then ZREVRANGE of the top ten, in a sorted set with a million members; 50 clients."""

    name = "leaderboard"

    def prepare(self) -> Iterator[Request]:
        def add_thousand(first: int) -> bytes:
            members = [b"$6\r\n%06d\r\n$7\r\np%06d\r\n" % (i * 7919 % 1_000_000, i) for i in range(first, first + 1000)]
            return b"*2002\r\n$4\r\nZADD\r\n$5\r\nboard\r\n" + b"".join(members)

        def request() -> Request:
            increment = encode("ZINCRBY", "board", random.randrange(1, 100), b"p%06d" % random.randrange(1_000_000))
            return increment + encode("ZREVRANGE", "board", 0, 9, "WITHSCORES"), 43

        self.server.connection.pipeline(map(add_thousand, range(0, 1_000_000, 1000)), depth=4)
        return pool(20_000, request)

    def finish(self) -> None:
        expect("the size of the set", self.call("ZCARD", "board"), 1_000_000)
        self.call("UNLINK", "board")


class Mget(Workload):
    """MGET of 100 keys; 16 clients."""

    name = "mget-100"
    clients = 16
    needs_keys = True
    takes_waitaof = False

    def prepare(self) -> Iterator[Request]:
        return pool(500, lambda: (encode("MGET", *[random_key() for _ in range(100)]), 201))


def mset(keys: int) -> bytes:
    return encode("MSET", *[part for _ in range(keys) for part in (random_key(), VALUE)])


class Mset(Workload):
    """MSET of 10 keys; 50 clients."""

    name = "mset-10"
    needs_keys = True

    def prepare(self) -> Iterator[Request]:
        return pool(4000, lambda: (mset(10), 1))


class MultiRead(Workload):
    """MULTI with GETs of five keys; 50 clients."""

    name = "multi-read"
    needs_keys = True
    takes_waitaof = False

    def prepare(self) -> Iterator[Request]:
        return pool(4000, lambda: (multi(*[encode("GET", random_key()) for _ in range(5)]), 17))


class Pipeline(Workload):
    """Pipelines of 45 GET, 25 SET, 10 INCR, 10 HSET, 4 MGET of five keys, 4 MSET of three keys and 2 DEL of two keys; 8 clients."""

    name = "pipeline-100"
    clients = 8
    needs_keys = True

    def prepare(self) -> Iterator[Request]:
        def request() -> Request:
            commands = (
                [(encode("GET", random_key()), 2) for _ in range(45)]
                + [(encode("SET", random_key(), VALUE), 1) for _ in range(25)]
                + [(encode("INCR", random_key(b"count")), 1) for _ in range(10)]
                + [(encode("HSET", random_key(b"user"), "seen", 1), 1) for _ in range(10)]
                + [(encode("MGET", *[random_key() for _ in range(5)]), 11) for _ in range(4)]
                + [(mset(3), 1) for _ in range(4)]
                + [(encode("DEL", random_key(b"count"), random_key(b"user")), 1) for _ in range(2)]
            )
            random.shuffle(commands)
            return b"".join(command for command, _ in commands), sum(lines for _, lines in commands)

        return pool(400, request)


class ScriptJson(Workload):
    """A script that reads one of 1,000 documents of 1 KB, decodes and encodes it 20 times, and stores it; 16 clients."""

    name = "script-cjson"
    clients = 16
    SCRIPT = """local text = redis.call('GET', KEYS[1])
        for i = 1, 20 do local doc = cjson.decode(text) doc.version = doc.version + 1 text = cjson.encode(doc) end
        redis.call('SET', KEYS[1], text) return #text"""

    def prepare(self) -> Iterator[Request]:
        items = [{"id": i, "name": f"item number {i}", "price": i + 0.25, "tags": ["a", "b"]} for i in range(15)]
        document = json.dumps({"version": 0, "items": items})
        self.server.connection.pipeline(encode("SET", f"doc:{i}", document) for i in range(1000))
        sha = self.call("SCRIPT", "LOAD", self.SCRIPT)
        return pool(4000, lambda: (encode("EVALSHA", sha, 1, random_key(b"doc", 1000)), 1))

    def finish(self) -> None:
        documents = self.call("MGET", *[f"doc:{i}" for i in range(1000)])
        expect("the sum of the versions", sum(json.loads(text)["version"] for text in documents), 20 * self.total)


class Append(Workload):
    """APPEND of 20 bytes to a value whose size is 5 MB at the start of each run; 50 clients."""

    name = "append"

    def prepare(self) -> Iterator[Request]:
        return itertools.repeat((encode("APPEND", "journal", b"a" * 20), 1))

    def run(self, seconds: float) -> tuple[int, float]:
        self.call("SET", "journal", b"a" * 5_000_000)
        self.server.wait_until_replicated()
        done, elapsed = super().run(min(seconds, 5))  # A value has at most 16 MiB.
        expect("the length", self.call("STRLEN", "journal"), 5_000_000 + 20 * done)
        return done, elapsed

    def finish(self) -> None:
        self.call("UNLINK", "journal")


class SetBit(Workload):
    """SETBIT at scattered offsets in a 16 MiB value; 16 clients."""

    name = "setbit"
    clients = 16

    def prepare(self) -> Iterator[Request]:
        self.call("SETBIT", "seen", 2**27 - 1, 1)
        template = encode("SETBIT", "seen", "#", 1).replace(b"$1\r\n#", b"$%d\r\n%s")
        offsets = (b"%d" % (i * 82_951_117 % 2**27) for i in itertools.count())
        return ((template % (len(offset), offset), 1) for offset in offsets)

    def finish(self) -> None:
        expect("the number of bits", self.call("BITCOUNT", "seen"), self.total + 1)
        self.call("UNLINK", "seen")
