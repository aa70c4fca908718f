"""An open loop: requests are due at a fixed rate, whether or not earlier ones have their replies."""

import collections
import contextlib
import gc
import multiprocessing
import random
import select
import socket
import time
from collections.abc import Callable
from typing import NamedTuple

from harness.load import DRAIN_SECONDS
from harness.protocol import BenchmarkError, Connection, encode
from harness.redis_benchmark import VALUE, key
from harness.servers import Server

CONNECTIONS = 64
RECONNECT_SECONDS = 0.01
REPLIES = {"GET": b"$%d\r\n%s\r\n" % (len(VALUE), VALUE), "SET": b"+OK\r\n"}


class Sample(NamedTuple):
    command: str
    due: float
    latency: float


class PacedLoad:
    """Sends GET and SET in turn from a process of its own. A request waits for a free connection, and is resent if that breaks."""

    def __init__(self, server: Server, keys: int, rate: int, find_port: Callable[[], int]) -> None:
        """`find_port` chooses where to reconnect."""
        self._keys, self._rate, self._find_port = keys, rate, find_port
        connections = [Connection(server.ports[i % len(server.ports)]) for i in range(CONNECTIONS)]
        self._start = time.monotonic()
        self._pipe, pipe = multiprocessing.Pipe()

        def run() -> None:
            gc.disable()  # Its pauses would count as latency.
            try:
                pipe.send(self._send_until_stopped([connection.socket for connection in connections], pipe.fileno()))
            except (BenchmarkError, OSError) as error:
                pipe.send(str(error))

        server.bed.fork(run)
        pipe.close()
        for connection in connections:
            connection.close()

    def stop(self) -> list[Sample]:
        """Waits for the replies to all requests that are due."""
        with contextlib.suppress(BrokenPipeError):
            self._pipe.send(None)
        result: list[Sample] | str = self._pipe.recv() if self._pipe.poll(DRAIN_SECONDS) else f"no reply within {DRAIN_SECONDS} s"
        if isinstance(result, str):
            raise BenchmarkError(f"the load at a fixed rate failed: {result}")
        return result

    def _reconnect(self) -> socket.socket:
        while True:
            with contextlib.suppress(ConnectionError):
                return Connection(self._find_port()).socket
            time.sleep(RECONNECT_SECONDS)

    def _send_until_stopped(self, connections: list[socket.socket], stop: int) -> list[Sample]:
        free = collections.deque(connections)
        waiting: collections.deque[tuple[str, float]] = collections.deque()
        in_flight: dict[socket.socket, tuple[str, float, bytes]] = {}
        samples, count, is_open = [], 0, True
        while is_open or waiting or in_flight:
            while (next_due := self._start + count / self._rate) <= time.monotonic() and is_open:
                waiting.append(("SET" if count % 2 else "GET", next_due))
                count += 1
            while waiting and free:
                (command, due), connection = waiting.popleft(), free.popleft()
                in_flight[connection] = command, due, b""
                with contextlib.suppress(ConnectionError):  # The read below notices it too.
                    connection.sendall(encode(command, key(random.randrange(self._keys)), *([VALUE] if command == "SET" else [])))

            # Unlike epoll, select has timeouts below a millisecond.
            sources: list[socket.socket | int] = [*in_flight, *([stop] if is_open else [])]
            for source in select.select(sources, [], [], max(0, next_due - time.monotonic()) if is_open else 1)[0]:
                if isinstance(source, int):
                    is_open = False
                    continue
                command, due, received = in_flight.pop(source)
                data = b""
                with contextlib.suppress(ConnectionError):
                    data = source.recv(4096)
                received += data
                if not data:
                    source.close()
                    free.append(self._reconnect())
                    waiting.appendleft((command, due))
                elif received == REPLIES[command]:
                    samples.append(Sample(command, due, time.monotonic() - due))
                    free.append(source)
                elif REPLIES[command].startswith(received):
                    in_flight[source] = command, due, received
                else:
                    raise BenchmarkError(f"{command} returned {received[:200]!r}")
        return samples
