"""Measures how long one large command makes other clients wait. The method is in README.md.

usage: stalls.py PORT [--size N] [--only TEXT] [--limit SECONDS] [--pid PID]; exits with 1 if a client failed or waited too long.
It deletes all keys of the server on that port of this machine, and refuses to start unless there are none.
"""
import argparse
import math
import multiprocessing
import os
import socket
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from multiprocessing.connection import Connection

Word = bytes | str | int
Command = list[Word]
CHUNK = 10_000
KEYS = 5_000


class Client:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def send(self, command: Command) -> None:
        words = [word if isinstance(word, bytes) else str(word).encode() for word in command]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))

    def read(self) -> bytes:
        """The first line of a reply, or the bytes of a string. The elements of an array are dropped."""
        line = self.input.readline()
        if line[:1] == b"$" and line[1:2] != b"-":
            return self.input.read(int(line[1:]) + 2)[:-2]
        for _ in range(int(line[1:]) if line[:1] == b"*" else 0):
            self.read()
        return line.strip()

    def call(self, *command: Word) -> bytes:
        self.send(list(command))
        return self.read()

    def load(self, commands: Iterable[Command], depth: int = 1) -> None:
        sent = 0
        for command in commands:
            self.send(command)
            sent += 1
            while sent >= depth:
                sent -= self.expect_success()
        for _ in range(sent):
            self.expect_success()

    def expect_success(self) -> int:
        if (reply := self.read()).startswith(b"-"):
            sys.exit(reply.decode())
        return 1


def probe(port: int, command: Command, control: Connection) -> None:
    """Repeats a command. Answers each message with the longest wait and the last error since the message before."""
    client, longest, error = Client(port), 0.0, b""
    while True:
        began = time.monotonic()
        reply = client.call(*command)
        longest, error = max(longest, time.monotonic() - began), reply if reply.startswith(b"-") else error
        if control.poll(0.01):
            control.send((control.recv() and longest, error))
            longest, error = 0.0, b""


def fill(name: str, key: str, numbers: range, words: Callable[[int], Iterable[Word]]) -> Iterator[Command]:
    for at in range(0, len(numbers), CHUNK):
        yield [name, key, *(word for number in numbers[at:at + CHUNK] for word in words(number))]


def member(number: int) -> list[Word]:
    return [b"%d" % number]


def scored(number: int) -> list[Word]:
    return [b"%d" % (number * 7919 % 1_000_003), b"%d" % number]


def joins(kind: str, sources: list[Word]) -> Iterator[Command]:
    counted: list[Word] = [len(sources), *sources] if kind == "Z" else sources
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
    many: list[Word] = [f"{{a}}k{key}" for key in range(KEYS)]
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
    many: list[Word] = [f"{{a}}k{key}" for key in range(KEYS)]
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
    around: list[Word] = ["{a}geo", "FROMLONLAT", 0, 0, "BYRADIUS", 5000, "km"]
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
    logs: list[Word] = [f"{{a}}h{key}" for key in range(KEYS)]
    yield from (["BITOP", "XOR", "{a}out", "{a}0", "{a}1", "{a}2"], ["BITCOUNT", "{a}0"], ["LCS", "{a}l1", "{a}l2", "IDX"])
    yield from (["BITOP", "AND", "{a}out", "{a}0", *(f"{{a}}none{key}" for key in range(KEYS))], ["PFCOUNT", *logs],
        ["PFMERGE", "{a}sum", *logs])
    client.load((["SET", "a" * 4000 + str(key), 1] for key in range(KEYS)), 100)
    for pattern in ("*" + "a" * 2000 + "b", "*" + "a" * 2000 + "b*", "*" + "a?" * 1000 + "b*", "*[" + "b" * 4000 + "]*"):
        yield from (["KEYS", pattern], ["SCAN", 0, "COUNT", KEYS, "MATCH", pattern], ["CONFIG", "GET", pattern])
        listener = Client(client.socket.getpeername()[1])
        listener.load([["PSUBSCRIBE", pattern], *(["SUBSCRIBE", "a" * 4000 + str(key)] for key in range(400))])
        yield from (["PUBLISH", "a" * 4000, "text"], ["PUBSUB", "CHANNELS", pattern])
        listener.socket.shutdown(socket.SHUT_RDWR)
    yield from (["KEYS", "*[" + "b" * 10_000_000 + "]*"], ["CONFIG", "GET", "*?" * 5_000_000])
    client.load([["SELECT", 1]])
    client.load(["MSET", *(word for key in range(at, at + 1000) for word in (f"{{{at}}}{key}", 1))] for at in range(0, size // 5, 1000))
    yield from (["KEYS", "*x"], ["MGET", *range(9_000)], ["DEL", *range(9_000)], ["FLUSHDB"], ["SELECT", 0])


def cpu_seconds(pid: int | None) -> float:
    if pid is None:
        return math.nan
    with open(f"/proc/{pid}/stat", encoding="ascii") as stat:
        return sum(map(int, stat.read().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int)
    parser.add_argument("--size", type=int, default=5_000_000, help="the elements of the largest collections")
    parser.add_argument("--only", default="", help="only the groups whose name begins with this")
    parser.add_argument("--limit", type=float, default=0.5, help="the longest wait of other partitions that passes, in seconds")
    parser.add_argument("--pid", type=int, help="the process of the server, to show its CPU time")
    options = parser.parse_args()
    client = Client(options.port)
    if any(client.call("SELECT", database) != b"+OK" or client.call("DBSIZE") != b":0" for database in range(15, -1, -1)):
        sys.exit("the server has keys: use an empty one")
    controls, probes = [], []
    for key in ("{d}probe", "{a}probe"):
        ours, theirs = multiprocessing.Pipe()
        probes.append(multiprocessing.Process(target=probe, args=(options.port, ["SET", key, 1], theirs), daemon=True))
        probes[-1].start()
        controls.append(ours)

    def waits() -> list[tuple[float, bytes]]:
        for control in controls:
            control.send(True)
        return [control.recv() for control in controls]

    passes = True
    print(f"{'command':58} {'cpu':>7} {'reply':>7} {'others':>7} {'same':>7}")
    for group in (sets, sorted_sets, lists_and_hashes, places_and_streams, strings_and_keys):
        for command in group(client, options.size) if group.__name__.startswith(options.only) else []:
            waits()
            cpu = cpu_seconds(options.pid)
            client.send(command)
            began = time.monotonic()
            client.input.peek(1)
            took, cpu = time.monotonic() - began, cpu_seconds(options.pid) - cpu
            reply = client.read()
            (others, failed), (same, failed_too) = waits()
            passes &= others <= options.limit and not failed and not failed_too
            name = " ".join(str(word)[:16] for word in command[:5]) + (f" ({len(command)} words)" if len(command) > 9 else "")
            shown = reply[:60] if reply[:1] in b"-+:*" else b"%d bytes" % len(reply)
            print(f"{name[:58]:58} {cpu:7.2f} {took:7.2f} {others:7.2f} {same:7.2f}  {(failed or failed_too or shown).decode()}",
                flush=True)
        client.load([["FLUSHALL"]])
    for process in probes:
        process.terminate()
        process.join()
    time.sleep(0.1)
    client.load([["FLUSHALL"]])
    return 0 if passes else 1


if __name__ == "__main__":
    sys.exit(main())
