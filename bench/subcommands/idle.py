"""Measures the CPU time of an idle `holdfast dev` cluster, by thread."""

import argparse
import time
from collections import Counter
from collections.abc import Sequence

from harness import redis_benchmark, tables
from harness.meters import Meter, cpu_seconds
from harness.options import add_cluster, only_build, seconds
from harness.servers import Holdfast, Testbed

KEYS = 1_000


class DevCluster(Holdfast):
    """Three nodes in one process. They use the first port and the next two."""

    def command(self, node: int) -> Sequence[object]:
        return [*self.program, "dev", "--port", self.ports[0], "--resp-cluster-port", "off", "--data", self.folder / "data", *self.flags]


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--seconds", type=seconds, default=30, help="how long to measure (default: %(default)s)")
    parser.add_argument("--warm", type=seconds, default=20, help="seconds to wait after the writes (default: %(default)s)")
    add_cluster(parser, nodes=None)


def run(options: argparse.Namespace) -> None:
    with Testbed(options) as bed:
        cluster = bed.start(DevCluster(bed, only_build(options), 1))
        redis_benchmark.fill(cluster, KEYS)
        time.sleep(options.warm)
        meter, cpu_before = Meter(cluster), cpu_seconds(cluster)
        time.sleep(options.seconds)
        total, nanos, switches = cpu_seconds(cluster) - cpu_before, Counter[str](), Counter[str]()
        for thread in meter.threads():
            nanos[thread.name] += thread.nanos
            switches[thread.name] += thread.switches
        tables.header("Threads", "% of a core", "Wakeups per second")
        for name, used in (+nanos).most_common():
            tables.row(name, used / options.seconds / 1e7, switches[name] / options.seconds)
        tables.row("All", 100 * total / options.seconds, switches.total() / options.seconds)
