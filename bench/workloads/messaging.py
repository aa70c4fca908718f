"""Workloads in which some clients produce jobs or messages, and others consume them."""

import itertools
import re
from collections.abc import Iterator

from harness.load import ANY_DATA, ONE_REPLY, Client, Request, Run
from harness.protocol import encode, expect, multi

from workloads.workload import VALUE, Workload

JOB = b"j" * 200


class Sidekiq(Workload):
    """Sidekiq's commands for jobs of 200 bytes: 25 clients push with MULTI, SADD and LPUSH, and 25 wait in BRPOP."""

    name = "sidekiq"
    lists = [b"queue:default"]
    backlog = 0

    def prepare(self) -> Iterator[Request]:
        return itertools.repeat((multi(encode("SADD", "queues", "default"), encode("LPUSH", self.lists[0], JOB)), 6))

    def drive(self, run: Run) -> float:
        pop = encode("BRPOP", *self.lists, 0), 5
        pops = 0

        def consumer() -> Client:
            nonlocal pops
            while True:
                if self.backlog and pops >= run.started:
                    yield None
                else:
                    pops += 1
                    yield pop
                    run.done += 1

        return run.drive(self.server.ports, [consumer() for _ in range(25)] + [run.producer(self.requests, 100) for _ in range(25)])

    def finish(self) -> None:
        expect("the length of the queue", self.call("LLEN", self.lists[0]), self.backlog)


class Celery(Sidekiq):
    """Celery's commands, with a backlog of 1,000 jobs: 25 clients push with LPUSH, and 25 pop with BRPOP on four lists."""

    name = "celery"
    lists = [b"celery", b"celery\x06\x163", b"celery\x06\x166", b"celery\x06\x169"]
    backlog = 1000

    def prepare(self) -> Iterator[Request]:
        self.call("LPUSH", self.lists[0], *[JOB] * self.backlog)
        return itertools.repeat((encode("LPUSH", self.lists[0], JOB), 1))


class Streams(Workload):
    """40 clients add entries to a stream. Ten consumers in one group read up to ten entries at a time, and acknowledge them."""

    name = "streams"

    def prepare(self) -> Iterator[Request]:
        self.call("XGROUP", "CREATE", "events", "workers", "$", "MKSTREAM")
        return itertools.repeat((encode("XADD", "events", "MAXLEN", "~", 10_000, "*", "body", VALUE), 2))

    def drive(self, run: Run) -> float:
        find_ids = re.compile(rb"\n(\d+-\d+)\r").findall

        def consumer(name: int) -> Client:
            read = encode("XREADGROUP", "GROUP", "workers", name, "COUNT", 10, "BLOCK", 0, "STREAMS", "events", ">"), ONE_REPLY
            while True:
                ids = find_ids((yield read))
                acknowledged = yield encode("XACK", "events", "workers", *ids), 1
                run.done += int(acknowledged[1:])

        return run.drive(self.server.ports, [consumer(i) for i in range(10)] + [run.producer(self.requests, 500) for _ in range(40)])

    def finish(self) -> None:
        expect("the number of pending entries", self.call("XPENDING", "events", "workers")[0], 0)


class PubSub(Workload):
    """Six publishers send messages of 100 bytes. Each message goes to 30 subscribers."""

    name = "pubsub"
    subscribers = 30
    takes_waitaof = False

    def prepare(self) -> Iterator[Request]:
        return itertools.repeat((encode("PUBLISH", "news", VALUE), 1))

    def drive(self, run: Run) -> float:
        message_bytes = len(encode("message", "news", VALUE))
        received = 0

        def subscriber() -> Client:
            nonlocal received
            while True:
                data = yield b"", ANY_DATA
                received += len(data)
                run.done = received // (message_bytes * self.subscribers)

        clients = [subscriber() for _ in range(self.subscribers)] + [run.producer(self.requests, 1000) for _ in range(6)]
        return run.drive(self.server.ports, clients, [("SUBSCRIBE", "news")] * self.subscribers)
