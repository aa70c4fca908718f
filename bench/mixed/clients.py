"""Clients that move to another node when theirs fails."""

import contextlib
import http.client
import json
import random
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any, TypeVar

from harness.protocol import BenchmarkError, Connection, encode

# A timeout only causes a retry.
TIMEOUT_SECONDS = 15
RETRY_SECONDS = 0.2

# A full node can't evict keys from partitions that have no quorum, so OOM is transient too.
TRANSIENT_PREFIXES = ("UNKNOWN", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "OOM")
TRANSIENT_GRPC_CODES = {4: "DeadlineExceeded", 8: "ResourceExhausted", 14: "Unavailable"}

T = TypeVar("T")


class TransientError(Exception):
    """An error reply that a fault explains. The first word is its kind."""


RETRYABLE = (TransientError, OSError, http.client.HTTPException)


class InterruptibleConnection(Connection):
    """Tells a reply that a crash has cut off from a wrong one, and transient errors from others."""

    def read(self) -> Any:
        line = self._input.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the connection was closed")
        kind, rest = line[:1], line[1:-2]
        if kind == b"-":
            text = rest.decode(errors="replace")
            raise TransientError(text) if text.startswith(TRANSIENT_PREFIXES) else BenchmarkError(text)
        if kind in b"$*" and int(rest) < 0:
            return None
        if kind == b"$":
            value = self._input.read(int(rest) + 2)
            if len(value) < int(rest) + 2:
                raise ConnectionError("the connection was closed")
            return value[:-2]
        if kind == b"*":
            return [self.read() for _ in range(int(rest))]
        return int(rest) if kind == b":" else rest


class Client:
    """The connection of one thread to a cluster."""

    def __init__(self, ports: Sequence[int], seed: str) -> None:
        self.random = random.Random(seed)
        self.errors: Counter[str] = Counter()
        self.last_error = "none"
        self._ports = ports
        self._port = self.random.choice(ports)
        self._connections: dict[int, Connection] = {}

    def switch_node(self) -> None:
        self._port = self.random.choice([port for port in self._ports if port != self._port])

    def retry(self, action: Callable[[], T]) -> T:
        """Repeats an action until it succeeds. A failed attempt may still take effect at any later time."""
        while True:
            try:
                return action()
            except RETRYABLE as error:
                self.errors[str(error).split()[0] if isinstance(error, TransientError) else "connection"] += 1
                self.last_error = f"{error!r} at port {self._port}"
                if connection := self._connections.pop(self._port, None):
                    connection.close()
                self.switch_node()
                time.sleep(RETRY_SECONDS)

    def send_once(self, commands: Sequence[bytes]) -> list[Any]:
        if self._port not in self._connections:
            self._connections[self._port] = InterruptibleConnection(self._port)
            self._connections[self._port].socket.settimeout(TIMEOUT_SECONDS)
        connection = self._connections[self._port]
        connection.socket.sendall(b"".join(commands))
        return [connection.read() for _ in commands]

    def pipeline(self, commands: Sequence[bytes]) -> list[Any]:
        return self.retry(lambda: self.send_once(commands))

    def call(self, *arguments: object) -> Any:
        return self.pipeline([encode(*arguments)])[0]

    def transaction(self, *commands: bytes) -> Any:
        return self.pipeline([encode("MULTI"), *commands, encode("EXEC")])[-1]

    @contextlib.contextmanager
    def etcd_stream(self, route: str, request: object) -> Iterator[http.client.HTTPResponse]:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self._port, timeout=TIMEOUT_SECONDS)) as connection:
            connection.request("POST", f"/v3/{route}", json.dumps(request).encode(), {"Content-Type": "application/json"})
            with connection.getresponse() as response:
                if response.status == http.HTTPStatus.SERVICE_UNAVAILABLE:
                    raise TransientError(f"Unavailable {response.read()!r}")
                yield response

    def etcd(self, route: str, request: object) -> Any:
        def attempt() -> Any:
            with self.etcd_stream(route, request) as response:
                return parse_etcd(response.read())

        return self.retry(attempt)


def parse_etcd(text: bytes) -> Any:
    message = json.loads(text)
    if "error" not in message:
        return message
    error = message["error"] if isinstance(message["error"], dict) else message
    if kind := TRANSIENT_GRPC_CODES.get(error["code"]):
        raise TransientError(f"{kind} {error['message']}")
    raise BenchmarkError(error["message"])
