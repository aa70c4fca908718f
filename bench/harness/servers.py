"""The launcher: starts, observes and stops all the servers that are measured."""

import argparse
import binascii
import contextlib
import ctypes
import http.client
import itertools
import json
import multiprocessing
import os
import re
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypeVar

from harness.machine import file_system
from harness.options import Build, builds, peers
from harness.protocol import BenchmarkError, Connection, expect

START_SECONDS = 180
SLOTS = 16384
PR_SET_PDEATHSIG = 1
SYNC_ALWAYS = ("--appendonly", "yes", "--appendfsync", "always")

# A node updates its count of syncs once a second.
METRICS_AGE_SECONDS = 1.2

# A node decides once a second whether to write snapshots.
SNAPSHOT_GAP_SECONDS = 1.5

S = TypeVar("S", bound="Server")


def http_get(port: int, path: str) -> str:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=20)) as connection:
        connection.request("GET", path)
        response = connection.getresponse()
        if response.status != 200:
            raise BenchmarkError(f"GET {path} returned status {response.status}")
        return response.read().decode()


def partition_of(tag: bytes, partitions: int) -> int:
    return binascii.crc_hqx(tag, 0) % SLOTS * partitions // SLOTS


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
            return True
        except OSError:
            return False


class Testbed(contextlib.ExitStack):
    """Owns the ports, files and processes of a measurement. Leaving it kills the processes and deletes the files."""

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__()
        self._options = options
        self._ports = filter(is_free, range(options.port, min(options.port + 100, 65536)))
        options.directory.mkdir(parents=True, exist_ok=True)
        if file_system(options.directory) in ("tmpfs", "ramfs"):
            raise BenchmarkError(f"{options.directory} is in memory, where syncs cost nothing; choose a disk with --directory")
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="bench-", dir=options.directory))).resolve()

    def take_ports(self, count: int) -> list[int]:
        ports = list(itertools.islice(self._ports, count))
        if len(ports) < count:
            raise BenchmarkError(f"too few of the 100 ports from {self._options.port} on are free; choose others with --port")
        return ports

    def spawn(self, command: Sequence[object], output: Any = subprocess.DEVNULL) -> "subprocess.Popen[bytes]":
        """Starts a process in its own session. A kernel with autogroups then schedules it like a separate service."""
        words = ["setpriv", "--pdeathsig", "KILL", *map(str, command)]
        process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        self.callback(kill, process)
        return process

    def fork(self, function: Callable[[], object]) -> None:
        """Runs a function in a process of its own, where this process's threads don't delay it."""

        def run() -> None:
            ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            function()

        process = multiprocessing.get_context("fork").Process(target=run)
        process.start()
        self.callback(process.join)
        self.callback(process.kill)

    def start(self, server: S) -> S:
        server.start()
        return server

    def start_compared(self) -> "list[Server]":
        """Starts a cluster of each build in the options, and then each peer."""
        programs = peers(self._options)
        clusters = [self.start(Holdfast(self, build, self._options.nodes)) for build in builds(self._options)]
        for cluster in clusters:
            cluster.wait_until_balanced()
        return [*clusters, *[self.start(Redis(self, program)) for program in programs]]


def kill(process: "subprocess.Popen[bytes]") -> None:
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Server:
    """The processes of one store, each with a port for clients. It keeps its data when it is stopped and started again."""

    name: str
    connection: Connection

    # Whether clients follow each write with WAITAOF.
    waits_for_replica = False

    def __init__(self, bed: Testbed, processes: int) -> None:
        self.bed = bed
        self.ports = bed.take_ports(processes)
        self.folder = bed.folder / str(self.ports[0])
        self.folder.mkdir()
        self.processes: list[subprocess.Popen[bytes]] = []

    @property
    def endpoints(self) -> str:
        return ",".join(f"127.0.0.1:{port}" for port in self.ports)

    def command(self, node: int) -> Sequence[object]:
        raise NotImplementedError

    def connect(self) -> None:
        """Raises an error unless all processes are ready."""
        raise NotImplementedError

    def start(self) -> None:
        self.processes = []
        for node in range(len(self.ports)):
            self.spawn(self.command(node))
        self.retry(self.connect)

    def spawn(self, command: Sequence[object]) -> None:
        with (self.folder / "output").open("ab") as output:
            self.processes.append(self.bed.spawn(command, output))

    def wait_until_replicated(self) -> None:
        """Waits until asynchronous replicas have all writes."""

    def is_writing_snapshot(self) -> bool:
        raise NotImplementedError

    def wait_for_snapshots(self) -> float:
        """Waits until no node has written a snapshot for a while, and returns the time at which the last one ended."""
        began = ended = time.monotonic()
        while time.monotonic() < ended + SNAPSHOT_GAP_SECONDS:
            if self.is_writing_snapshot():
                ended = time.monotonic()
            if ended > began + START_SECONDS:
                raise BenchmarkError(f"{self.name} is still writing snapshots after {START_SECONDS} s")
            time.sleep(0.02)
        return ended

    def retry(self, action: Callable[[], object]) -> None:
        """Repeats an action until it succeeds, a process exits or the time is up."""
        deadline = time.monotonic() + START_SECONDS
        while True:
            try:
                action()
                return
            except (OSError, http.client.HTTPException, BenchmarkError) as error:
                if time.monotonic() > deadline or any(process.poll() is not None for process in self.processes):
                    output = (self.folder / "output").read_text(errors="replace")[-2000:]
                    raise BenchmarkError(f"{self.name} did not become ready: {error}\n{output}") from error
                time.sleep(0.05)

    def kill(self) -> None:
        for process in self.processes:
            kill(process)

    def shut_down(self) -> None:
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait(START_SECONDS)

    def ports_with_leader_last(self, tag: bytes) -> list[int]:
        """The ports, ending with that of the node that leads the keys of a hash tag."""
        return self.ports


