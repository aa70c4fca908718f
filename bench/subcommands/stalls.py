"""Measures how long one large command makes other clients wait."""

import argparse
import multiprocessing
import socket
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from multiprocessing.connection import Connection as Pipe

from harness import tables
from harness.meters import cpu_seconds
from harness.options import add_cluster, only_build, positive, seconds
from harness.protocol import Argument, BenchmarkError, Connection, encode
from harness.servers import Holdfast, Testbed, several_partitions

Command = Sequence[object]
CHUNK = 10_000
KEYS = 5_000


class Client(Connection):
    def load(self, commands: Iterable[Command], depth: int = 1) -> None:
        self.pipeline((encode(*command) for command in commands), depth)


class Probe:
    """A process that sends a SET every 10 ms. A thread would be delayed while Python parses a large reply."""

    def __init__(self, bed: Testbed, port: int, key: str) -> None:
        self._pipe, other_end = multiprocessing.Pipe()
        bed.fork(lambda: self._repeat(port, key, other_end))
        other_end.close()

    def longest_wait(self) -> float:
        """Returns the longest wait since the previous call."""
        self._pipe.send(None)
        longest, error = self._pipe.recv()
        if error:
            raise BenchmarkError(f"a SET of another client failed: {error}")
        return float(longest)

    @staticmethod
    def _repeat(port: int, key: str, pipe: Pipe) -> None:
        connection, longest, error = Connection(port), 0.0, ""
        while True:
            began = time.monotonic()
            try:
                connection.call("SET", key, 1)
            except (BenchmarkError, OSError) as failure:
                error = str(failure)
            longest = max(longest, time.monotonic() - began)
            if pipe.poll(0.01):
                pipe.recv()
                pipe.send((longest, error))
                longest = 0.0


def fill(name: str, key: str, numbers: range, words: Callable[[int], Iterable[Argument]]) -> Iterator[Command]:
    for at in range(0, len(numbers), CHUNK):
        yield [name, key, *(word for number in numbers[at:at + CHUNK] for word in words(number))]


def member(number: int) -> list[Argument]:
    return [b"%d" % number]


def scored(number: int) -> list[Argument]:
    return [b"%d" % (number * 7919 % 1_000_003), b"%d" % number]


def joins(kind: str, sources: list[Argument]) -> Iterator[Command]:
    counted: list[Argument] = [len(sources), *sources] if kind == "Z" else sources
    for name in ("UNION", "INTER", "DIFF"):
        yield [f"{kind}{name}STORE", "{a}out", *counted]
        yield [f"{kind}{name}", *counted]
    yield [f"{kind}INTERCARD", len(sources), *sources]


def on_copy(client: Client, key: str, *commands: Command) -> Iterator[Command]:
    for command in commands:
        client.load([["COPY", key, "{a}copy", "REPLACE"]])
        yield command


