"""Counts the background work that a run is meant to cause."""

import contextlib
import time
from pathlib import Path

from harness.protocol import BenchmarkError
from harness.servers import redis_info

from mixed.clients import RETRYABLE
from mixed.cluster import Cluster

POLL_SECONDS = 5


class FileHistory:
    def __init__(self, folder: Path, pattern: str) -> None:
        self._folder = folder
        self._pattern = pattern
        self._seen: set[Path] = set()
        self.created = self.deleted = 0

    def update(self) -> None:
        present = {path for path in self._folder.glob(self._pattern) if path.suffix != ".tmp"}
        self._seen |= present
        self.created, self.deleted = len(self._seen), len(self._seen - present)


class Activity:
    def __init__(self, cluster: Cluster) -> None:
        self._port = cluster.ports[0]
        self._snapshots = [FileHistory(cluster.folder, f"{node}/snapshots/*") for node in cluster.nodes]
        self._segments = [FileHistory(cluster.folder, f"{node}/log/*/[0-9]*") for node in cluster.nodes]
        self._backups = FileHistory(cluster.backups, "*/pairs/*")
        self._evictions = 0

    def observe(self) -> None:
        while True:
            with contextlib.suppress(*RETRYABLE, BenchmarkError):
                for history in [*self._snapshots, *self._segments, self._backups]:
                    history.update()
                self._evictions = max(self._evictions, int(redis_info(self._port).get("evicted_keys", 0)))
            time.sleep(POLL_SECONDS)

    def counts(self) -> dict[str, int]:
        """Lower bounds. A count per node is that of the node with the fewest."""
        return {
            "evictions": self._evictions,
            "snapshots per node": min(history.created for history in self._snapshots),
            "freed log segments per node": min(history.deleted for history in self._segments),
            "full backups": self._backups.created,
            "expired backups": self._backups.deleted,
        }
