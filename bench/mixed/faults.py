"""Kills, restarts and pauses nodes."""

import random
import signal
import time

from harness.protocol import BenchmarkError

from mixed.cluster import Cluster
from mixed.supervisor import Supervisor

# Only the first fault ends these nodes, so that their leaks add up.
LONG_LIVED = (0, 1)

# Longer than an election takes, even after pauses have raised its timeout.
ELECTION_PAUSE_SECONDS = 6
MAX_ELECTIONS = 100

KINDS = [(signal.SIGKILL, 1), (signal.SIGKILL, 2), (signal.SIGTERM, 1), (signal.SIGSTOP, 1)]


class Faults:
    def __init__(self, supervisor: Supervisor, cluster: Cluster, seed: int, max_seconds: float) -> None:
        self.count = 0
        self._supervisor = supervisor
        self._cluster = cluster
        self._random = random.Random(seed)
        self._max_seconds = max_seconds
        self._remaining: list[tuple[signal.Signals, int]] = []

    def inject(self, is_early: bool) -> None:
        """Returns when all nodes are ready again."""
        how, nodes = (signal.SIGKILL, list(self._cluster.nodes)) if is_early and self.count == 0 else self._choose()
        self.count += 1
        self._apply(how, nodes, self._random.uniform(0, self._max_seconds))

    def move_backups(self) -> None:
        """Interrupts the node that takes the backups until node 0 does, so that the same node has their memory in each quarter."""
        for _ in range(MAX_ELECTIONS):
            if (leader := self._cluster.system_leader()) == LONG_LIVED[0]:
                return
            if leader in LONG_LIVED:
                self._apply(signal.SIGSTOP, [leader], ELECTION_PAUSE_SECONDS)
            else:
                self._apply(signal.SIGTERM, [leader], 0)
        raise BenchmarkError(f"node {LONG_LIVED[0]} won none of {MAX_ELECTIONS} elections of the system group")

    def _apply(self, how: signal.Signals, nodes: list[int], seconds: float) -> None:
        with (self._cluster.bed.folder / "faults.log").open("a") as log:
            print(f"{time.strftime('%FT%TZ', time.gmtime())} {how.name} to nodes {nodes} for {seconds:.1f} s", file=log)
        if how == signal.SIGSTOP:
            self._cluster.running[nodes[0]].send_signal(how)
            self._supervisor.sleep(seconds)
            self._cluster.running[nodes[0]].send_signal(signal.SIGCONT)
        else:
            self._cluster.stop(nodes, how)
            self._supervisor.sleep(seconds)
        self._cluster.start()

    def _choose(self) -> tuple[signal.Signals, list[int]]:
        self._remaining = self._remaining or self._random.sample(KINDS, len(KINDS))
        how, count = self._remaining.pop()
        return how, self._random.sample([node for node in self._cluster.nodes if how == signal.SIGSTOP or node not in LONG_LIVED], count)