def sets(client: Client, size: int) -> Iterator[Command]:
    client.load(fill("SADD", "{a}1", range(size), member), 4)
    client.load([["COPY", "{a}1", "{a}2"], ["SPOP", "{a}2", size // 4], *fill("SADD", "{a}2", range(size, size + size // 10), member)])
    client.load((["SADD", f"{{a}}k{key}", *range(key * 50, key * 50 + 100)] for key in range(KEYS)), 100)
    client.load(fill("SADD", "{a}part", range(size // 5), member), 4)
    many: list[Argument] = [f"{{a}}k{key}" for key in range(KEYS)]
    yield ["SUNIONSTORE", "{a}out", "{a}1"]
    for sources in (["{a}1", "{a}2"], many, ["{a}1", *many]):
        yield from joins("S", list(sources))
    yield from (["SMEMBERS", "{a}part"], ["SRANDMEMBER", "{a}1", size // 3], ["SRANDMEMBER", "{a}1", -size // 3], ["DUMP", "{a}part"])
    yield from (["SSCAN", "{a}1", 0, "COUNT", size, "MATCH", "*1?2*3"], ["SMISMEMBER", "{a}1", *range(99_000)])
    yield ["RESTORE", "{a}out", 0, client.call("DUMP", "{a}part"), "REPLACE"]
    yield from (["SUNIONSTORE", "{b}elsewhere", "{a}part"], ["COPY", "{a}part", "{c}elsewhere"], ["COPY", "{a}1", "{a}out", "REPLACE"])
    yield from on_copy(client, "{a}1", ["SPOP", "{a}copy", size // 3], ["SREM", "{a}copy", *range(99_000)], ["RENAME", "{a}copy", "{a}out"])
    yield ["DEL", "{a}1", "{a}2", "{a}out"]


def sorted_sets(client: Client, size: int) -> Iterator[Command]:
    client.load(fill("ZADD", "{a}1", range(size), scored), 4)
    client.load((next(fill("ZADD", f"{{a}}k{key}", range(key * 50, key * 50 + 100), scored)) for key in range(KEYS)), 100)
    yield from (["ZRANGESTORE", "{a}2", "{a}1", 0, size // 2], ["ZRANGESTORE", "{a}part", "{a}1", 0, size // 5])
    many: list[Argument] = [f"{{a}}k{key}" for key in range(KEYS)]
    for sources in (["{a}1", "{a}2"], many, ["{a}1", *many]):
        yield from joins("Z", list(sources))
    yield from (["ZRANGE", "{a}part", 0, -1, "WITHSCORES"], ["ZRANDMEMBER", "{a}1", size // 5, "WITHSCORES"], ["DUMP", "{a}part"])
    yield ["RESTORE", "{a}out", 0, client.call("DUMP", "{a}part"), "REPLACE"]
    yield ["ZUNIONSTORE", "{b}elsewhere", 1, "{a}part"]
    yield from on_copy(
        client, "{a}1", ["ZREMRANGEBYRANK", "{a}copy", 0, size // 2], ["ZREMRANGEBYSCORE", "{a}copy", 0, 100_000],
        ["ZREMRANGEBYSCORE", "{a}copy", "-inf", "+inf"], ["ZPOPMIN", "{a}copy", size // 5],
        ["ZADD", "{a}copy", *(word for n in range(49_000) for word in (n, n))])


def lists_and_hashes(client: Client, size: int) -> Iterator[Command]:
    client.load(fill("RPUSH", "{a}1", range(size), lambda number: member(number % 2 * number)), 4)
    client.load(fill("RPUSH", "{a}2", range(200_000), lambda number: scored(number)[:1]), 4)
    client.load(fill("HSET", "{a}hash", range(size // 5), scored), 4)
    yield from (["LRANGE", "{a}1", 0, size // 2], ["LPOS", "{a}1", "absent"], ["LPOS", "{a}1", 0, "COUNT", 0])
    yield from (["SORT", "{a}2"], ["SORT", "{a}2", "ALPHA", "STORE", "{a}out"])
    yield from (["HGETALL", "{a}hash"], ["HRANDFIELD", "{a}hash", -size // 5, "WITHVALUES"], ["HSCAN", "{a}hash", 0, "COUNT", size])
    yield from on_copy(
        client, "{a}1", ["LREM", "{a}copy", 0, 0], ["LINSERT", "{a}copy", "AFTER", size // 2 | 1, "new"], ["LTRIM", "{a}copy", 0, 9],
        ["LTRIM", "{a}copy", size // 2, -1], ["LPOP", "{a}copy", size // 2], ["SORT", "{a}copy"])
    client.load([["LTRIM", "{a}2", 0, 99_000]])
    yield ["SORT", "{a}2", "BY", "weight*"]


def places_and_streams(client: Client, size: int) -> Iterator[Command]:
    client.load(fill("GEOADD", "{a}geo", range(size // 5), lambda n: [b"%.3f" % (n % 1000 / 1000), b"%.4f" % (n // 1000 / 1e4), n]), 4)
    around: list[Argument] = ["{a}geo", "FROMLONLAT", 0, 0, "BYRADIUS", 5000, "km"]
    yield from (["GEOSEARCH", *around, "ASC"], ["GEOSEARCH", *around, "COUNT", 5], ["GEOSEARCHSTORE", "{a}out", *around, "STOREDIST"])
    client.load((["XADD", "{a}x", number + 1, "f", "v"] for number in range(size // 10)), 1000)
    client.load([["XGROUP", "CREATE", "{a}x", "g", 0]])
    client.load(["XREADGROUP", "GROUP", "g", "c", "COUNT", CHUNK, "STREAMS", "{a}x", ">"] for _ in range(0, size // 10, CHUNK))
    yield from (["XRANGE", "{a}x", "-", "+"], ["XPENDING", "{a}x", "g", "-", "+", size], ["XINFO", "STREAM", "{a}x", "FULL", "COUNT", 0])
    yield from on_copy(
        client, "{a}x", ["XGROUP", "DELCONSUMER", "{a}copy", "g", "c"], ["XGROUP", "DESTROY", "{a}copy", "g"],
        ["XTRIM", "{a}copy", "MAXLEN", 0], ["XAUTOCLAIM", "{a}copy", "g", "d", 0, 0, "COUNT", size], ["DUMP", "{a}copy"])


def strings_and_keys(client: Client, size: int) -> Iterator[Command]:
    client.load([["SET", f"{{a}}{key}", b"ab" * (8 << 20)] for key in range(3)] + [["MSET", "{a}l1", "ab" * 2000, "{a}l2", "ba" * 2000]])
    client.load([["PFADD", "{a}h", *range(50_000)], *(["COPY", "{a}h", f"{{a}}h{key}"] for key in range(KEYS))], 100)
    logs: list[Argument] = [f"{{a}}h{key}" for key in range(KEYS)]
    yield from (["BITOP", "XOR", "{a}out", "{a}0", "{a}1", "{a}2"], ["BITCOUNT", "{a}0"], ["LCS", "{a}l1", "{a}l2", "IDX"])
    yield from (["BITOP", "AND", "{a}out", "{a}0", *(f"{{a}}none{key}" for key in range(KEYS))], ["PFCOUNT", *logs],
        ["PFMERGE", "{a}sum", *logs])
    client.load((["SET", "a" * 4000 + str(key), 1] for key in range(KEYS)), 100)
    for pattern in ("*" + "a" * 2000 + "b", "*" + "a" * 2000 + "b*", "*" + "a?" * 1000 + "b*", "*[" + "b" * 4000 + "]*"):
        yield from (["KEYS", pattern], ["SCAN", 0, "COUNT", KEYS, "MATCH", pattern], ["CONFIG", "GET", pattern])
        listener = Client(client.socket.getpeername()[1])
        listener.load([["PSUBSCRIBE", pattern], *(["SUBSCRIBE", "a" * 4000 + str(key)] for key in range(400))])
        yield from (["PUBLISH", "a" * 4000, "text"], ["PUBSUB", "CHANNELS", pattern])
        listener.close()
    yield from (["KEYS", "*[" + "b" * 10_000_000 + "]*"], ["CONFIG", "GET", "*?" * 5_000_000])
    client.load([["SELECT", 1]])
    client.load(["MSET", *(word for key in range(at, at + 1000) for word in (f"{{{at}}}{key}", 1))] for at in range(0, size // 5, 1000))
    yield from (["KEYS", "*x"], ["MGET", *range(9_000)], ["DEL", *range(9_000)], ["FLUSHDB"], ["SELECT", 0])


GROUPS = {group.__name__: group for group in (sets, sorted_sets, lists_and_hashes, places_and_streams, strings_and_keys)}


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--size", type=positive, default=5_000_000, help="the elements of the largest collections (default: %(default)s)")
    add("--only", nargs="+", choices=GROUPS, default=list(GROUPS), metavar="GROUP", help=f"some of: {', '.join(GROUPS)}")
    add("--limit", type=seconds, default=0.5, help="fail if another partition waits for more seconds (default: %(default)s)")
    add_cluster(parser, nodes=1)


def describe_reply(client: Client) -> str:
    """Some commands are expected to exceed a limit, so an error is a result like any other."""
    try:
        reply = client.read()
    except BenchmarkError as error:
        return str(error)[:60]
    return f"{len(reply):,} elements" if isinstance(reply, list) else f"{len(reply):,} bytes" if isinstance(reply, bytes) else str(reply)


def run(options: argparse.Namespace) -> None:
    with Testbed(options) as bed:
        build = only_build(options)
        cluster = bed.start(Holdfast(bed, build, options.nodes, *several_partitions(build)))
        probes = [Probe(bed, cluster.ports[0], key) for key in ("{d}probe", "{a}probe")]
        client, longest = Client(cluster.ports[0]), 0.0
        tables.header("Command", "CPU s", "Until the reply, s", "Wait in another partition, s", "Wait in the same partition, s", "Reply")
        for group in options.only:
            for command in GROUPS[group](client, options.size):
                request = encode(*command)
                for probe in probes:
                    probe.longest_wait()
                cpu_before = cpu_seconds(cluster)
                client.socket.sendall(request)
                began = time.monotonic()
                client.socket.recv(1, socket.MSG_PEEK)
                taken, cpu = time.monotonic() - began, cpu_seconds(cluster) - cpu_before
                reply = describe_reply(client)
                other, same = (probe.longest_wait() for probe in probes)
                longest = max(longest, other)
                name = " ".join(str(word)[:16] for word in command[:5]) + (f" ({len(command)} words)" if len(command) > 9 else "")
                tables.row(f"`{name}`", cpu, taken, other, same, reply)
            client.call("FLUSHALL")
        if longest > options.limit:
            raise BenchmarkError(f"a SET in another partition waited {longest:.2f} s, which exceeds --limit")
