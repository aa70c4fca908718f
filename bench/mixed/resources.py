"""Samples memory, disk use and open files, and checks that they level off."""

import contextlib
import os
import statistics
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from harness import tables

from mixed.cluster import Cluster
from mixed.faults import LONG_LIVED


@dataclass(frozen=True)
class Resource:
    """The last quarter's figure may be `factor` times the second quarter's, plus `slack`."""

    title: str
    summarize: Callable[[list[float]], float]
    factor: float = 1
    slack: float = 0


MEMORY = Resource("Resident MiB, median", statistics.median, 1.1, 16)
FILES = Resource("Open files, median", statistics.median, 1.1, 8)

# Logs grow and shrink in long cycles, by one 64 MiB segment for each engine.
DISK = Resource("Disk MiB, peak", max, 1.2, 128)

# Expired backups are deleted once an hour, so their quarters can't be compared.
BACKUPS = Resource("Backup MiB, peak", max)


def disk_mebibytes(folder: Path) -> float:
    blocks = 0
    for parent, _, files in os.walk(folder):
        for name in files:
            with contextlib.suppress(FileNotFoundError):
                blocks += Path(parent, name).stat().st_blocks
    return blocks / 2048


class Resources:
    def __init__(self, cluster: Cluster, site: str) -> None:
        self._cluster = cluster
        self._site = site
        self._samples: defaultdict[tuple[Resource, int | None], list[list[float]]] = defaultdict(lambda: [[], [], [], []])
        self.latest: dict[tuple[Resource, int | None], float] = {}

    def sample(self, quarter: int) -> None:
        self.latest = {(BACKUPS, None): disk_mebibytes(self._cluster.backups)}
        for node, process in self._cluster.running.items():
            pages = int(Path(f"/proc/{process.pid}/statm").read_text().split()[1])
            self.latest[MEMORY, node] = pages * os.sysconf("SC_PAGE_SIZE") / 2**20
            self.latest[FILES, node] = len(os.listdir(f"/proc/{process.pid}/fd"))
            self.latest[DISK, node] = disk_mebibytes(self._cluster.folder / str(node))
        for series, value in self.latest.items():
            self._samples[series][quarter].append(value)

    def report(self) -> list[str]:
        """Prints the table, and returns what has grown beyond its limit."""
        grown = []
        tables.header("Resource", f"Node of the {self._site}", "Quarter 1", "Quarter 2", "Quarter 3", "Quarter 4", "Limit")
        for (resource, node), quarters in sorted(self._samples.items(), key=lambda item: (item[0][0].title, item[0][1])):
            figures = [round(resource.summarize(values)) if values else 0 for values in quarters]
            limit = round(figures[1] * resource.factor + resource.slack)
            # The memory and files of the other nodes depend on when they last started.
            is_checked = resource == DISK or node in LONG_LIVED
            owner = "all" if node is None else str(node)
            tables.row(resource.title, owner, *(figure or "" for figure in figures), limit if is_checked else "")
            if is_checked and figures[3] > limit:
                grown.append(f"'{resource.title}' grew from {figures[1]} to {figures[3]} (node of the {self._site}: {owner})")
        return grown
