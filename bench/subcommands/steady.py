"""Runs a cluster at full load for ten minutes, and plots its throughput, memory and file sizes."""

import argparse
import contextlib
import json
import math
import statistics
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

from harness import tables
from harness.meters import resident_bytes
from harness.options import ROOT, add_cluster, only_build, positive
from harness.plot import timelines
from harness.protocol import BenchmarkError
from harness.servers import Holdfast, Testbed

MEBIBYTE = 1 << 20
LOAD = ["bench", "--workload", "set", "--clients", 64, "--value-bytes", 256, "--warmup", "0s", "--json"]


class Sample(NamedTuple):
    """Sizes in MiB."""

    memory: list[float]
    logs: float
    snapshots: float


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--seconds", type=positive, default=600, help="how long to measure (default: %(default)s)")
    add("--past", type=positive, default=4_000_000, help="writes before the measurement (default: %(default)s)")
    add("--svg", type=Path, default=ROOT / ".build/steady.svg", metavar="PATH", help="the plot (default: .build/steady.svg)")
    add_cluster(parser)


def file_mebibytes(cluster: Holdfast, folder: str) -> float:
    total = 0
    for file in cluster.folder.glob(f"*/{folder}/**/*"):
        with contextlib.suppress(FileNotFoundError):
            total += file.stat().st_size
    return total / MEBIBYTE


def measure(cluster: Holdfast, seconds: int) -> tuple[dict[str, Any], list[Sample]]:
    """Returns the report of `holdfast bench`, and a sample for each of its seconds."""
    samples: list[Sample] = []
    with (cluster.folder / "report").open("w+") as output:
        load = cluster.bed.spawn([*cluster.program, *LOAD, "--duration", f"{seconds}s", "--endpoint", cluster.endpoints], output)
        began = time.monotonic()
        while load.poll() is None:
            time.sleep(max(0, began + len(samples) + 1 - time.monotonic()))
            memory = [size / MEBIBYTE for size in resident_bytes(cluster)]
            sample = Sample(memory, file_mebibytes(cluster, "log"), file_mebibytes(cluster, "snapshots"))
            samples += [sample] * max(1, int(time.monotonic() - began) - len(samples))  # It also stands for the seconds that were missed.
        output.seek(0)
        text = output.read()
    if load.returncode != 0:
        raise BenchmarkError(f"holdfast bench failed: {text[-2000:]}")
    report, _ = json.JSONDecoder().raw_decode(text, text.index("{"))  # The file also has the client's standard error.
    return report, samples[-len(report["seconds"]) :]


def print_table(rates: Sequence[float], samples: Sequence[Sample]) -> None:
    tables.header("Until s", "Operations/s", "Memory of a node, MiB", "All logs, MiB", "All snapshots, MiB")
    step = math.ceil(len(rates) / 10)
    for first in range(0, len(rates), step):
        memory, logs, snapshots = zip(*samples[first : first + step], strict=True)
        ranges = [f"{min(sizes):,.0f}..{max(sizes):,.0f}" for sizes in ([size for nodes in memory for size in nodes], logs, snapshots)]
        tables.row(first + len(logs), statistics.mean(rates[first : first + step]), *ranges)


def run(options: argparse.Namespace) -> None:
    with Testbed(options) as bed:
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes))
        cluster.wait_until_balanced()
        cluster.run_client(*LOAD, "--pipeline", 16, "--requests", options.past)
        report, samples = measure(cluster, options.seconds)
    latencies = ", ".join(f"{name} {report['latency_us'][name] / 1000:.1f} ms" for name in ("p50", "p99", "max"))
    tables.paragraph(f"{report['operations']:,} `SET` commands in {options.seconds} s, without an error: {latencies}.")
    print()
    print_table(report["seconds"], samples)
    options.svg.parent.mkdir(parents=True, exist_ok=True)
    options.svg.write_text(timelines({
        "Operations per second": {"SET": report["seconds"]},
        "Resident memory, MiB": {f"node {node}": [sample.memory[node] for sample in samples] for node in range(options.nodes)},
        "Files of all nodes, MiB": {"logs": [sample.logs for sample in samples], "snapshots": [sample.snapshots for sample in samples]},
    }))
