"""Runs the applications at a fixed rate, each client on its own thread."""

import functools
import threading
import time
from collections import Counter
from collections.abc import Sequence

from harness.protocol import expect

from mixed.cache import Cache
from mixed.catalog import Catalog, create_index
from mixed.clients import Client
from mixed.jobs import JobQueue
from mixed.supervisor import Supervisor
from mixed.watches import Watches


class Applications:
    def __init__(self, supervisor: Supervisor, ports: Sequence[int], seed: int) -> None:
        self._supervisor = supervisor
        self._queue, self.cache, self._watches, self._catalog = JobQueue(), Cache(), Watches(), Catalog()

        # A step sends one batch, and returns how much work it has done.
        self._steps = {
            "jobs added": self._queue.produce,
            "jobs completed": self._queue.work,
            "cache requests": self.cache.use,
            "etcd puts": self._watches.write,
            "etcd events": self._watches.watch,
            "documents": self._catalog.update,
        }
        self.counts = dict.fromkeys(self._steps, 0)
        self.clients = {name: Client(ports, f"{seed} {name}") for name in [*self._steps, "checks"]}
        self._threads: list[threading.Thread] = []
        self._stopping = threading.Event()

    def start(self, rate: int) -> None:
        self._supervisor.finish("the index", lambda: create_index(self.clients["checks"]))
        for name in self._steps:
            # The worker waits in its blocking move instead.
            interval = 0 if name == "jobs completed" else 1 / rate
            self._threads.append(self._supervisor.start(name, functools.partial(self._repeat, name, interval)))

    def wait_for_progress(self) -> None:
        before = dict(self.counts)
        for name in before:
            self._supervisor.wait_for(f"more {name}", functools.partial(lambda each: self.counts[each] > before[each], name))

    def stop(self) -> None:
        self._stopping.set()
        self._supervisor.wait_for("the last batches", lambda: not any(thread.is_alive() for thread in self._threads))
        self._supervisor.finish("the last jobs", lambda: self._queue.drain(self.clients["checks"]))
        self._supervisor.finish("the last etcd events", lambda: self._watches.watch(self.clients["checks"]))

    def errors(self) -> Counter[str]:
        return sum((client.errors for client in self.clients.values()), Counter())

    def verify(self) -> None:
        self._verify_through(self.clients["checks"])

    def verify_copy(self, ports: Sequence[int]) -> None:
        copied = self._verify_through(Client(ports, "copy"))
        # Keys still expire, so the original is read last. What it has then must have been in the copy.
        original = self.cache.verify(self.clients["checks"])
        expect("the list of cache keys and versions that the copy lacks", sorted(original.items() - copied.items())[:10], [])

    def _verify_through(self, client: Client) -> dict[int, int]:
        self._queue.verify(client)
        self._watches.verify(client)
        self._catalog.verify(client)
        return self.cache.verify(client)

    def _repeat(self, name: str, interval: float) -> None:
        while not self._stopping.is_set():
            due = time.monotonic() + interval
            self.clients[name].switch_node()
            self.counts[name] += self._steps[name](self.clients[name])
            self._stopping.wait(max(0, due - time.monotonic()))
