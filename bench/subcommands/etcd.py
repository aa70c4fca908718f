"""Compares the etcd API with etcd, through etcd's own Go client."""

import argparse
import json
import shutil
import subprocess
import time
from dataclasses import dataclass

from harness.compare import CPU, P50, P99, RATE, Comparison, Result
from harness.meters import Meter
from harness.options import add_cluster, add_rounds, builds, positive, require
from harness.protocol import BenchmarkError
from harness.servers import Etcd, Holdfast, Server, Testbed

HISTORY_VERSIONS = 100_000
MAX = "Max ms"
CLIENT_CPU = "Client's CPU µs"


@dataclass(frozen=True)
class Load:
    mode: str
    workers: int
    rate: int = 0


FILL = Load("fill", 8)
LOADS = {
    "put": Load("put", 64),
    "put-1": Load("put", 1),
    "get": Load("get", 64),
    "get-1": Load("get", 1),
    "page": Load("page", 1),
    "compact": Load("compact", 64),
    "compact-paced": Load("compact", 64, rate=1000),
}


def add_client(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--etcd-client", default=".build/etcd-load", metavar="PATH", help="built from etcd-load.go (default: %(default)s)")


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--only", nargs="+", choices=LOADS, default=list(LOADS), metavar="LOAD", help=f"some of: {', '.join(LOADS)}")
    add("--keys", type=positive, nargs="+", default=[100_000], help="all loads run at each of these numbers of keys (default: 100000)")
    add("--value-size", type=positive, default=256, help="bytes per value (default: %(default)s)")
    add("--etcd", default=shutil.which("etcd-3.5") or "etcd", metavar="PATH", help="etcd 3.5 (default: etcd-3.5 or etcd on the PATH)")
    add_client(parser)
    add_rounds(parser, rounds=4, run_seconds=2)
    add_cluster(parser)


def send(client: str, server: Server, load: Load, keys: int, *flags: object) -> Result:
    shape = ["--mode", load.mode, "--workers", load.workers, "--rate", load.rate, "--keys", keys, *flags]
    ended = subprocess.run([client, "--endpoints", server.endpoints, *map(str, shape)], stdout=subprocess.PIPE, timeout=3600)
    if ended.returncode != 0:
        raise BenchmarkError(f"{load.mode} failed on {server.name}")
    result = json.loads(ended.stdout)
    figures = {P50: result["p50_ms"], P99: result["p99_ms"], MAX: result["max_ms"], CLIENT_CPU: result["client_cpu_us"]}
    return Result(result["requests"], result["seconds"], figures)


def wait_until_idle(servers: list[Server]) -> None:
    """Waits up to five seconds for all clusters to use less than a tenth of a core, so that a run doesn't pay for the one before."""
    for _ in range(50):
        meters = [Meter(server) for server in servers]
        time.sleep(0.1)
        if all(sum(thread.nanos for thread in meter.threads()) < 10_000_000 for meter in meters):
            return


def measure(comparison: Comparison, servers: list[Server], name: str, keys: int, options: argparse.Namespace) -> None:
    load, client, size = LOADS[name], options.etcd_client, ["--value-size", options.value_size]

    def prepare(server: Server) -> None:
        if load.mode == "compact":
            rewritten = min(keys, HISTORY_VERSIONS)
            for _ in range(min(HISTORY_VERSIONS // rewritten, 100)):  # Each pass starts a process, so very few keys get less history.
                send(client, server, FILL, rewritten, *size)
        wait_until_idle(servers)

    title = f"{name}, {keys:,} keys"
    comparison.print_row(title, lambda server, seconds: send(client, server, load, keys, *size, "--seconds", seconds), prepare=prepare)


def run(options: argparse.Namespace) -> None:
    require(options.etcd, options.etcd_client)
    with Testbed(options) as bed:
        servers: list[Server] = [bed.start(Holdfast(bed, build, options.nodes)) for build in builds(options)]
        servers.append(bed.start(Etcd(bed, options.etcd, options.nodes)))
        comparison = Comparison(servers, options, [RATE, P50, P99, MAX, CPU, CLIENT_CPU])
        comparison.print_header()
        filled = 0
        for keys in sorted(set(options.keys)):
            for server in servers:
                send(options.etcd_client, server, FILL, keys, "--value-size", options.value_size, "--first-key", filled)
            filled = keys
            for name in options.only:
                measure(comparison, servers, name, keys, options)
