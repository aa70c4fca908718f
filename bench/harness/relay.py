"""A TCP relay that imitates a slow network between nodes."""

import collections
import contextlib
import select
import socket
import time
from multiprocessing.sharedctypes import Synchronized


def connect(port: int) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


class Relay:
    """Forwards each listening port to a node, and delays the bytes in both directions by half of the round-trip time."""

    def __init__(self, routes: dict[int, int], round_trip: "Synchronized[float]") -> None:
        self.round_trip = round_trip
        self.listeners = {socket.create_server(("127.0.0.1", port)): target for port, target in routes.items()}
        self.other_end: dict[socket.socket, socket.socket] = {}
        self.delayed: collections.deque[tuple[float, socket.socket, bytes]] = collections.deque()
        self.unsent: dict[socket.socket, bytearray] = {}

    def run(self) -> None:
        while True:
            timeout = max(0.0, self.delayed[0][0] - time.monotonic()) if self.delayed else None
            for ready in select.select([*self.listeners, *self.other_end], list(self.unsent), [], timeout)[0]:
                if ready in self.listeners:
                    self.accept(ready)
                else:
                    self.receive(ready)
            self.deliver()

    def accept(self, listener: socket.socket) -> None:
        near = listener.accept()[0]
        near.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            far = connect(self.listeners[listener])
        except OSError:
            near.close()
            return
        near.setblocking(False)
        far.setblocking(False)
        self.other_end |= {near: far, far: near}

    def receive(self, source: socket.socket) -> None:
        try:
            data = source.recv(1 << 18)
        except OSError:
            data = b""
        target = self.other_end[source] if data else self.other_end.pop(source)
        self.delayed.append((time.monotonic() + self.round_trip.value / 2, target, data))

    def deliver(self) -> None:
        while self.delayed and self.delayed[0][0] <= time.monotonic():
            _, target, data = self.delayed.popleft()
            if data:
                self.unsent.setdefault(target, bytearray()).extend(data)
            else:
                with contextlib.suppress(OSError):
                    target.shutdown(socket.SHUT_RDWR)
        for target, pending in list(self.unsent.items()):
            try:
                del pending[:target.send(pending)]
            except BlockingIOError:
                continue
            except OSError:
                pending.clear()
            if not pending:
                del self.unsent[target]
