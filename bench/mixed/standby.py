"""A second cluster that follows the first for the whole run, and loses a node of its own now and then."""

import json
import random
import signal
from datetime import UTC, datetime

from harness.options import Build
from harness.servers import http_get
from harness.sites import has_data_until

from mixed.cluster import Cluster
from mixed.faults import LONG_LIVED
from mixed.supervisor import Supervisor

NODES = 3


class Standby:
    def __init__(self, primary: Cluster, supervisor: Supervisor, build: Build, seed: int) -> None:
        self.cluster = Cluster(primary.bed, supervisor, build, NODES, "--idle-poll", "off", backups="standby-backups")
        self.faults = 0
        self._primary = primary
        self._random = random.Random(f"{seed} standby")

    def start(self) -> None:
        self.cluster.start()
        self.cluster.administer("standby", "follow", f"holdfast://{self._primary.endpoints}", "--endpoint", self.cluster.endpoints)

    def inject_fault(self) -> None:
        node = self._random.choice([node for node in self.cluster.nodes if node not in LONG_LIVED])
        self.cluster.stop([node], signal.SIGKILL)
        self.cluster.start()
        self.faults += 1

    def catch_up(self) -> None:
        """Waits until it has all writes that the primary has acknowledged so far."""
        now = datetime.now(UTC)
        self.cluster.poll("the standby to catch up", lambda: has_data_until(self._status(), now))

    def _status(self) -> object:
        return json.loads(http_get(self.cluster.ports[0], "/v1/standby"))["standby"]
