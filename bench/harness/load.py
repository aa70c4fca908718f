"""Drives many clients from one thread.

A client is a generator that yields a request with the number of lines in its replies, and is sent those replies. Counting lines
instead of parsing them leaves most of the CPU time to the servers, which run on the same cores.
"""

import contextlib
import re
import select
import socket
import time
from collections.abc import Generator, Iterator, Sequence
from dataclasses import dataclass

from harness.protocol import Argument, BenchmarkError, Connection, encode, is_complete

Request = tuple[bytes, int]

# A client that yields None is resumed after the next poll.
Client = Generator[Request | None, bytes, None]

# In place of a number of lines.
ONE_REPLY = 0
ANY_DATA = -1

# How long a run may take to finish its work after its time is up.
DRAIN_SECONDS = 30

WAITAOF = encode("WAITAOF", 1, 1, 0)
SYNCED = b"*2\r\n:1\r\n:1\r\n", b"*2\r\n:1\r\n:2\r\n"

# A Redis replica reports a sync only once a second, or when the next client starts to wait. So if all clients wait, they stall for up
# to a second. This request waits for more replicas than there are, which makes the primary ask them again.
ASK_REPLICAS = encode("WAIT", 3, 1)


@dataclass(slots=True)
class _Session:
    socket: socket.socket
    client: Client
    lines: int = 0
    received: bytes = b""


def with_waitaof(client: Client) -> Client:
    """Follows each request with WAITAOF: in the same pipeline, if the number of lines in the replies is known."""
    with contextlib.suppress(StopIteration):
        request = next(client)
        while True:
            if request is None:
                replies = yield None
            else:
                if request[1] == ONE_REPLY:
                    replies = (yield request) + (yield WAITAOF, 3)
                else:
                    replies = yield request[0] + WAITAOF, request[1] + 3
                if not replies.endswith(SYNCED):
                    raise BenchmarkError(f"WAITAOF did not confirm a write: {replies[-100:]!r}")
                replies = replies[: -len(SYNCED[0])]
            request = client.send(replies)


class Run:
    """One measurement. No work starts once its time is up, but all work that has started is finished and counted."""

    def __init__(self, seconds: float, waits_for_replica: bool = False) -> None:
        self.seconds = seconds
        self._waits_for_replica = waits_for_replica
        self.is_open = True
        self.started = 0
        self.done = 0
        self._paused: list[_Session] = []

    def requester(self, requests: Iterator[Request]) -> Client:
        """A client for which each request is one unit of work."""
        while self.is_open:
            self.started += 1
            yield next(requests)
            self.done += 1

    def producer(self, requests: Iterator[Request], max_unfinished: int) -> Client:
        """A client for which each request starts a unit of work that another client finishes."""
        while self.is_open:
            if self.started - self.done >= max_unfinished:
                yield None
            else:
                self.started += 1
                yield next(requests)

    def drive(self, ports: Sequence[int], clients: Sequence[Client], setup: Sequence[Sequence[Argument]] = ()) -> float:
        """Returns the seconds from the first request to the last reply. The first clients each send a setup command beforehand."""
        connections = [Connection(ports[i % len(ports)]) for i in range(len(clients))]
        prompter = Connection(ports[0]) if self._waits_for_replica else None
        try:
            for connection, command in zip(connections, setup, strict=False):
                connection.call(*command)
            with select.epoll() as poll:
                sessions = {}
                for connection, client in zip(connections, clients, strict=True):
                    connection.socket.settimeout(None)
                    sessions[connection.socket.fileno()] = _Session(connection.socket, with_waitaof(client) if prompter else client)
                    poll.register(connection.socket, select.EPOLLIN)
                elapsed = self._loop(poll, sessions, prompter)
            for connection in connections:
                connection.drain()
            return elapsed
        finally:
            for connection in filter(None, [*connections, prompter]):
                connection.close()

    def _loop(self, poll: select.epoll, sessions: dict[int, _Session], prompter: Connection | None) -> float:
        start = now = time.perf_counter()
        for session in sessions.values():
            self._resume(session, None)
        while self.is_open or self.done < self.started:
            events = poll.poll(0.001 if prompter else 0.05)
            if prompter and not events:
                prompter.socket.sendall(ASK_REPLICAS)
            for descriptor, _ in events:
                session = sessions[descriptor]
                data = session.socket.recv(65536)
                if not data:
                    raise BenchmarkError("the connection was closed")
                data, lines = session.received + data, session.lines
                if data[0] == 45 or b"\n-" in data:  # A line that starts with a minus.
                    raise BenchmarkError(re.findall(rb"(?:^|\n)-([^\r]*)", data)[0].decode(errors="replace"))
                if data.count(b"\n") >= lines if lines else is_complete(data):
                    session.received = b""
                    self._resume(session, data)
                else:
                    session.received = data
            paused, self._paused = self._paused, []
            for session in paused:
                self._resume(session, None)
            now = time.perf_counter()
            self.is_open = now - start < self.seconds
            if now - start > self.seconds + DRAIN_SECONDS:
                raise BenchmarkError(f"{self.started - self.done} of {self.started} were not done after {DRAIN_SECONDS} s")
        return now - start

    def _resume(self, session: _Session, replies: bytes | None) -> None:
        try:
            request = next(session.client) if replies is None else session.client.send(replies)
        except StopIteration:
            return
        if request is None:
            self._paused.append(session)
        else:
            session.lines = request[1]
            if request[0]:
                session.socket.sendall(request[0])
