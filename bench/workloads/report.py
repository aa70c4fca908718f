"""The results as Markdown."""

import os
import platform
import re
import statistics
import subprocess
import textwrap
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from measure import Method, Result
from servers import Holdfast, Peer
from workload import Workload

COLUMNS = [
    "workload", "Holdfast/s", "peer/s", "ratio", "lowest..highest", "entries", "syncs", "CPU µs", "peer's CPU µs", "load", "what it does",
]


def introduction(holdfast: Holdfast, version: str, peer: Peer, method: Method) -> str:
    flags = f"`{' '.join(holdfast.flags)}`" if holdfast.flags else "default settings"
    paragraphs = [
        f"**Hardware.** The machine has {hardware(holdfast.folder)}. Servers and clients all run on it, and connect over loopback.",
        f"**Servers.** Holdfast {version} runs as a {len(holdfast.ports)}-node cluster with {flags}. "
        f"The peer is a single {peer.version()} server with `appendfsync always`.",
        f"**Method.** Each workload warms up for {method.warm_up_seconds:g} s. It then runs alternately on Holdfast and on the peer, "
        f"with {method.pairs} {'run' if method.pairs == 1 else 'runs'} of {method.seconds:g} s on each. "
        "Clients are spread over the nodes, and wait for their replies before they send more requests. "
        "If an operation is still in progress at the end of a run, it is allowed to finish and is counted.",
        "**Columns.** An operation is one request, pipeline, job or message, depending on the workload. "
        "*Holdfast/s* and *peer/s* are the median numbers of operations per second. "
        "*Ratio* is Holdfast's throughput divided by the peer's, and the table shows its median and its range over the runs. "
        "*Entries* is the number of committed Raft log entries per operation, and *syncs* is the number of disk syncs per operation. "
        "Both are totals for the whole cluster. *CPU µs* is the CPU time that all server processes together use per operation. "
        "*Load* is the machine's load average.",
    ]
    return "\n\n".join([*map(wrap, paragraphs), table_row(COLUMNS) + "\n" + table_row(["---"] * len(COLUMNS))])


def result_row(kind: type[Workload], result: Result) -> str:
    sides = result.holdfast, result.peer
    return table_row([
        kind.name,
        *[f"{statistics.median(side.rates):,.0f}" for side in sides],
        format_ratio(result.ratio),
        f"{format_ratio(min(result.ratios))}..{format_ratio(max(result.ratios))}",
        *[f"{count / result.holdfast.done:.2f}" for count in (result.entries, result.syncs)],
        *[f"{1e6 * side.cpu_seconds / side.done:,.0f}" for side in sides],
        f"{result.load_average:.1f}",
        kind.__doc__ or "",
    ])


def failure_row(kind: type[Workload], error: Exception) -> str:
    reason = " ".join(str(error).split()).replace("|", "\\|")
    return table_row([kind.name, *[""] * (len(COLUMNS) - 2), f"**Failed:** {reason}"])


def summary(ratios: Mapping[str, float], failed: Sequence[str]) -> str:
    sentences = [f"Failed: {', '.join(failed)}."] if failed else []
    if ratios:
        lowest = min(ratios, key=lambda name: ratios[name])
        sentences += [
            f"The geometric mean of the ratios is **{format_ratio(statistics.geometric_mean(ratios.values()))}**,",
            f"and the lowest ratio is {format_ratio(ratios[lowest])} ({lowest}).",
            f"Holdfast reaches at least half of the peer's throughput in {sum(ratio >= 0.5 for ratio in ratios.values())}",
            f"of the {len(ratios) + len(failed)} workloads.",
        ]
    return wrap(" ".join(sentences))


def hardware(data: Path) -> str:
    models = re.findall(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.M)
    gibibytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    file_system = subprocess.run(["df", "--output=fstype", data], capture_output=True, text=True, check=True).stdout.split()[-1]
    return (
        f"{len(os.sched_getaffinity(0))} cores of {models[0] if models else platform.machine()}, {gibibytes:.0f} GiB of memory, "
        f"Linux {platform.release()} and a data disk with {file_system}"
    )


def format_ratio(ratio: float) -> str:
    return f"{ratio:.2f}" if ratio >= 0.095 else f"{ratio:.3f}" if ratio >= 0.0095 else f"{ratio:.4f}"


def table_row(cells: Iterable[str]) -> str:
    return "| " + " | ".join(cells) + " |"


def wrap(text: str) -> str:
    return textwrap.fill(text, 140, break_on_hyphens=False)
