"""Runs application workloads on a Holdfast cluster and on a Redis that syncs every write, and prints the comparison as Markdown.

Needs redis-benchmark and the peer; for BullMQ also node and npm, which installs it into .build once.
The exit status is 1 if a server returned an error or lost work.
"""

import argparse
import contextlib
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import bullmq
import commands
import report
from catalog import WORKLOADS, select_workloads
from measure import Method, measure
from protocol import WorkloadError
from servers import ROOT, Holdfast, Peer, free_ports
from workload import Workload


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python3 bench/workloads",
        description=__doc__,
        epilog="workloads:\n" + "\n".join(f"  {kind.name:15} {kind.__doc__}" for kind in WORKLOADS),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--only", type=select_workloads, default=WORKLOADS, metavar="NAME,...", help="only workloads whose names start like this")
    add("--seconds", type=float, default=1.25, help="length of each run (default: %(default)s)")
    add("--pairs", type=int, default=2, help="runs on each server (default: %(default)s)")
    add("--warm", type=float, default=1.5, help="seconds of each workload before it is measured (default: %(default)s)")
    add("--nodes", type=int, default=3, help="Holdfast processes (default: %(default)s)")
    add("--flags", type=shlex.split, default=[], help="more flags for the nodes, as in --flags='--partitions 1'")
    add("--program", type=shlex.split, default=[str(ROOT / "holdfast")], help="the command that starts Holdfast (default: this checkout)")
    add("--peer", default="redis-server", help="the Redis or Valkey binary to compare with (default: %(default)s)")
    add("--port", type=int, default=22000, help="the first port to try (default: %(default)s)")
    add("--directory", type=Path, default=Path(tempfile.gettempdir()), help="where the data is during the run (default: %(default)s)")
    arguments = parser.parse_args()
    for name in ("seconds", "pairs", "nodes", "port"):
        if not getattr(arguments, name) > 0:
            parser.error(f"--{name} must be positive")
    if not arguments.directory.is_dir():
        parser.error(f"{arguments.directory} is not a directory")
    needs_node = any(issubclass(kind, bullmq.Tagged) for kind in arguments.only)
    for program in [*arguments.program[:1], arguments.peer, "redis-benchmark", *(["node", "npm"] if needs_node else [])]:
        if not shutil.which(program):
            parser.error(f"{program} was not found")
    return arguments


def run_all(kinds: list[type[Workload]], holdfast: Holdfast, peer: Peer, method: Method) -> bool:
    """Prints a row for each workload, then the summary. Returns whether all succeeded."""
    ratios: dict[str, float] = {}
    failed: list[str] = []
    for kind in kinds:
        try:
            result = measure(kind, holdfast, peer, method)
            ratios[kind.name] = result.ratio
            print(report.result_row(kind, result), flush=True)
        except (WorkloadError, OSError) as error:
            failed.append(kind.name)
            print(report.failure_row(kind, error), flush=True)
            holdfast.connect()
            peer.connect()
    if len(ratios) > 1:
        ratios.pop(commands.Set.name, None)
    print("\n" + report.summary(ratios, failed))
    return not failed


def main() -> int:
    arguments = parse_arguments()
    method = Method(arguments.seconds, arguments.pairs, arguments.warm)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))

    # This also builds the program if its sources have changed.
    version = subprocess.check_output([*arguments.program, "--version"], stdin=subprocess.DEVNULL, text=True).strip()
    ports = free_ports(arguments.port, arguments.nodes + 1)
    with contextlib.ExitStack() as cleanup:
        folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-workloads-", dir=arguments.directory)))
        holdfast = Holdfast(ports[:-1], folder, arguments.program, arguments.flags)
        peer = Peer(ports[-1], folder, arguments.peer)
        for server in (holdfast, peer):
            cleanup.callback(server.stop)
            server.start()
        cleanup.callback(bullmq.DRIVER.stop)
        holdfast.warm_up()
        print(report.introduction(holdfast, version, peer, method), flush=True)
        return 0 if run_all(arguments.only, holdfast, peer, method) else 1


if __name__ == "__main__":
    sys.exit(main())
