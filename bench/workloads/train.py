"""Records the profile that the compiler uses to optimize the packaged program. The method is in bench/README.md."""

import argparse
import contextlib
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

import bullmq
from catalog import WORKLOADS
from servers import ROOT, Holdfast, free_ports

NODES = 3
SECONDS = 2
PROFILE = ROOT / "src" / "Holdfast.Cli" / "holdfast.mibc"

# All methods start as instrumented code and are never recompiled, so that the counts cover the whole run. The numbers are hexadecimal.
INSTRUMENTATION = {
    "DOTNET_WritePGOData": "1",
    "DOTNET_ReadyToRun": "0",
    "DOTNET_TieredPGO": "1",
    "DOTNET_TieredPGO_InstrumentOnlyHotCode": "0",
    "DOTNET_JitCollect64BitCounts": "1",
    "DOTNET_TC_CallCountingDelayMs": "1000000",
    "DOTNET_TC_OnStackReplacement_InitialCounter": "7fffffff",
}


def run(*command: object) -> None:
    subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True, timeout=600)


def send_commands(cluster: Holdfast) -> None:
    for port in cluster.ports:
        benchmark = partial(run, "redis-benchmark", "-h", "127.0.0.1", "-p", port, "-r", 100_000, "-d", 256)
        benchmark("-n", 1000, "-t", "incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,lrange_100,mset")
        for clients, depth, requests in (1, 1, 500), (64, 16, 60_000), (64, 1, 20_000):
            benchmark("-t", "set,get", "-c", clients, "-P", depth, "-n", requests)


def run_applications(cluster: Holdfast) -> None:
    # BullMQ is left out, so that it shows how the profile works for an application that it has not seen.
    for kind in WORKLOADS:
        if not issubclass(kind, bullmq.Tagged):
            workload = kind(cluster)
            workload.run(SECONDS)
            workload.finish()


def send_http_and_native_requests(cluster: Holdfast) -> None:
    endpoints = ",".join(f"127.0.0.1:{port}" for port in cluster.ports)
    for protocol in "native", "http":
        shape = ["--keys", 10_000, "--warmup", "0s", "--duration", f"{3 * SECONDS}s"]
        run(ROOT / "holdfast", "bench", "--endpoint", endpoints, "--protocol", protocol, *shape)


def send_etcd_requests(client: str, cluster: Holdfast) -> None:
    endpoints = ",".join(f"127.0.0.1:{port}" for port in cluster.ports)
    for mode, workers in ("fill", 8), ("page", 1), ("compact", 64), ("put", 64), ("get", 64):
        run(client, "--endpoints", endpoints, "--keys", 10_000, "--mode", mode, "--workers", workers, "--seconds", 2 * SECONDS)


def record(program: Path, ports: list[int], folder: Path, load: Callable[[Holdfast], None]) -> None:
    """Starts the cluster, which loads the data of the earlier phases, and sends one load. Each node writes its recording on exit."""
    variables = [f"{name}={value}" for name, value in INSTRUMENTATION.items()]
    with_own_file = ["sh", "-c", 'DOTNET_PGODataPath="$0/$$.recording" exec "$@"', str(folder)]
    command = ["env", *variables, *with_own_file, "dotnet", str(program / "holdfast.dll")]
    cluster = Holdfast(ports, folder, command, ["--election-timeout", "2s"])
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(cluster.stop)
        cluster.start()
        load(cluster)
        cluster.shut_down()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--etcd-client", default="etcd-load", help="the binary built from etcd-load.go (default: %(default)s)")
    add("--port", type=int, default=22000, help="the first port to try (default: %(default)s)")
    arguments = parser.parse_args()
    if missing := [program for program in ("redis-benchmark", arguments.etcd_client) if not shutil.which(program)]:
        parser.error(f"{missing[0]} was not found; see bench/README.md")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    run(ROOT / "holdfast", "--version")  # Builds the program if its sources have changed.
    program = ROOT / ".build" / "program" / (ROOT / ".build" / "current").read_text().strip()
    ports = free_ports(arguments.port, NODES)
    phases: dict[str, Callable[[Holdfast], None]] = {
        "etcd": partial(send_etcd_requests, arguments.etcd_client),
        "HTTP and the .NET client": send_http_and_native_requests,
        "single commands": send_commands,
        "applications": run_applications,
    }
    with tempfile.TemporaryDirectory(prefix="holdfast-train-") as directory:
        folder = Path(directory)
        for name, load in phases.items():
            print(f"recording {name}", flush=True)
            record(program, ports, folder, load)
        recordings = sorted(folder.glob("*.recording"))
        if len(recordings) != NODES * len(phases):
            sys.exit(f"only {len(recordings)} of {NODES * len(phases)} processes wrote a recording")
        converter = ["dotnet", "run", "--project", str(ROOT / "bench" / "Holdfast.Bench.Profile"), "-c", "Release", "--"]
        sys.exit(subprocess.run([*converter, program, PROFILE, *recordings]).returncode)


if __name__ == "__main__":
    main()
