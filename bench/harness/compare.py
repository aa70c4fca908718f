"""The method of all comparisons: the systems take turns, in both orders, and each ratio compares two runs of one round."""

import argparse
import statistics
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypeVar

from harness import tables
from harness.machine import hardware
from harness.meters import Meter
from harness.servers import Holdfast, Server

OPERATIONS = "Operations"
RATE = "Operations/s"
CPU = "CPU µs"
SWITCHES = "Context switches"
BYTES = "Bytes written"
ENTRIES = "Entries"
SYNCS = "Syncs"
P50 = "p50 ms"
P99 = "p99 ms"

T = TypeVar("T")


@dataclass(frozen=True)
class Result:
    """One run of a load, with the figures that its client measured."""

    operations: float
    seconds: float
    figures: Mapping[str, float] = field(default_factory=dict)


# Sends a load to a server for about this many seconds.
Sender = Callable[[Server, float], Result]
Preparer = Callable[[Server], None]


def take_turns(systems: Sequence[T], rounds: int) -> Iterator[T]:
    for turn in range(rounds):
        yield from reversed(systems) if turn % 2 else systems


def describe(servers: Sequence[Server], options: argparse.Namespace) -> str:
    return (
        f"{' / '.join(server.name for server in servers)}, on {hardware(options.directory)}. "
        f"Holdfast has {options.nodes} {'node' if options.nodes == 1 else 'nodes'}. "
        f"Figures are medians of {options.rounds} runs of {options.seconds:g} s, after a warm-up of {options.warm:g} s.")


def warm_up(servers: Sequence[Server], send: Sender, seconds: float, prepare: Preparer = lambda _: None) -> None:
    for server in servers:
        prepare(server)
        send(server, seconds)
        server.wait_until_replicated()


def measure_rounds(
    servers: Sequence[Server], send: Sender, options: argparse.Namespace, prepare: Preparer = lambda _: None
) -> dict[Server, list[dict[str, float]]]:
    """The figures of each server's runs."""
    runs: dict[Server, list[dict[str, float]]] = {server: [] for server in servers}
    for server in take_turns(servers, options.rounds):
        prepare(server)
        meter = Meter(server)
        result = send(server, options.seconds)
        server.wait_until_replicated()  # Replicas that are behind would otherwise work during the next system's run.
        runs[server].append(figures_of(result, meter))
    return runs


class Comparison:
    """A table with one row for each load. Ratios divide the first server's figure by each other server's."""

    def __init__(self, servers: Sequence[Server], options: argparse.Namespace, columns: Sequence[str]) -> None:
        self._servers = servers
        self._options = options
        self._columns = columns

    def print_header(self, *more_columns: str) -> None:
        bounds = "quartiles" if self._options.rounds >= tables.MIN_VALUES_FOR_QUARTILES else "range"
        tables.paragraph(f"{describe(self._servers, self._options)} Ratios are followed by their {bounds}.")
        print()
        tables.header("Load", "Throughput ratio", "CPU ratio", *self._columns, *more_columns)

    def print_row(self, title: str, send: Sender, *more_cells: str, prepare: Preparer = lambda _: None) -> list[float]:
        """Measures a load, and returns the median throughput ratios. `prepare` runs before each run, and is not measured."""
        warm_up(self._servers, send, self._options.warm, prepare)
        logged = [server for server in self._servers if isinstance(server, Holdfast) and SYNCS in self._columns]
        logs_before = [server.entries_and_syncs() for server in logged]
        runs = measure_rounds(self._servers, send, self._options, prepare)

        medians = {server: {name: statistics.median(run[name] for run in own) for name in own[0]} for server, own in runs.items()}
        for cluster, before in zip(logged, logs_before, strict=True):
            for name, then, now in zip((ENTRIES, SYNCS), before, cluster.entries_and_syncs(), strict=True):
                medians[cluster][name] = (now - then) / sum(run[OPERATIONS] for run in runs[cluster])

        first, *others = runs.values()
        speed, cost = ([[a[name] / b[name] for a, b in zip(first, other, strict=True)] for other in others] for name in (RATE, CPU))
        cells = [" / ".join(tables.number(own[name]) for own in medians.values() if name in own) for name in self._columns]
        tables.row(title, " / ".join(map(tables.spread, speed)), " / ".join(map(tables.spread, cost)), *cells, *more_cells)
        return [statistics.median(ratios) for ratios in speed]


def figures_of(result: Result, meter: Meter) -> dict[str, float]:
    threads = meter.threads()
    return {
        OPERATIONS: result.operations,
        RATE: result.operations / result.seconds,
        CPU: max(1, sum(thread.nanos for thread in threads)) / 1000 / result.operations,
        SWITCHES: sum(thread.switches for thread in threads) / result.operations,
        BYTES: meter.bytes_written() / result.operations,
        **result.figures,
    }
