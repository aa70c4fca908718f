"""Measures three nodes with a delay between them, or with a CPU quota. The method is in README.md.

Prints one Markdown column per round-trip time. Exits with 1 if a request failed, or if an election took place while all nodes ran.
"""
import argparse
import binascii
import collections
import contextlib
import multiprocessing
import os
import random
import re
import select
import shlex
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from multiprocessing.sharedctypes import Synchronized
from pathlib import Path

NODES = 3
PARTITIONS = 16
ALL_KEYS = [b"key:%d" % number for number in range(10_000)]
ADAPTATION_SECONDS = 4
QUOTA_PERIOD_MICROS = 100_000
VALUE = b"x" * 256
LARGE_VALUE = b"x" * 65_536

Command = Callable[[], list[bytes]]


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


@contextlib.contextmanager
def cpu_quota(path: Path, cores: float) -> Iterator[Path]:
    """Creates a cgroup of version 1 or 2, and yields the file that moves a process into it."""
    path.mkdir()
    try:
        quota = round(cores * QUOTA_PERIOD_MICROS)
        if (path / "cpu.max").exists():
            (path / "cpu.max").write_text(f"{quota} {QUOTA_PERIOD_MICROS}")
        else:
            (path / "cpu.cfs_period_us").write_text(str(QUOTA_PERIOD_MICROS))
            (path / "cpu.cfs_quota_us").write_text(str(quota))
        yield path / "cgroup.procs"
    finally:
        path.rmdir()


