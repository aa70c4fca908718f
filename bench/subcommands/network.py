"""Measures three nodes with a delay between them, or with a CPU quota."""

import argparse
import contextlib
import multiprocessing
import os
import random
import signal
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from harness import redis_benchmark, tables
from harness.load import Client, Request, Run
from harness.options import Build, add_cluster, only_build, seconds
from harness.protocol import Connection, encode, expect
from harness.redis_benchmark import VALUE
from harness.relay import Relay
from harness.servers import Holdfast, Testbed, partition_of, several_partitions

NODES = 3
KEYS = [redis_benchmark.key(number) for number in range(10_000)]
LARGE_VALUE = b"x" * 65_536
QUOTA_PERIOD_MICROS = 100_000


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--round-trips", type=float, nargs="+", default=[0, 2, 20, 100], metavar="MS", help="a column for each (default: 0 2 20 100)")
    add("--cores", type=float, help="the CPU quota of each node, such as 0.2")
    add("--cgroup", type=Path, default=Path("/sys/fs/cgroup"), help="where --cores creates its cgroups (default: %(default)s)")
    add("--seconds", type=seconds, default=1.5, help="the length of each row (default: %(default)s)")
    add("--warm", type=seconds, default=4, help="seconds of load before the delay begins, and again after that (default: %(default)s)")
    add_cluster(parser, nodes=None)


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


class RelayedCluster(Holdfast):
    """Nodes that reach each other only through a relay."""

    def __init__(self, bed: Testbed, build: Build, options: argparse.Namespace) -> None:
        super().__init__(bed, build, NODES, *several_partitions(build))
        self.round_trip = multiprocessing.Value("d", 0.0)
        routes = dict(zip(bed.take_ports(NODES), self.ports, strict=True))
        self.addresses = [f"127.0.0.1:{port}" for port in routes]
        bed.fork(lambda: Relay(routes, self.round_trip).run())
        groups = [options.cgroup / f"holdfast-bench-{os.getpid()}-{node}" for node in range(NODES) if options.cores]
        self._members = [bed.enter_context(cpu_quota(group, options.cores)) for group in groups]

    def command(self, node: int) -> Sequence[object]:
        join_group = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', self._members[node]] if self._members else []
        return [*join_group, *super().command(node), "--advertise", self.addresses[node]]

    def keep_leaders_spread(self) -> None:
        """The measurements choose keys by their leaders, and count every change of a leader as an election."""
        self.retry(lambda: self.run_client("cluster", "update", "--leaders", "spread"))

    def keys_led_by(self, node: int) -> list[bytes]:
        led, partitions = self.led_by(node), self.partitions()
        return [key for key in KEYS if partition_of(key, partitions) in led]


def write(keys: list[bytes], value: bytes = VALUE, depth: int = 1) -> Callable[[], Request]:
    return lambda: (b"".join(encode("SET", random.choice(keys), value) for _ in range(depth)), depth)


def read(keys: list[bytes]) -> Callable[[], Request]:
    return lambda: (encode("GET", random.choice(keys)), 2)


def send(ports: list[int], make: Callable[[], Request], clients: int, duration: float) -> tuple[float, float]:
    """Returns the requests per second, and their median latency in ms."""
    requests, latencies, load = [make() for _ in range(256)], [], Run(duration)

    def client() -> Client:
        while load.is_open:
            load.started += 1
            began = time.perf_counter()
            yield random.choice(requests)
            latencies.append(time.perf_counter() - began)
            load.done += 1

    elapsed = load.drive(ports, [client() for _ in range(clients)])
    return load.done / elapsed, 1000 * statistics.median(latencies)


def failover_seconds(cluster: RelayedCluster) -> float:
    """Freezes a node, and returns the time until another node has written to one of its partitions."""
    node = max(range(NODES), key=lambda node: len(cluster.led_by(node)))
    key, other = cluster.keys_led_by(node)[0], Connection(cluster.ports[node - 1])
    cluster.processes[node].send_signal(signal.SIGSTOP)
    began = time.monotonic()
    cluster.retry(lambda: other.call("SET", key, VALUE))
    return time.monotonic() - began


def measure(cluster: RelayedCluster, duration: float) -> dict[str, float]:
    here, there = cluster.keys_led_by(0), cluster.keys_led_by(1)

    def latency(make: Callable[[], Request], clients: int = 1) -> float:
        return send(cluster.ports[:1], make, clients, duration)[1]

    def rate(make: Callable[[], Request], nodes: int = NODES) -> float:
        return send(cluster.ports[:nodes], make, 64, duration)[0]

    def transaction() -> Request:
        return encode("MSET", random.choice(here), VALUE, random.choice(there), VALUE), 1

    leaderships = sum(cluster.metric("holdfast_leaderships_total"))
    return {
        "`SET` at its leader, p50 in ms": latency(write(here)),
        "`GET` at its leader, p50 in ms": latency(read(here)),
        "`SET` at another node, p50 in ms": latency(write(there)),
        "`GET` at its leader, 64 clients, p50 in ms": latency(read(here), clients=64),
        "`SET`/s, 64 clients": rate(write(KEYS)),
        "`SET`/s, 64 clients, pipelines of 64": 64 * rate(write(KEYS, depth=64)),
        "`SET`/s of 64 KiB to one key, 64 clients": rate(write([b"{%s}large" % here[0]], LARGE_VALUE), nodes=1),
        "Elections": round(sum(cluster.metric("holdfast_leaderships_total")) - leaderships),
        "`MSET` across two leaders, p50 in ms": latency(transaction),
        "Election timeout after this load, in s": max(cluster.metric("holdfast_election_timeout_seconds")),
        "Failover after this load, until the next write, in s": failover_seconds(cluster),
    }


def run(options: argparse.Namespace) -> None:
    build = only_build(options)
    columns = []
    for round_trip in options.round_trips:
        with Testbed(options) as bed:
            cluster = bed.start(RelayedCluster(bed, build, options))
            cluster.wait_until_balanced()
            cluster.keep_leaders_spread()
            redis_benchmark.fill(cluster, len(KEYS))
            for delay in 0, round_trip:
                cluster.round_trip.value = delay / 1000
                send(cluster.ports, lambda: random.choice([read(KEYS), write(KEYS)])(), 64, options.warm)
            columns.append(measure(cluster, options.seconds))
    tables.header("Round trip", *[f"{round_trip:g} ms" for round_trip in options.round_trips])
    for name in columns[0]:
        tables.row(name, *[column[name] for column in columns])
    expect("the number of elections while all nodes ran", sum(column["Elections"] for column in columns), 0)
