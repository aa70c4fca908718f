"""Starts, observes and stops the servers that are compared."""

import binascii
import contextlib
import http.client
import itertools
import os
import re
import signal
import socket
import subprocess
import time
from pathlib import Path

from protocol import Connection, WorkloadError

ROOT = Path(__file__).resolve().parents[2]
START_SECONDS = 180
SLOTS = 16384


def free_ports(first: int, count: int) -> list[int]:
    def is_free(port: int) -> bool:
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind(("127.0.0.1", port))
                return True
            except OSError:
                return False

    ports = list(itertools.islice(filter(is_free, range(first, min(first + 100, 65536))), count))
    if len(ports) < count:
        raise SystemExit(f"fewer than {count} of the 100 ports from {first} on are free; choose others with --port")
    return ports


def http_get(port: int, path: str) -> tuple[int, str]:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=20)
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


class Server:
    """The processes of one store. The caller must stop it even if it failed to start."""

    connection: Connection

    def __init__(self, ports: list[int], folder: Path) -> None:
        self.ports = ports
        self.folder = folder
        self.has_keys = False
        self._processes: list[subprocess.Popen[bytes]] = []

    def commands(self) -> list[list[str]]:
        raise NotImplementedError

    def probe(self, port: int) -> bool:
        raise NotImplementedError

    def start(self) -> None:
        log = self.folder / f"{self.ports[0]}.log"
        with log.open("ab") as output:
            for command in self.commands():
                process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
                self._processes.append(process)
        deadline = time.monotonic() + START_SECONDS
        for port in self.ports:
            while not self._is_ready(port):
                if time.monotonic() > deadline or any(process.poll() is not None for process in self._processes):
                    raise SystemExit("a server did not start: " + log.read_text(errors="replace")[-800:])
                time.sleep(0.05)
        self.connect()

    def connect(self) -> None:
        self.connection = Connection(self.ports[0])

    def stop(self) -> None:
        for process in self._processes:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        self._processes.clear()

    def shut_down(self) -> None:
        """Stops the processes cleanly, and waits for them."""
        for process in self._processes:
            process.terminate()
        for process in self._processes:
            process.wait(START_SECONDS)

    def cpu_seconds(self) -> float:
        stats = [Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split() for process in self._processes]
        return sum(int(fields[11]) + int(fields[12]) for fields in stats) / os.sysconf("SC_CLK_TCK")

    def thread_nanos(self) -> dict[str, int]:
        """The CPU time of each live thread, except for .NET's JIT compiler, which stays busy long after the start."""
        nanos = {}
        for thread in (thread for process in self._processes for thread in Path(f"/proc/{process.pid}/task").iterdir()):
            with contextlib.suppress(OSError):  # The thread has just ended.
                if not (thread / "comm").read_text().startswith(".NET Tiered"):
                    nanos[thread.name] = int((thread / "schedstat").read_text().split()[0])
        return nanos

    def nanos_since(self, before: dict[str, int]) -> int:
        """The CPU time used since a call of thread_nanos."""
        return sum(after - before.get(thread, 0) for thread, after in self.thread_nanos().items())

    def ports_with_leader_last(self, tag: bytes) -> list[int]:
        """The ports, ending with that of the node that leads the keys of a hash tag."""
        return self.ports

    def _is_ready(self, port: int) -> bool:
        try:
            return self.probe(port)
        except (OSError, http.client.HTTPException, WorkloadError):
            return False


class Peer(Server):
    """One Redis or Valkey that syncs every write."""

    def __init__(self, port: int, folder: Path, program: str) -> None:
        super().__init__([port], folder)
        self.program = program

    def commands(self) -> list[list[str]]:
        address = ["--port", str(self.ports[0]), "--bind", "127.0.0.1"]
        return [[self.program, *address, "--dir", str(self.folder), "--appendonly", "yes", "--appendfsync", "always", "--save", ""]]

    def probe(self, port: int) -> bool:
        connection = Connection(port)
        try:
            return bool(connection.call("PING") == b"PONG")
        finally:
            connection.close()

    def version(self) -> str:
        info = dict(re.findall(r"^(\w+):(\S+)", self.connection.call("INFO", "server").decode(), re.M))
        return f"Valkey {info['valkey_version']}" if "valkey_version" in info else f"Redis {info['redis_version']}"


class Holdfast(Server):
    """A cluster with one process for each port."""

    def __init__(self, ports: list[int], folder: Path, program: list[str], flags: list[str]) -> None:
        super().__init__(ports, folder)
        self.program = program
        self.flags = flags

    def commands(self) -> list[list[str]]:
        def command(node: int, port: int) -> list[str]:
            peers = ",".join(f"localhost:{other}" for other in self.ports if other != port)
            own = ["--id", str(node), "--port", str(port), "--resp-cluster-port", "off", "--data", str(self.folder / f"n{node}")]
            return [*self.program, "server", *own, *(["--peers", peers] if peers else []), *self.flags]

        return [command(node, port) for node, port in enumerate(self.ports)]

    def probe(self, port: int) -> bool:
        return http_get(port, "/health/ready")[0] == 200

    def warm_up(self) -> None:
        """Runs SET and GET until .NET has recompiled the common paths."""
        for port in self.ports:
            for shape in (["-n", "60000", "-P", "16"], ["-n", "10000"]):
                command = ["redis-benchmark", "-h", "127.0.0.1", "-p", str(port), "-t", "set,get", "-r", "10000", "-q", *shape]
                subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=300)

    def entries_and_syncs(self) -> tuple[float, float]:
        """The log entries committed in all partitions so far, and the syncs of all logs."""
        # A node's metrics are up to a second old, unless they were just requested.
        for port in self.ports:
            self._entries(port)
        time.sleep(0.25)
        entries = {partition: count for port in self.ports for partition, count in self._entries(port).items()}
        syncs = [re.findall(r"^holdfast_log_sync_seconds_count (\S+)", http_get(port, "/metrics")[1], re.M)[0] for port in self.ports]
        return sum(entries.values()), sum(map(float, syncs))

    def ports_with_leader_last(self, tag: bytes) -> list[int]:
        led = {port: self._entries(port) for port in self.ports}
        partition = binascii.crc_hqx(tag, 0) % SLOTS * sum(map(len, led.values())) // SLOTS
        return sorted(self.ports, key=lambda port: partition in led[port])

    @staticmethod
    def _entries(port: int) -> dict[int, float]:
        """The entries of each partition that a node leads."""
        rows = re.findall(r'^holdfast_partition_entries_total\{partition="(\d+)"\} (\S+)', http_get(port, "/metrics/partitions")[1], re.M)
        return {int(partition): float(count) for partition, count in rows}
