"""The release check: a job queue, a cache, etcd watches and search on five nodes, with limits, backups, a standby, resizes and faults."""

import argparse
import shutil
import sys
import tempfile
import time
from collections.abc import Mapping

from harness import tables
from harness.options import add_cluster, only_build, positive, seconds
from harness.protocol import BenchmarkError
from harness.servers import Testbed
from mixed.activity import Activity
from mixed.applications import Applications
from mixed.cluster import Cluster
from mixed.faults import Faults
from mixed.resizes import FIRST_PARTITIONS, Resizes
from mixed.resources import DISK, FILES, MEMORY, Resources
from mixed.standby import Standby
from mixed.supervisor import Supervisor

NODE_FLAGS = [
    *["--engines", "2", "--max-memory", "96MiB", "--maxmemory-policy", "volatile-lru", "--idle-poll", "off"],
    *["--partitions", str(FIRST_PARTITIONS)],
    # At the memory limit, automatic compaction may cancel a watcher that is five seconds behind. The writer compacts instead.
    *["--etcd-history", "off"],
]
LONG_RUN_MINUTES = 60
SAMPLE_SECONDS = 5
MAX_FAULT_SECONDS = 20
FAULTS_PER_RESIZE = 3
FAULTS_PER_STANDBY_FAULT = 2

# The cluster deletes expired backups only once an hour.
RETENTION_RUN_MINUTES = 90


def add_options(parser: argparse.ArgumentParser) -> None:
    add_cluster(parser, nodes=None)
    add = parser.add_argument
    add("--minutes", type=seconds, default=120, help="the length of the load, without suspensions (default: %(default)s)")
    add("--rate", type=positive, default=1, help="batches per second of each application (default: %(default)s)")
    add("--fault-every", type=seconds, default=120, metavar="SECONDS", help="from a recovery to the next fault (default: %(default)s)")
    add("--seed", type=int, default=1, help="chooses the faults, keys and nodes (default: %(default)s)")


def run(options: argparse.Namespace) -> None:
    with Testbed(options) as bed:
        check = ReleaseCheck(bed, options)
        try:
            check.run()
        except Exception:
            check.keep_logs()
            raise


def listed(counts: Mapping[str, int]) -> str:
    return ", ".join(f"{count:,} {name}" for name, count in counts.items()) or "none"


