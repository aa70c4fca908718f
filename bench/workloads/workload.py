"""What all workloads share."""

import itertools
import random
from collections.abc import Callable, Iterator
from typing import TypeVar

from harness.load import Request, Run
from harness.protocol import encode
from harness.servers import Server

KEYS = 100_000
VALUE = b"v" * 100

T = TypeVar("T")


def pool(count: int, make: Callable[[], T]) -> Iterator[T]:
    """Cycles through requests that were made in advance, so that making them takes no time during a run."""
    return itertools.cycle([make() for _ in range(count)])


def random_key(prefix: bytes = b"key", count: int = KEYS) -> bytes:
    return b"%s:%d" % (prefix, random.randrange(count))


class Workload:
    """Clients that repeat one kind of request. Each server gets its own instance, and a subclass's docstring describes its row."""

    name: str
    clients = 50
    needs_keys = False

    # Whether each request writes, and can be followed by WAITAOF.
    takes_waitaof = True

    def __init__(self, server: Server) -> None:
        self.server = server
        self.call = server.connection.call
        self.total = 0
        if self.needs_keys and not self.call("EXISTS", f"key:{KEYS - 1}"):
            server.connection.pipeline(encode("SET", b"key:%d" % i, VALUE) for i in range(KEYS))
        random.seed(1)
        self.requests = self.prepare()

    def prepare(self) -> Iterator[Request]:
        """Stores the initial data, and returns the endless requests."""
        raise NotImplementedError

    def drive(self, run: Run) -> float:
        return run.drive(self.server.ports, [run.requester(self.requests) for _ in range(self.clients)])

    def run(self, seconds: float) -> tuple[int, float]:
        """Returns the units of work done and the seconds that they took."""
        run = Run(seconds, self.server.waits_for_replica)
        elapsed = self.drive(run)
        self.total += run.done
        return run.done, elapsed

    def finish(self) -> None:
        """Checks the data, and removes what is large."""
