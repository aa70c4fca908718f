"""Two clusters with a slow network between them, and clients that follow the writes from one to the other."""

import contextlib
import http.client
import json
import multiprocessing
import random
import signal
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from typing import Any

from harness.options import Build
from harness.protocol import TIMEOUT_SECONDS, BenchmarkError, Connection, encode, expect
from harness.redis_benchmark import VALUE, key
from harness.relay import Relay
from harness.servers import Holdfast, Testbed

BATCHES_PER_SECOND = 100
POLL_SECONDS = 0.01
COUNTER = "batches"


def has_data_until(status: Any, moment: datetime) -> bool:
    """Whether a standby with this status has all writes up to a moment."""
    return status["state"] == "following" and bool(status.get("data_until")) and datetime.fromisoformat(status["data_until"]) >= moment


class Site(Holdfast):
    """A cluster that the other site reaches through a relay."""

    def __init__(self, bed: Testbed, build: Build, nodes: int, partitions: int, round_trip: float) -> None:
        super().__init__(bed, build, nodes, "--partitions", str(partitions))
        routes = dict(zip(bed.take_ports(nodes), self.ports, strict=True))
        self.relayed = [f"127.0.0.1:{port}" for port in routes]
        bed.fork(lambda: Relay(routes, multiprocessing.Value("d", round_trip)).run())

    def call(self, method: str, path: str = "", body: object = None) -> Any:
        """Calls the standby API, so that no measurement includes the start of a client process."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.ports[0], timeout=TIMEOUT_SECONDS)) as connection:
            content = None if body is None else json.dumps(body)
            connection.request(method, f"/v1/standby{path}", content, {"Content-Type": "application/json"})
            response = connection.getresponse()
            text = response.read().decode()
            if response.status != 200:
                raise BenchmarkError(f"{method} /v1/standby{path} returned status {response.status}: {text}")
            return json.loads(text)

    def catch_up(self) -> None:
        """Waits until this standby has all writes that its primary has acknowledged so far."""
        now = datetime.now(UTC)

        def check() -> None:
            if not has_data_until(status := self.call("GET")["standby"], now):
                raise BenchmarkError(f"the standby is behind: {status}")

        self.retry(check)

    def send_signal(self, number: signal.Signals) -> None:
        for process in self.processes:
            process.send_signal(number)


class Writer:
    """Sends pipelines of SET at a fixed rate. Each ends with an INCR of the counter. When a site refuses them, it tries the other."""

    def __init__(self, sites: list[Site], keys: int, rate: int) -> None:
        self._connections = [Connection(site.ports[0]) for site in sites]
        self._keys, self._batch_size = keys, max(1, rate // BATCHES_PER_SECOND)
        self._count = int(self._connections[0].call("GET", COUNTER) or 0)
        self.writes = 0

        # The time of each reply to the INCR, by its value.
        self.acknowledged: dict[int, float] = {}

        # For each move to the other site, the seconds between the last acknowledgement at one and the first at the other.
        self.pauses: list[float] = []

    def run(self, stop: threading.Event) -> None:
        site = last_site = 0
        due = last_time = time.monotonic()
        while not stop.wait(max(0, due - time.monotonic())):
            if self._send(self._connections[site]):
                now = time.monotonic()
                self.pauses += [now - last_time] if site != last_site else []
                last_site, last_time, due = site, now, due + 1 / BATCHES_PER_SECOND
            else:
                site, due = (site + 1) % len(self._connections), time.monotonic() + POLL_SECONDS

    def _send(self, connection: Connection) -> bool:
        """Whether the INCR was acknowledged."""
        sets = [encode("SET", key(random.randrange(self._keys)), VALUE) for _ in range(self._batch_size - 1)]
        connection.socket.sendall(b"".join([*sets, encode("INCR", COUNTER)]))
        replies = [read_unless(connection, "READONLY") for _ in range(self._batch_size)]
        self.writes += len(replies) - replies.count(None)
        if replies[-1] is None:
            return False
        self._count += 1
        expect("the count of acknowledged pipelines", replies[-1], self._count)
        self.acknowledged[self._count] = time.monotonic()
        return True


class Reader:
    """Polls the writer's counter at a standby."""

    def __init__(self, standby: Site) -> None:
        self._connection = Connection(standby.ports[0])
        self.count = int(self._connection.call("GET", COUNTER) or 0)

        # When each value of the counter, or a later one, was first read.
        self.seen: dict[int, float] = {}

    def run(self, stop: threading.Event) -> None:
        while not stop.wait(POLL_SECONDS):
            self._connection.socket.sendall(encode("GET", COUNTER))
            count = int(read_unless(self._connection, "LOADING") or self.count)
            if count < self.count:
                raise BenchmarkError(f"the standby's counter went back from {self.count} to {count}")
            self.seen |= dict.fromkeys(range(self.count + 1, count + 1), time.monotonic())
            self.count = count


def read_unless(connection: Connection, refusal: str) -> Any:
    """The next reply, or None if it is this error."""
    try:
        return connection.read()
    except BenchmarkError as error:
        if str(error).startswith(refusal):
            return None
        raise


@contextlib.contextmanager
def running(client: Writer | Reader) -> Iterator[None]:
    """Runs a client on a thread of its own, and raises its error at the end."""
    stop = threading.Event()
    with ThreadPoolExecutor(1) as thread:
        result = thread.submit(client.run, stop)
        try:
            yield
        finally:
            stop.set()
            result.result()
