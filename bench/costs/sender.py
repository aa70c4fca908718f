"""Sends the requests of a case to one server, and measures their CPU time."""

import contextlib
import functools
import http.client
import io
import math
import re
import resource
import statistics
import time
from collections.abc import Callable, Iterator, Sequence

from harness.meters import exact_cpu_seconds
from harness.protocol import TIMEOUT_SECONDS, BenchmarkError, Connection, encode
from harness.servers import Holdfast, Server

from costs.etcd import EtcdClient
from costs.notation import Case, Group, Request, expand

MARKER = b"end-of-the-pipeline"
ERROR = re.compile(rb"\r\n-([A-Z]{3,} [^\r]*)")
PIPELINE = 1000
BATCH_SECONDS = 0.02

# The kernel adds a thread's time to the clock when the thread goes to sleep, which is a little after its reply.
SETTLE_SECONDS = 0.0005

# How the repetitions of a Redis command arrive: in one pipeline, each after the previous reply, or at once on a connection each.
ARRIVALS = "pipeline", "sequence", "connections"


def is_http(request: Request) -> bool:
    return len(request) > 1 and request[1].startswith("/")


def is_redis(request: Request) -> bool:
    return not is_http(request) and request[0] not in ("holdfast", "grpc", "&")


@functools.lru_cache(maxsize=64)
def encoded(request: Request) -> bytes:
    return encode(*(word.encode("latin-1") for word in request))


def receive(connection: Connection) -> bytearray:
    """Reads up to the marker. Parsing the replies would take most of the run."""
    replies = bytearray()
    while not replies.endswith(MARKER + b"\r\n"):
        if not (received := connection.socket.recv(1 << 20)):
            raise BenchmarkError("the connection was closed")
        replies += received
    if error := ERROR.search(b"\r\n" + replies):
        raise BenchmarkError(error[1].decode(errors="replace"))
    return replies


class Sender:
    def __init__(self, server: Server, size: int) -> None:
        self._server, self._size = server, size
        self._redis = Connection(server.ports[0])
        self._http = http.client.HTTPConnection("127.0.0.1", server.ports[0], timeout=TIMEOUT_SECONDS)
        self._replies = bytearray()
        self._others = contextlib.ExitStack()
        self._etcd: EtcdClient | None = None

    def close(self) -> None:
        self._others.close()
        self._redis.close()
        self._http.close()
        if self._etcd:
            self._etcd.close()

    def repetitions(self, case: Case) -> int:
        """Warms a case up, and returns how many repetitions fit into a batch."""
        if case.timed.startswith(("holdfast", "... &")):
            return 1
        limit = 10 if case.is_linear or not is_redis(expand(case.timed, 1)[0]) else 100
        return max(1, min(limit, int(BATCH_SECONDS / self.measure(case, 1, batches=3))))

    def measure(self, case: Case, repetitions: int, batches: int, arrival: str = "pipeline") -> float:
        """The CPU seconds of one repetition, in the median batch."""
        prepare, timed, undo = (
            [request for number in range(repetitions) for request in expand(text, self._size, number)]
            for text in (case.prepare, case.timed, case.undo))
        results = []

        # A process takes long enough to need fewer measurements.
        for _ in range(math.ceil(batches / 3) if case.timed.startswith("holdfast") else batches):
            self.send(prepare)
            prepared = self._bulk_strings() if "%reply" in case.timed else iter([])
            filled = [tuple(next(prepared) if word == "%reply" else word for word in each) if "%reply" in each else each for each in timed]
            send = self._arrange(filled, repetitions, arrival)
            before = self._cpu_seconds()
            send()
            results.append(max(1e-9, self._cpu_seconds() - before) / repetitions)
            self._others.close()
            self.send(undo)
        return statistics.median(results)

    def send(self, requests: Sequence[Request], waits: bool = True) -> None:
        """Pipelines the Redis commands, and sends the other requests one at a time."""
        pipeline: list[bytes] = []

        # A transaction would queue the marker that ends a pipeline.
        depth = len(requests) if ("MULTI",) in requests else PIPELINE
        for request in requests:
            if len(pipeline) == depth or not is_redis(request):
                self._flush(pipeline, waits)
            if is_redis(request):
                pipeline.append(encoded(request))
            elif request[0] == "&":
                self._others.enter_context(contextlib.closing(Sender(self._server, self._size))).send([request[1:]], waits=False)
            elif request[0] == "grpc":
                self._etcd = self._etcd or EtcdClient(self._server.ports[0])
                self._etcd.call(request[1], request[2:], keeps_watching=not waits)
            elif is_http(request):
                self._send_http(request, waits)
            else:
                assert isinstance(self._server, Holdfast)
                self._server.run_client(*(word.replace("%folder", str(self._server.folder)) for word in request[1:]))
        self._flush(pipeline, waits)

    def _arrange(self, requests: list[Request], repetitions: int, arrival: str) -> Callable[[], None]:
        """Opens any connections, and returns the function to time."""
        if arrival == "pipeline" or not all(map(is_redis, requests)):
            return lambda: self.send(requests)
        length = len(requests) // repetitions
        parts = [b"".join(map(encoded, requests[start:start + length])) for start in range(0, len(requests), length)]
        if arrival == "sequence":
            rounds = [[(self._redis, part)] for part in parts]
        else:
            rounds = [[(self._others.enter_context(contextlib.closing(Connection(self._server.ports[0]))), part) for part in parts]]
            for connection, _ in rounds[0]:
                connection.call("PING")

        def send() -> None:
            for concurrent in rounds:
                for connection, part in concurrent:
                    connection.socket.sendall(part + encode("PING", MARKER))
                for connection, _ in concurrent:
                    receive(connection)

        return send

    def _flush(self, pipeline: list[bytes], waits: bool) -> None:
        if not pipeline:
            return
        self._redis.socket.sendall(b"".join(pipeline) + (encode("PING", MARKER) if waits else b""))
        pipeline.clear()
        self._replies = receive(self._redis) if waits else bytearray()

    def _bulk_strings(self) -> Iterator[str]:
        """The replies to the last pipeline, without those such as OK."""
        replies = io.BytesIO(self._replies)
        while header := replies.readline():
            if header.startswith(b"$"):
                yield replies.read(int(header[1:]) + 2)[:-2].decode("latin-1")

    def _send_http(self, request: Request, waits: bool) -> None:
        self._http.request(request[0], request[1], "".join(request[2:]).encode() or None, {"Content-Type": "application/json"})
        if waits:
            response = self._http.getresponse()
            body = response.read()
            if response.status >= 300:
                raise BenchmarkError(f"status {response.status}: {body[:300].decode(errors='replace')}")

    def _cpu_seconds(self) -> float:
        """Includes the `holdfast` commands that have ended."""
        time.sleep(SETTLE_SECONDS)
        clients = resource.getrusage(resource.RUSAGE_CHILDREN)
        return exact_cpu_seconds(self._server) + clients.ru_utime + clients.ru_stime


@contextlib.contextmanager
def loaded(server: Server, group: Group, size: int) -> Iterator[None]:
    """Keeps a group's data and connections on a server."""
    with contextlib.closing(Sender(server, size)) as sender:
        sender.send(expand(group.setup, size))
        yield
    with contextlib.closing(Sender(server, size)) as sender:
        sender.send(expand(group.cleanup, size))
