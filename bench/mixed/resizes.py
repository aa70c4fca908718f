"""Splits and merges the partitions while the applications run."""

import itertools

from mixed.cluster import Cluster

FIRST_PARTITIONS = 10

# The largest number comes first, because a merge leaves idle partitions, which take memory.
TARGETS = (20, FIRST_PARTITIONS, 5, FIRST_PARTITIONS)


class Resizes:
    def __init__(self, cluster: Cluster) -> None:
        self.count = 0
        self._cluster = cluster
        self._targets = itertools.cycle(TARGETS)
        self._target = FIRST_PARTITIONS

    def begin(self) -> None:
        # A full cluster refuses a resize. The cache fills again meanwhile.
        self._cluster.administer("clear", "cache:", "--endpoint", self._cluster.endpoints)
        self._target = next(self._targets)
        self._request()

    def finish(self) -> None:
        self._request("--wait")
        self.count += 1

    def _request(self, *options: str) -> None:
        # The nodes report the freed memory a moment later.
        arguments = ["cluster", "update", "--partitions", self._target, *options, "--endpoint", self._cluster.endpoints]
        self._cluster.administer(*arguments, transient="bytes of memory")