class ReleaseCheck:
    def __init__(self, bed: Testbed, options: argparse.Namespace) -> None:
        self._bed = bed
        self._options = options
        self._build = only_build(options)
        self._length = options.minutes * 60
        self._supervisor = Supervisor()
        self._cluster = Cluster(bed, self._supervisor, self._build, 5, *NODE_FLAGS)
        self._applications = Applications(self._supervisor, self._cluster.ports, options.seed)
        self._faults = Faults(self._supervisor, self._cluster, options.seed, min(MAX_FAULT_SECONDS, options.fault_every / 2))
        self._resizes = Resizes(self._cluster)
        self._standby = Standby(self._cluster, self._supervisor, self._build, options.seed)
        self._resources = Resources(self._cluster, "primary")
        self._standby_resources = Resources(self._standby.cluster, "standby")
        self._activity = Activity(self._cluster)
        self._began = self._next_sample = 0.0
        self._minute = 0

    def run(self) -> None:
        tables.paragraph(f"{self._build.name} on five nodes for {self._options.minutes:g} minutes, with seed {self._options.seed}.")
        print()
        self._cluster.start()
        self._cluster.administer("backup", "schedule", "--copy-every", "3m", "--keep", "6m", "--endpoint", self._cluster.endpoints)
        self._standby.start()
        self._run_load()
        counts = self._counts()
        optional = ["expired backups"] if self._options.minutes < RETENTION_RUN_MINUTES else []
        print()
        problems = [f"the run had no {name}" for name in counts if counts[name] == 0 and name not in optional]
        for resources in self._resources, self._standby_resources:
            problems += resources.report()
            print()
        tables.paragraph(f"In total: {listed(counts)}. Retried errors: {listed(self._applications.errors())}.")
        self._supervisor.finish("the check of all data", self._applications.verify)
        self._standby.catch_up()
        self._supervisor.finish("the check of the standby", lambda: self._applications.verify_copy(self._standby.cluster.ports))
        self._check_backup()
        tables.paragraph("Nothing acknowledged was lost, the standby has it all, and the restored backup matches.")
        if self._options.minutes < LONG_RUN_MINUTES:
            tables.paragraph(f"Growth is checked only in runs of at least {LONG_RUN_MINUTES} minutes.")
        elif problems:
            raise BenchmarkError("; ".join(problems))
        else:
            tables.paragraph("Memory, disk use and open files leveled off.")

    def keep_logs(self) -> None:
        errors = [f"{name}: last retried error: {client.last_error}\n" for name, client in self._applications.clients.items()]
        (self._bed.folder / "clients.log").write_text("".join(errors))
        folder = tempfile.mkdtemp(prefix="mixed-logs-", dir=self._options.directory)
        for log in self._bed.folder.glob("*.log"):
            shutil.copy(log, folder)
        print(f"bench/run: the logs are in {folder}", file=sys.stderr)

    @property
    def _elapsed(self) -> float:
        return self._supervisor.seconds - self._began

    def _run_load(self) -> None:
        self._supervisor.start("the activity counts", self._activity.observe)
        self._applications.start(self._options.rate)
        self._began = self._supervisor.seconds
        self._supervisor.on_tick.append(self._record)
        while True:
            self._applications.wait_for_progress()
            self._supervisor.sleep(min(self._options.fault_every, self._length - self._elapsed))
            if self._elapsed >= self._length:
                break
            self._applications.wait_for_progress()  # The fault could otherwise end a hang, and hide it.
            self._disturb()
        self._supervisor.on_tick.remove(self._record)
        self._applications.stop()

    def _disturb(self) -> None:
        # The fault comes while slots are moving. The first one is left out, because it kills all nodes.
        resizes = self._faults.count % FAULTS_PER_RESIZE == 1
        if resizes:
            self._resizes.begin()
        is_early = self._elapsed < self._length / 5
        self._faults.inject(is_early)
        if self._faults.count % FAULTS_PER_STANDBY_FAULT == 0:
            self._standby.inject_fault()
        if resizes:
            self._resizes.finish()
        if not is_early:
            self._faults.move_backups()
        self._standby.catch_up()

    def _check_backup(self) -> None:
        """Uses the scheduled backups, because a new full backup would leave the incremental ones untested."""
        cluster, now = self._cluster, time.time()
        cluster.poll("a backup of all writes", lambda: max(cluster.metric("holdfast_backup_until_timestamp_seconds"), default=0) > now)
        cluster_id = next(cluster.backups.glob("*/pairs")).parent.name
        cluster.administer("backup", "verify", "--backups", cluster.backups)
        copy = self._bed.start(Cluster(self._bed, self._supervisor, self._build, 3))
        copy.administer("restore", "--cluster", cluster_id, "--replace", "--endpoint", copy.endpoints)
        self._supervisor.finish("the check of the restored data", lambda: self._applications.verify_copy(copy.ports))

    def _counts(self) -> dict[str, int]:
        applications = self._applications
        disturbances = {"faults": self._faults.count, "resizes": self._resizes.count, "faults of the standby": self._standby.faults}
        return {**applications.counts, "cache hits": applications.cache.hits, **disturbances, **self._activity.counts()}

    def _record(self) -> None:
        if self._elapsed >= self._next_sample:
            self._next_sample = self._elapsed + SAMPLE_SECONDS
            for resources in self._resources, self._standby_resources:
                resources.sample(quarter=min(3, int(4 * self._elapsed / self._length)))
        if self._elapsed >= 60 * (self._minute + 1):
            self._minute += 1
            memory, disk, files = (self._resources.latest.get((resource, 0), 0) for resource in (MEMORY, DISK, FILES))
            use = f"{memory:.0f} MiB resident, {disk:.0f} MiB on disk, {files} open files"
            print(f"- Minute {self._minute}: {listed(self._counts())}. Node 0: {use}.", flush=True)