def redis_command(program: str, port: int, folder: Path) -> list[object]:
    return [program, "--port", port, "--bind", "127.0.0.1", "--dir", folder, "--save", ""]


def redis_info(port: int) -> dict[str, str]:
    with contextlib.closing(Connection(port)) as connection:
        return connection.info()


def redis_name(connection: Connection) -> str:
    info = connection.info("server")
    return f"Valkey {info['valkey_version']}" if "valkey_version" in info else f"Redis {info['redis_version']}"


class Redis(Server):
    """One Redis or Valkey. By default, it syncs every write."""

    def __init__(self, bed: Testbed, program: str, flags: Sequence[str] = SYNC_ALWAYS) -> None:
        super().__init__(bed, 1)
        self.name = program
        self._command = [*redis_command(program, self.ports[0], self.folder), *flags]

    def command(self, node: int) -> Sequence[object]:
        return self._command

    def connect(self) -> None:
        self.connection = Connection(self.ports[0])
        self.connection.call("DBSIZE")  # Fails while the server loads its data.
        self.name = redis_name(self.connection)


class ReplicatedRedis(Server):
    """A primary and two asynchronous replicas, all of which sync every write. Only the primary has a port for clients."""

    def __init__(self, bed: Testbed, program: str, waits_for_replica: bool = False) -> None:
        super().__init__(bed, 1)
        self.name = self.program = program
        self.waits_for_replica = waits_for_replica
        self.replica_ports = bed.take_ports(2)

    def start(self) -> None:
        for port in self.ports + self.replica_ports:
            folder = self.folder / str(port)
            folder.mkdir()
            role = ["--replicaof", "127.0.0.1", self.ports[0]] if port in self.replica_ports else []
            self.spawn([*redis_command(self.program, port, folder), *SYNC_ALWAYS, "--repl-diskless-sync-delay", 0, *role])
        self.retry(self.connect)

    def connect(self) -> None:
        self.connection = Connection(self.ports[0])
        self.name = f"{redis_name(self.connection)} with two replicas" + (" and `WAITAOF`" if self.waits_for_replica else "")
        self._check_replicas()

    def _check_replicas(self) -> None:
        written = int(self.connection.info("replication")["master_repl_offset"])
        for port in self.replica_ports:
            info = redis_info(port)
            state = info.get("master_link_status"), int(info["master_repl_offset"]) >= written, info["aof_enabled"]
            expect("a replica's link, whether it has caught up, and its aof_enabled", state, ("up", True, "1"))

    def wait_until_replicated(self) -> None:
        self.retry(self._check_replicas)

        # A replica that fell behind and was copied again has skipped a part of the load.
        expect("the number of full copies to replicas", int(self.connection.info("stats")["sync_full"]), len(self.replica_ports))

    def snapshots(self) -> list[set[Path]]:
        """The base file of each process's append-only file. A rewrite gives it a new name."""
        return [set(self.folder.glob(f"{port}/appendonlydir/*.base.*")) for port in self.ports + self.replica_ports]

    def is_writing_snapshot(self) -> bool:
        return any(redis_info(port)["aof_rewrite_in_progress"] == "1" for port in self.ports + self.replica_ports)


