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
from harness.protocol import BenchmarkError, Connection

START_SECONDS = 180
SLOTS = 16384
PR_SET_PDEATHSIG = 1

# A node updates its count of syncs once a second.
METRICS_AGE_SECONDS = 1.2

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
        with (self.folder / "output").open("ab") as output:
            self.processes = [self.bed.spawn(self.command(node), output) for node in range(len(self.ports))]
        self.retry(self.connect)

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


class Redis(Server):
    """One Redis or Valkey. By default, it syncs every write."""

    def __init__(self, bed: Testbed, program: str, flags: Sequence[str] = ("--appendonly", "yes", "--appendfsync", "always")) -> None:
        super().__init__(bed, 1)
        self.name = program
        self._command = [program, "--port", self.ports[0], "--bind", "127.0.0.1", "--dir", self.folder, "--save", "", *flags]

    def command(self, node: int) -> Sequence[object]:
        return self._command

    def connect(self) -> None:
        self.connection = Connection(self.ports[0])
        self.connection.call("DBSIZE")  # Fails while the server loads its data.
        info = self.connection.info("server")
        self.name = f"Valkey {info['valkey_version']}" if "valkey_version" in info else f"Redis {info['redis_version']}"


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
        own = ["--id", node, "--port", self.ports[node], "--resp-cluster-port", "off", "--data", self.folder / str(node)]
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

    def partitions(self) -> int:
        return int(json.loads(http_get(self.ports[0], "/v1/cluster"))["partitions"])

    def wait_until_balanced(self) -> None:
        def check() -> None:
            counts = [len(self.led_by(node)) for node in range(len(self.ports))]
            if sum(counts) != self.partitions() or max(counts) - min(counts) > 1:
                raise BenchmarkError(f"the leaders are not spread evenly: {counts}")

        self.retry(check)

    def entries_and_syncs(self) -> tuple[float, float]:
        """The log entries committed in all partitions so far, and the syncs of all logs."""
        time.sleep(METRICS_AGE_SECONDS)
        entries = {partition: count for node in range(len(self.ports)) for partition, count in self.led_by(node).items()}
        return sum(entries.values()), sum(self.metric("holdfast_log_sync_seconds_count"))

    def ports_with_leader_last(self, tag: bytes) -> list[int]:
        partition = partition_of(tag, self.partitions())
        return sorted(self.ports, key=lambda port: partition in self.led_by(self.ports.index(port)))
