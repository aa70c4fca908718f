"""Measures the latency at a fixed rate: in steady state, and during snapshots, a backup and a failover."""

import argparse
import contextlib
import itertools
import json
import time
from collections.abc import Callable

from harness import redis_benchmark, tables
from harness.machine import hardware
from harness.options import Build, add_cluster, add_peer, only_build, positive, require, seconds
from harness.paced import CONNECTIONS, PacedLoad, Sample
from harness.protocol import BenchmarkError, Connection, encode, expect
from harness.servers import START_SECONDS, Holdfast, ReplicatedRedis, Testbed, kill, redis_info

NODES = 3

# Holdfast's default election timeout. Sentinel's own default is 30 seconds.
DOWN_AFTER_MILLIS = 300

# A shorter event is measured for this long, so that it has requests.
MIN_SECONDS = 0.1


class HoldfastEvents(Holdfast):
    def __init__(self, bed: Testbed, build: Build) -> None:
        super().__init__(bed, build, NODES, "--backups", str(bed.folder / "backups"))
        self.find_port: Callable[[], int] = itertools.cycle(self.ports).__next__

    def start(self) -> None:
        super().start()
        self.wait_until_balanced()
        self.run_client("backup", "schedule", "--pause")

    def start_snapshots(self, keys: int) -> None:
        """No command starts a snapshot, so this overwrites keys until the log is long enough on every node."""
        before, deadline = self.snapshots(), time.monotonic() + START_SECONDS
        writes = (encode("SET", redis_benchmark.key(number % keys), redis_benchmark.VALUE) for number in itertools.count())
        while any(now == then for now, then in zip(self.snapshots(), before, strict=True)):
            if time.monotonic() > deadline:
                raise BenchmarkError(f"a node started no snapshot within {START_SECONDS} s")
            self.connection.pipeline(itertools.islice(writes, 500))

    def back_up(self, keys: int) -> None:
        backup = json.loads(self.run_client("backup", "now", "--json"))
        expect("the backup's number of keys, and whether it was verified", (backup["pairs"], backup["checked"]), (keys, True))

    def prepare_failover(self) -> int:
        """The writes may have gathered the leaders, so that this node leads all partitions."""
        return max(range(NODES), key=lambda node: len(self.led_by(node)))

    def check_failover(self, failed: int) -> None:
        survivors = [node for node in range(NODES) if node != failed]
        led = {partition for node in survivors for partition in self.led_by(node)}
        expect("the number of partitions with a leader", len(led), self.partitions(survivors[0]))


class RedisEvents(ReplicatedRedis):
    def __init__(self, bed: Testbed, program: str) -> None:
        super().__init__(bed, program)
        self._sentinels = bed.take_ports(3)

    def find_port(self) -> int:
        with contextlib.closing(Connection(self._sentinels[0])) as sentinel:
            return int(sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "bench")[1])

    def start_snapshots(self, keys: int) -> None:
        for port in self.ports + self.replica_ports:
            with contextlib.closing(Connection(port)) as connection:
                connection.call("BGREWRITEAOF")

    def back_up(self, keys: int) -> None:
        self.connection.call("BGSAVE")
        while (info := self.connection.info("persistence"))["rdb_bgsave_in_progress"] == "1":
            time.sleep(0.02)
        expect("the status of BGSAVE", info["rdb_last_bgsave_status"], "ok")
        expect("whether BGSAVE wrote a file", (self.folder / str(self.ports[0]) / "dump.rdb").exists(), True)

    def prepare_failover(self) -> int:
        """The sentinels start only now, because they could mistake a busy primary for a failed one."""
        self.wait_until_replicated()
        for port in self._sentinels:
            file = self.folder / f"sentinel-{port}.conf"
            file.write_text(
                f"sentinel monitor bench 127.0.0.1 {self.ports[0]} 2\n"
                f"sentinel down-after-milliseconds bench {DOWN_AFTER_MILLIS}\nsentinel failover-timeout bench 2000\n")
            self.spawn([self.program, file, "--sentinel", "--port", port, "--bind", "127.0.0.1", "--dir", self.folder])

        def check() -> None:
            for port in self._sentinels:
                expect("a sentinel's view", redis_info(port)["master0"].partition(":")[2], f"{self.ports[0]},slaves=2,sentinels=3")

        self.retry(check)
        return 0

    def check_failover(self, failed: int) -> None:
        expect("the new primary's role", redis_info(self.find_port())["role"], "master")


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--rate", type=positive, default=2000, help="requests per second (default: %(default)s)")
    add("--keys", type=positive, default=1_000_000, help="the number of keys (default: %(default)s)")
    add("--seconds", type=seconds, default=5, help="the length of the steady state, and of the failover's row (default: %(default)s)")
    add_peer(parser)
    add_cluster(parser, nodes=None)


def measure(server: HoldfastEvents | RedisEvents, options: argparse.Namespace) -> dict[str, list[Sample]]:
    """Returns the requests that were due during each event."""
    server.start()
    redis_benchmark.fill(server, options.keys)
    server.wait_for_snapshots()

    # The load starts after the writes that cause the snapshots, so that those leave it no backlog.
    before = server.snapshots()
    server.start_snapshots(options.keys)
    load = PacedLoad(server, options.keys, options.rate, server.find_port)
    snapshots = time.monotonic(), server.wait_for_snapshots()
    after = server.snapshots()
    expect("the number of nodes with a new snapshot", sum(now != then for now, then in zip(after, before, strict=True)), NODES)

    began = time.monotonic()
    time.sleep(options.seconds)
    spans = {"Steady state": (began, time.monotonic()), "Snapshots": snapshots}
    expect("whether a snapshot was written in the steady state", server.snapshots() != after, False)

    began = time.monotonic()
    server.back_up(options.keys)
    spans["Backup"] = began, time.monotonic()

    failed = server.prepare_failover()
    began = time.monotonic()
    kill(server.processes.pop(failed))
    time.sleep(options.seconds)
    server.retry(lambda: server.check_failover(failed))
    spans["Failover"] = began, time.monotonic()

    time.sleep(MIN_SECONDS)
    samples = load.stop()
    return {event: [each for each in samples if start <= each.due < max(end, start + MIN_SECONDS)] for event, (start, end) in spans.items()}


def figures(samples: list[Sample], rate: int) -> list[float]:
    millis = [[1000 * sample.latency for sample in samples if sample.command == command] for command in ("GET", "SET")]
    if not all(millis):
        raise BenchmarkError("an event had too few requests; raise --rate")
    return [len(samples) / rate, *[tables.percentile(each, percent) for each in millis for percent in (50, 99)], max(map(max, millis))]


def run(options: argparse.Namespace) -> None:
    require(options.peer)
    build = only_build(options)
    with Testbed(options) as bed:
        ours = measure(HoldfastEvents(bed, build), options)
    with Testbed(options) as bed:
        redis = RedisEvents(bed, options.peer)
        theirs = measure(redis, options)
    tables.paragraph(
        f"{build.name} / {redis.name}, on {hardware(options.directory)}. {options.rate:,} requests per second over {CONNECTIONS} "
        f"connections, on {options.keys:,} keys. Latencies are in ms, from one run.")
    print()
    tables.header("During", "Seconds", "`GET` p50", "`GET` p99", "`SET` p50", "`SET` p99", "Maximum")
    for event in ours:
        pairs = zip(figures(ours[event], options.rate), figures(theirs[event], options.rate), strict=True)
        tables.row(event, *[" / ".join(map(tables.number, pair)) for pair in pairs])