class Etcd(Server):
    """An etcd cluster with default settings, except for the largest quota that etcd recommends."""

    def __init__(self, bed: Testbed, program: str, members: int) -> None:
        super().__init__(bed, members)
        self.name = self._program = program
        self._peer_urls = [f"http://127.0.0.1:{port}" for port in bed.take_ports(members)]

    def command(self, node: int) -> Sequence[object]:
        members = ",".join(f"m{member}={url}" for member, url in enumerate(self._peer_urls))
        client_url, peer_url = f"http://127.0.0.1:{self.ports[node]}", self._peer_urls[node]
        return [
            *[self._program, "--name", f"m{node}", "--data-dir", self.folder / str(node), "--initial-cluster", members],
            *["--listen-client-urls", client_url, "--advertise-client-urls", client_url],
            *["--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url],
            *["--quota-backend-bytes", 8 << 30, "--log-level", "error"],
        ]

    def connect(self) -> None:
        for port in self.ports:
            http_get(port, "/health")
        self.name = f"etcd {json.loads(http_get(self.ports[0], '/version'))['etcdserver']}"


def several_partitions(build: Build) -> list[str]:
    """Flags for a benchmark that needs more than the default of one partition, unless the user has chosen a number."""
    return [] if any(flag.startswith("--partitions") for flag in build.flags) else ["--partitions", "16"]


class Holdfast(Server):
    """A cluster with one process for each node."""

    def __init__(self, bed: Testbed, build: Build, nodes: int, *flags: str) -> None:
        super().__init__(bed, nodes)
        self.name = build.name
        self.program = build.command
        self.flags = [*flags, *build.flags]
        self.addresses = [f"localhost:{port}" for port in self.ports]

    def command(self, node: int) -> Sequence[object]:
        others = ",".join(address for other, address in enumerate(self.addresses) if other != node)
        own = ["--id", node, "--port", self.ports[node], "--data", self.folder / str(node)]
        own += [] if "--resp-cluster-port" in self.flags else ["--resp-cluster-port", "off"]
        return [*self.program, "server", *own, *(["--peers", others] if others else []), *self.flags]

    def connect(self) -> None:
        for port in self.ports:
            http_get(port, "/health/ready")
        self.connection = Connection(self.ports[0])

    def run_client(self, *arguments: object) -> str:
        """Runs a client command of the program against this cluster."""
        command = [*self.program, *map(str, arguments), "--endpoint", self.endpoints]
        ended = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        if ended.returncode != 0:
            raise BenchmarkError(f"holdfast {arguments[0]} failed: {ended.stdout[-1000:]}{ended.stderr[-1000:]}")
        return ended.stdout

    def metric(self, name: str) -> list[float]:
        """The values of a metric without labels, on all nodes."""
        return [float(value) for port in self.ports for value in re.findall(rf"^{name} (\S+)", http_get(port, "/metrics"), re.M)]

    def led_by(self, node: int) -> dict[int, float]:
        """The partitions that a node leads, with their numbers of committed entries."""
        metrics = http_get(self.ports[node], "/metrics/partitions")
        rows = re.findall(r'^holdfast_partition_entries_total\{partition="(\d+)"\} (\S+)', metrics, re.M)
        return {int(partition): float(entries) for partition, entries in rows}

    def partitions(self, node: int = 0) -> int:
        return int(json.loads(http_get(self.ports[node], "/v1/cluster"))["partitions"])

    def wait_until_balanced(self) -> None:
        def check() -> None:
            counts = [len(self.led_by(node)) for node in range(len(self.ports))]
            if sum(counts) != self.partitions() or max(counts) - min(counts) > 1:
                raise BenchmarkError(f"the leaders are not spread evenly: {counts}")

        self.retry(check)

    def check_replicas(self) -> None:
        """Raises an error if a replica is behind, which makes a write cheaper than it should be."""
        expect("the largest replication lag", max(self.metric("holdfast_replication_lag_entries")), 0)

    def snapshots(self) -> list[set[Path]]:
        """The snapshot files of each node, including unfinished ones."""
        return [set(self.folder.glob(f"{node}/snapshots/*")) for node in range(len(self.ports))]

    def is_writing_snapshot(self) -> bool:
        return any(self.folder.glob("*/snapshots/*.tmp"))

    def entries_and_syncs(self) -> tuple[float, float]:
        """The log entries committed in all partitions so far, and the syncs of all logs."""
        time.sleep(METRICS_AGE_SECONDS)
        entries = {partition: count for node in range(len(self.ports)) for partition, count in self.led_by(node).items()}
        return sum(entries.values()), sum(self.metric("holdfast_log_sync_seconds_count"))

    def ports_with_leader_last(self, tag: bytes) -> list[int]:
        partition = partition_of(tag, self.partitions())
        return sorted(self.ports, key=lambda port: partition in self.led_by(self.ports.index(port)))
