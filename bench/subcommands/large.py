"""Measures reads and writes of large values, and the latency of small requests beside them."""

import argparse
import os
import re
import socket
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial

from harness import tables
from harness.machine import repeat, time_syncs
from harness.meters import Meter
from harness.options import add_cluster, only_build, positive, seconds
from harness.protocol import BenchmarkError, encode, expect
from harness.servers import Holdfast, Testbed

KEYS = 16
CLIENTS = 2
MEBIBYTE = 1 << 20
SMALL_BYTES = 256

# A node checks once a second whether a snapshot is due.
QUIET_SECONDS = 1.1


class RespClient:
    """Reads and writes values of one size without copying them, so that it costs little beyond the kernel's work."""

    def __init__(self, port: int, size: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.size = size
        self.buffer = bytearray(os.urandom(size) + b"\r\n")

    def key(self, number: int) -> bytes:
        return b"value%d:%d" % (self.size, number % KEYS)

    def get(self, number: int) -> None:
        self.socket.sendall(encode("GET", self.key(number)))
        expect("the reply to GET", self.input.readline(), b"$%d\r\n" % self.size)
        expect("the length of the reply", self.input.readinto(self.buffer), len(self.buffer))

    def set(self, number: int) -> None:
        key = self.key(number)
        self.socket.sendall(b"*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n" % (len(key), key, self.size), socket.MSG_MORE)
        self.socket.sendall(self.buffer)
        expect("the reply to SET", self.input.readline(), b"+OK\r\n")

    def close(self) -> None:
        self.input.close()
        self.socket.close()


class HttpClient(RespClient):
    def get(self, number: int) -> None:
        self.socket.sendall(b"GET /v1/kv/%s HTTP/1.1\r\nHost: localhost\r\n\r\n" % self.key(number))
        expect("the length of the value", self.input.readinto(memoryview(self.buffer)[: self._read_head()]), self.size)

    def set(self, number: int) -> None:
        head = b"PUT /v1/kv/%s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n" % (self.key(number), self.size)
        self.socket.sendall(head, socket.MSG_MORE)
        self.socket.sendall(memoryview(self.buffer)[: self.size])
        self.input.read(self._read_head())

    def _read_head(self) -> int:
        """Returns the length of the body."""
        head = b""
        while (line := self.input.readline()).strip():
            head += line
        if not head.startswith(b"HTTP/1.1 20") or not (length := re.search(rb"Content-Length: (\d+)", head)):
            raise BenchmarkError(f"the server replied {head!r}")
        return int(length[1])


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--mebibytes", type=positive, nargs="+", default=[1, 16], help="the sizes of the values (default: 1 16)")
    add("--seconds", type=seconds, default=3, help="the length of each row (default: %(default)s)")
    add_cluster(parser)


def send(connect: Callable[[], RespClient], writes: bool, duration: float, first_key: int = 0, pause: float = 0) -> list[float]:
    with closing(connect()) as client:
        request = client.set if writes else client.get
        return repeat(lambda number: request(first_key + number), duration, pause)


def values_per_second(connect: Callable[[], RespClient], writes: bool, duration: float) -> float:
    with ThreadPoolExecutor(CLIENTS) as pool:
        first_keys = range(0, KEYS, KEYS // CLIENTS)
        return sum(1 / statistics.mean(taken) for taken in pool.map(partial(send, connect, writes, duration), first_keys))


def loopback_limit(size: int, duration: float) -> float:
    """The values per second that the same clients read from threads that only send prepared replies."""
    replies = [b"$%d\r\n%s\r\n" % (size, bytes(size)) for _ in range(KEYS)]  # As many as a node has, for the CPU's caches.

    def serve() -> None:
        with listener.accept()[0] as connection:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while request := connection.recv(1024):
                connection.sendall(replies[int(request.rpartition(b":")[2])])

    with socket.create_server(("127.0.0.1", 0)) as listener, ThreadPoolExecutor(CLIENTS) as pool:
        listener.settimeout(10)
        for _ in range(CLIENTS):
            pool.submit(serve)
        return values_per_second(partial(RespClient, listener.getsockname()[1], size), False, duration)


def fill(cluster: Holdfast, size: int) -> None:
    with closing(RespClient(cluster.ports[0], size)) as client:
        for number in range(KEYS):
            client.set(number)


def wait_for_snapshots(cluster: Holdfast) -> None:
    while True:
        meter = Meter(cluster)
        time.sleep(QUIET_SECONDS)
        if meter.bytes_written() < 32 * MEBIBYTE:
            return


def measure(cluster: Holdfast, mebibytes: int, writes: bool, duration: float) -> None:
    port, size, probe_seconds = cluster.ports[0], mebibytes * MEBIBYTE, min(0.5, duration)
    if writes:
        limit = 1 / statistics.mean(time_syncs(cluster.bed.folder, len(cluster.ports), size, probe_seconds))
    else:
        limit = loopback_limit(size, probe_seconds)
    for protocol, client in ("Redis", RespClient), ("HTTP", HttpClient):
        with ThreadPoolExecutor(2) as pool:
            small = [pool.submit(send, partial(RespClient, port, SMALL_BYTES), sets, duration, pause=0.002) for sets in (False, True)]
            rate = values_per_second(partial(client, port, size), writes, duration)
            latencies = [1000 * tables.percentile(each.result(), 99) for each in small]
        tables.row(f"{'Write' if writes else 'Read'} {mebibytes} MiB", protocol, rate * mebibytes, limit * mebibytes, *latencies)


def run(options: argparse.Namespace) -> None:
    with Testbed(options) as bed:
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes))
        cluster.wait_until_balanced()
        fill(cluster, SMALL_BYTES)
        tables.header("Load", "Protocol", "MiB/s", "Raw loopback or disk speed, MiB/s", "p99 of a small `GET`, ms", "Of a small `SET`, ms")
        for mebibytes in options.mebibytes:
            fill(cluster, mebibytes * MEBIBYTE)
            wait_for_snapshots(cluster)
            for writes in False, True:
                measure(cluster, mebibytes, writes, options.seconds)