class Cluster:
    def __init__(self, options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self.ports = [options.port + node for node in range(NODES)]
        self.round_trip = multiprocessing.Value("d", 0.0)
        routes = {port + NODES: port for port in self.ports}
        relay = multiprocessing.get_context("fork").Process(target=lambda: Relay(routes, self.round_trip).run())
        relay.start()
        stack.callback(relay.join)
        stack.callback(relay.kill)
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=options.directory)))
        addresses = [f"127.0.0.1:{port}" for port in routes]
        self.processes: list[subprocess.Popen[bytes]] = []
        for node, address in enumerate(addresses):
            command = [*shlex.split(options.program), "server", "--id", str(node), "--port", str(self.ports[node]), "--advertise", address,
                       "--peers", ",".join(other for other in addresses if other != address), "--data", str(directory / str(node)),
                       *shlex.split(options.flags)]
            if options.cores:
                members = stack.enter_context(cpu_quota(options.cgroup / f"holdfast-bench-{os.getpid()}-{node}", options.cores))
                command = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(members), *command]
            log = stack.enter_context(((options.logs or directory) / f"node-{node}.log").open("ab"))
            process = stack.enter_context(subprocess.Popen(command, stdout=log, stderr=log))
            stack.callback(process.kill)
            self.processes.append(process)

    def metric(self, node: int, path: str, name: str) -> dict[str, float]:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.ports[node]}{path}", timeout=30) as reply:
            return {labels: float(value) for labels, value in re.findall(rf"^{name}(\S*) (\S+)$", reply.read().decode(), re.MULTILINE)}

    def terms(self, node: int) -> dict[int, float]:
        """The terms of the partitions that a node leads."""
        terms = self.metric(node, "/metrics/partitions", "holdfast_partition_term")
        return {int(labels.split('"')[1]): term for labels, term in terms.items()}

    def leaderships(self) -> int:
        return round(sum(self.metric(node, "/metrics", "holdfast_leaderships_total")[""] for node in range(NODES)))

    def wait_until_balanced(self) -> None:
        deadline = time.monotonic() + 120
        while time.monotonic() < deadline and all(process.poll() is None for process in self.processes):
            with contextlib.suppress(OSError):
                if sorted(len(self.terms(node)) for node in range(NODES)) == [5, 5, 6]:
                    return
            time.sleep(0.5)
        sys.exit("the nodes did not form a balanced cluster; --logs keeps their logs")

    def keys_led_by(self, node: int) -> list[bytes]:
        led = self.terms(node)
        return [key for key in ALL_KEYS if binascii.crc_hqx(key, 0) % 16_384 * PARTITIONS // 16_384 in led]


def encode(words: list[bytes]) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


@dataclass
class Result:
    latencies: list[float] = field(default_factory=list)
    errors: collections.Counter[bytes] = field(default_factory=collections.Counter)
    rate: float = 0

    @property
    def median_ms(self) -> str:
        return f"{statistics.median(self.latencies) * 1000:.1f}"


def load(ports: list[int], command: Command, seconds: float, clients: int = 1, depth: int = 1) -> Result:
    """Each client sends `depth` commands, waits for their replies, and repeats that until the time is over."""
    result = Result()
    waiting: dict[socket.socket, tuple[float, int, bytes]] = {}
    batches = [b"".join(encode(command()) for _ in range(depth)) for _ in range(256)]

    def send(client: socket.socket) -> None:
        waiting[client] = (time.monotonic(), depth, b"")
        client.sendall(random.choice(batches))

    start = time.monotonic()
    for number in range(clients):
        send(connect(ports[number % len(ports)]))
    while waiting:
        for client in select.select(list(waiting), [], [])[0]:
            sent, missing, rest = waiting.pop(client)
            *lines, rest = (rest + (client.recv(1 << 16) or sys.exit("a node closed its connection"))).split(b"\r\n")
            result.errors.update(line[:60] for line in lines if line[:1] == b"-")
            missing -= sum(line[:1] != b"x" for line in lines)
            if missing:
                waiting[client] = (sent, missing, rest)
                continue
            result.latencies.append(time.monotonic() - sent)
            if time.monotonic() - start < seconds:
                send(client)
            else:
                client.close()
    result.rate = (len(result.latencies) * depth - result.errors.total()) / (time.monotonic() - start)
    return result


def read_or_write() -> list[bytes]:
    return random.choice([[b"GET", random.choice(ALL_KEYS)], [b"SET", random.choice(ALL_KEYS), VALUE]])


def failover_seconds(cluster: Cluster) -> float:
    """Freezes a node, and returns the time until another node has written to one of its partitions."""
    node = max(range(NODES), key=lambda node: len(cluster.terms(node)))
    key = cluster.keys_led_by(node)[0]
    cluster.processes[node].send_signal(signal.SIGSTOP)
    start = time.monotonic()
    while load([cluster.ports[node - 1]], lambda: [b"SET", key, VALUE], 0).errors:
        if time.monotonic() - start > 60:
            sys.exit("no failover within a minute")
    return time.monotonic() - start


def measure(cluster: Cluster, seconds: float, rows: str) -> tuple[dict[str, str], bool]:
    here, there = cluster.keys_led_by(0), cluster.keys_led_by(1)
    first, everywhere = cluster.ports[:1], cluster.ports

    def write(keys: list[bytes], value: bytes = VALUE) -> Command:
        return lambda: [b"SET", random.choice(keys), value]

    def read(keys: list[bytes]) -> Command:
        return lambda: [b"GET", random.choice(keys)]

    def transaction() -> list[bytes]:
        return [b"MSET", random.choice(here), VALUE, random.choice(there), VALUE]

    def latency(result: Result) -> str:
        return result.median_ms

    def rate(result: Result) -> str:
        return f"{result.rate:,.0f}"

    workloads = [
        ("`SET` at its leader, p50 in ms", first, write(here), 1, 1, latency),
        ("`GET` at its leader, p50 in ms", first, read(here), 1, 1, latency),
        ("`SET` at another node, p50 in ms", first, write(there), 1, 1, latency),
        ("`GET` at its leader, 64 clients, p50 in ms", first, read(here), 64, 1, latency),
        ("`SET`/s, 64 clients", everywhere, write(ALL_KEYS), 64, 1, rate),
        ("`SET`/s, 64 clients, pipelines of 64", everywhere, write(ALL_KEYS), 64, 64, rate),
        ("`SET`/s of 64 KiB to one key, 64 clients", first, write([b"{%s}large" % here[0]], LARGE_VALUE), 64, 1, rate),
    ]
    column: dict[str, str] = {}
    errors: collections.Counter[bytes] = collections.Counter()
    before = cluster.leaderships()
    for name, ports, command, clients, depth, describe in workloads:
        if re.search(rows, name):
            result = load(ports, command, seconds, clients, depth)
            column[name] = describe(result)
            errors += result.errors
    elections = cluster.leaderships() - before

    # Transactions can make the leaders gather on one node, so they run after the elections are counted.
    if re.search(rows, "MSET"):
        result = load(first, transaction, seconds)
        column["`MSET` across two leaders, p50 in ms"] = latency(result)
        errors += result.errors
    timeouts = [s for node in range(NODES) for s in cluster.metric(node, "/metrics", "holdfast_election_timeout_seconds").values()]
    column["Failed requests"] = str(errors.total())
    column["Elections"] = str(elections)
    column["Election timeout afterwards, in s"] = f"{max(timeouts):.2f}" if timeouts else ""
    if re.search(rows, "Failover"):
        column["Failover, until the next write, in s"] = f"{failover_seconds(cluster):.2f}"
    for error, count in errors.most_common(3):
        print(f"{count} times {error.decode()}", file=sys.stderr)
    return column, not errors and elections == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=str(Path(__file__).parent.parent / "holdfast"), help="the command that starts Holdfast")
    parser.add_argument("--flags", default="", help="more flags for each node")
    parser.add_argument("--round-trips", type=lambda text: [float(ms) for ms in text.split(",")], default=[0, 2, 20, 100], help="in ms")
    parser.add_argument("--cores", type=float, help="the CPU quota of each node, such as 0.2")
    parser.add_argument("--cgroup", type=Path, default=Path("/sys/fs/cgroup"), help="where --cores creates its cgroups")
    parser.add_argument("--seconds", type=float, default=3, help="the duration of each row")
    parser.add_argument("--warm-up", type=float, default=10, help="in seconds")
    parser.add_argument("--rows", default="", help="only rows whose name matches this regular expression")
    parser.add_argument("--port", type=int, default=7400, help="the first of six ports")
    parser.add_argument("--directory", help="where the data goes; must be on a disk")
    parser.add_argument("--logs", type=Path, help="a directory that keeps the nodes' logs")
    options = parser.parse_args()

    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    columns = []
    passed = True
    for round_trip in options.round_trips:
        with contextlib.ExitStack() as stack:
            cluster = Cluster(options, stack)
            cluster.wait_until_balanced()
            load(cluster.ports, read_or_write, options.warm_up, clients=64, depth=4)
            cluster.round_trip.value = round_trip / 1000
            load(cluster.ports, read_or_write, ADAPTATION_SECONDS, clients=64)
            column, is_clean = measure(cluster, options.seconds, options.rows)
            print(f"{round_trip:g} ms:", " | ".join(column.values()), file=sys.stderr)
            columns.append(column)
            passed &= is_clean

    print("| Round trip |", " | ".join(f"{ms:g} ms" for ms in options.round_trips), "|")
    print("| --- |" + " ---: |" * len(columns))
    for name in columns[0]:
        print(f"| {name} |", " | ".join(column[name] for column in columns), "|")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
