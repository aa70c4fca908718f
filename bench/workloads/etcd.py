"""Compares the etcd API of three Holdfast nodes with three etcd members, through etcd's own Go client.

The clusters take turns, and every second round is in reverse order. Each ratio compares the two runs of one round.
"""

import argparse
import contextlib
import json
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from servers import ROOT, Holdfast, Server, free_ports, http_get

NODES = 3
HISTORY_VERSIONS = 100_000
COLUMNS = ["keys", "load", "system", "requests/s", "p50 ms", "p99 ms", "max ms", "server CPU µs", "client CPU µs"]
RATIO_COLUMNS = ["throughput ratio", "p99 ratio", "CPU ratio"]


@dataclass(frozen=True)
class Load:
    mode: str
    workers: int
    rate: int = 0


LOADS = {
    "put": Load("put", 64),
    "put-1": Load("put", 1),
    "get": Load("get", 64),
    "get-1": Load("get", 1),
    "page": Load("page", 1),
    "compact": Load("compact", 64),
    "compact-paced": Load("compact", 64, rate=1000),
}


@dataclass(frozen=True)
class Run:
    rate: float
    p50_millis: float
    p99_millis: float
    max_millis: float
    server_micros: float
    client_micros: float


class Etcd(Server):
    """An etcd cluster with default settings, except for the largest quota that etcd recommends."""

    def __init__(self, ports: list[int], peer_ports: list[int], folder: Path, program: str) -> None:
        super().__init__(ports, folder)
        self.peer_urls = [f"http://127.0.0.1:{port}" for port in peer_ports]
        self.program = program

    def commands(self) -> list[list[str]]:
        members = ",".join(f"m{member}={url}" for member, url in enumerate(self.peer_urls))

        def command(member: int, port: int) -> list[str]:
            client_url, peer_url = f"http://127.0.0.1:{port}", self.peer_urls[member]
            return [
                *[self.program, "--name", f"m{member}", "--data-dir", str(self.folder / f"m{member}"), "--initial-cluster", members],
                *["--listen-client-urls", client_url, "--advertise-client-urls", client_url],
                *["--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url],
                *["--quota-backend-bytes", str(8 << 30), "--log-level", "error"],
            ]

        return [command(member, port) for member, port in enumerate(self.ports)]

    def probe(self, port: int) -> bool:
        return http_get(port, "/health")[0] == 200

    def connect(self) -> None:
        """Unlike the other servers, etcd has no Redis connection."""

    def version(self) -> str:
        return f"etcd {json.loads(http_get(self.ports[0], '/version')[1])['etcdserver']}"


@dataclass(frozen=True)
class Comparison:
    """The runs at one number of keys. Holdfast is the first of the servers."""

    servers: dict[str, Server]
    keys: int
    arguments: argparse.Namespace

    def fill(self, first_key: int) -> None:
        for server in self.servers.values():
            self._send(server, Load("fill", 8), self.keys, "--first-key", str(first_key))

    def print_rows(self, name: str) -> None:
        load, (holdfast, etcd) = LOADS[name], self.servers.values()
        self._run(etcd, load, self.arguments.warm / 4)
        self._run(holdfast, load, self.arguments.warm)
        runs: dict[Server, list[Run]] = {holdfast: [], etcd: []}
        for turn in range(self.arguments.rounds):
            for server in (etcd, holdfast) if turn % 2 else (holdfast, etcd):
                runs[server].append(self._run(server, load, self.arguments.seconds))

        pairs = list(zip(runs[holdfast], runs[etcd], strict=True))
        ratios = [describe([getattr(a, field) / getattr(b, field) for a, b in pairs]) for field in ("rate", "p99_millis", "server_micros")]
        for system, server in self.servers.items():
            print_row([f"{self.keys:,}", name, system, *medians(runs[server]), *(ratios if server is holdfast else [""] * len(ratios))])

    def _run(self, server: Server, load: Load, seconds: float) -> Run:
        if load.mode == "compact":
            rewritten = min(self.keys, HISTORY_VERSIONS)
            for _ in range(min(HISTORY_VERSIONS // rewritten, 100)):  # Each pass starts a process, so very few keys get less history.
                self._send(server, Load("fill", 8), rewritten)
        self._wait_until_idle()
        before = server.thread_nanos()
        result = self._send(server, load, self.keys, "--seconds", str(seconds))
        micros = server.nanos_since(before) / 1000 / result["requests"]
        rate = result["requests"] / result["seconds"]
        return Run(rate, result["p50_ms"], result["p99_ms"], result["max_ms"], micros, result["client_cpu_us"])

    def _send(self, server: Server, load: Load, keys: int, *flags: str) -> dict[str, float]:
        endpoints = ",".join(f"127.0.0.1:{port}" for port in server.ports)
        shape = ["--mode", load.mode, "--workers", str(load.workers), "--rate", str(load.rate), "--keys", str(keys)]
        command = [self.arguments.client, "--endpoints", endpoints, "--value-size", str(self.arguments.value_size), *shape, *flags]
        ended = subprocess.run(command, stdout=subprocess.PIPE, timeout=3600)
        if ended.returncode != 0:
            raise SystemExit(f"{load.mode} failed on {type(server).__name__}")
        result: dict[str, float] = json.loads(ended.stdout)
        return result

    def _wait_until_idle(self) -> None:
        """Waits up to five seconds for both clusters to use less than a tenth of a core, so that a run doesn't pay for the one before."""
        for _ in range(50):
            before = {server: server.thread_nanos() for server in self.servers.values()}
            time.sleep(0.1)
            if all(server.nanos_since(nanos) < 10_000_000 for server, nanos in before.items()):
                return


def describe(ratios: list[float]) -> str:
    return f"{statistics.median(ratios):.2f} ({min(ratios):.2f}..{max(ratios):.2f})"


def medians(runs: list[Run]) -> list[str]:
    decimals = {"rate": 0, "p50_millis": 2, "p99_millis": 2, "max_millis": 1, "server_micros": 0, "client_micros": 0}
    return [f"{statistics.median(getattr(run, field) for run in runs):,.{places}f}" for field, places in decimals.items()]


def print_row(cells: list[str]) -> None:
    print(f"| {' | '.join(cells)} |", flush=True)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--program", type=shlex.split, default=[str(ROOT / "holdfast")], help="the command that starts Holdfast (default: this checkout)")
    add("--flags", type=shlex.split, default=[], help="more flags for each Holdfast node")
    add("--etcd", default="etcd", help="the etcd binary (default: %(default)s)")
    add("--client", default="etcd-load", help="the binary built from etcd-load.go (default: %(default)s)")
    add("--only", type=lambda text: text.split(","), default=list(LOADS), help=f"some of these loads: {','.join(LOADS)}")
    add("--keys", type=int, nargs="+", default=[100_000], help="the number of keys; with several, all loads run at each (default: 100000)")
    add("--value-size", type=int, default=256, help="bytes per value (default: %(default)s)")
    add("--seconds", type=float, default=2, help="the duration of a run (default: %(default)s)")
    add("--rounds", type=int, default=4, help="runs of each load on each cluster (default: %(default)s)")
    add("--warm", type=float, default=10, help="seconds of each load that are not measured; etcd gets a quarter (default: %(default)s)")
    add("--port", type=int, default=22000, help="the first port to try (default: %(default)s)")
    add("--directory", type=Path, default=Path(tempfile.gettempdir()), help="where the data is during the run (default: %(default)s)")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.only if name not in LOADS]:
        parser.error(f"there is no load '{unknown[0]}'; the loads are {', '.join(LOADS)}")
    if min(arguments.rounds, arguments.seconds, arguments.warm, *arguments.keys) <= 0:
        parser.error("--rounds, --seconds, --warm and --keys must be positive")
    if missing := [program for program in (arguments.etcd, arguments.client) if not shutil.which(program)]:
        parser.error(f"{missing[0]} was not found; see bench/README.md")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    # This also builds the program if its sources have changed.
    subprocess.run([*arguments.program, "--version"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True)
    ports = free_ports(arguments.port, 3 * NODES)
    with contextlib.ExitStack() as cleanup:
        folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-etcd-", dir=arguments.directory)))
        holdfast = Holdfast(ports[:NODES], folder, arguments.program, arguments.flags)
        etcd = Etcd(ports[NODES : 2 * NODES], ports[2 * NODES :], folder, arguments.etcd)
        for server in holdfast, etcd:
            cleanup.callback(server.stop)
            server.start()

        print_row(COLUMNS + RATIO_COLUMNS)
        print_row(["---"] * len(COLUMNS + RATIO_COLUMNS))
        filled = 0
        for keys in sorted(set(arguments.keys)):
            comparison = Comparison({"Holdfast": holdfast, etcd.version(): etcd}, keys, arguments)
            comparison.fill(filled)
            filled = keys
            for name in arguments.only:
                comparison.print_rows(name)


if __name__ == "__main__":
    main()
