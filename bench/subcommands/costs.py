"""Measures the CPU time of every command and interface at two sizes, and compares it with Redis's."""

import argparse
import contextlib
import fnmatch
from dataclasses import dataclass

from costs import commands, interfaces
from costs.etcd import require_grpc
from costs.notation import Case, Group, expand
from costs.sender import ARRIVALS, Sender, is_redis, loaded
from harness import tables
from harness.options import add_cluster, add_peer, only_build, positive, require
from harness.protocol import BenchmarkError
from harness.servers import Holdfast, Redis, Server, Testbed

GROUPS = commands.GROUPS | interfaces.GROUPS
FACTOR = 10

# Caches and logarithms make a larger size somewhat slower.
MAX_CONSTANT_GROWTH = 3
MAX_LINEAR_GROWTH = 2 * FACTOR

WORST_RATIOS = 10
COLUMNS = "Case", "Size", "CPU µs", "At ten times the size", "Growth", "Redis, CPU µs", "At ten times the size", "Worse ratio"


@dataclass(frozen=True)
class Result:
    """CPU seconds at both sizes. Redis has none if it lacks the command."""

    case: Case
    size: int
    ours: list[float]
    theirs: list[float]

    @property
    def growth(self) -> float:
        return self.ours[1] / self.ours[0]

    @property
    def grows_too_fast(self) -> bool:
        return self.growth > (MAX_LINEAR_GROWTH if self.case.is_linear else MAX_CONSTANT_GROWTH)

    @property
    def ratio(self) -> float:
        return max((ours / theirs for ours, theirs in zip(self.ours, self.theirs, strict=False)), default=0)

    def print(self) -> None:
        compared: list[str | float] = [*(1e6 * each for each in self.theirs), self.ratio] if len(self.theirs) == 2 else ["", "", ""]
        tables.row(f"`{self.case.timed[:70]}`", self.size, *(1e6 * each for each in self.ours), self.growth, *compared)


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--only", nargs="+", choices=GROUPS, default=list(GROUPS), metavar="GROUP", help=f"some of: {', '.join(GROUPS)}")
    add("--match", default="", metavar="TEXT", help="only the cases that contain this text")
    add("--batches", type=positive, default=3, help="measurements of each case at each size (default: %(default)s)")
    add("--arrival", choices=ARRIVALS, default=ARRIVALS[0], help="how a Redis command's repetitions are sent (default: %(default)s)")
    add_peer(parser)
    add_cluster(parser, nodes=None)


def check_coverage(server: Server) -> None:
    names = {row[0].decode().upper() for command in server.connection.call("COMMAND") for row in command[9] or [command]}
    timed = [request for group in GROUPS.values() for case in group.cases() for request in expand(case.timed, 1)]
    covered = {name for request in timed for name in (request[0], "|".join(request[:2]))}
    skipped = [pattern for patterns in commands.SKIPPED.values() for pattern in patterns.split()]
    if missing := sorted(name for name in names - covered if not any(fnmatch.fnmatch(name, pattern) for pattern in skipped)):
        raise BenchmarkError(f"bench/costs/commands.py has neither a case nor a reason to skip: {' '.join(missing)}")


def measure(group: Group, cases: list[Case], holdfast: Server, redis: Server, batches: int, arrival: str) -> list[Result]:
    results = [Result(case, group.size, [], []) for case in cases]
    for size in group.size, FACTOR * group.size:
        with contextlib.ExitStack() as data:
            data.enter_context(loaded(holdfast, group, size))
            compares = False
            if is_redis(expand(cases[0].timed, 1)[-1]):
                with contextlib.suppress(BenchmarkError):
                    data.enter_context(loaded(redis, group, size))
                    compares = True
            for result in results:
                try:
                    with contextlib.closing(Sender(holdfast, size)) as sender:
                        repetitions = sender.repetitions(result.case)
                        result.ours.append(sender.measure(result.case, repetitions, batches, arrival))
                except BenchmarkError as error:
                    raise BenchmarkError(f"{result.case.timed} at size {size}: {error}") from error
                if compares:
                    with contextlib.suppress(BenchmarkError), contextlib.closing(Sender(redis, size)) as sender:
                        result.theirs.append(sender.measure(result.case, repetitions, batches, arrival))
    return results


def print_table(title: str, results: list[Result]) -> None:
    print(f"\n{title}:\n")
    tables.header(*COLUMNS)
    for result in results:
        result.print()


def run(options: argparse.Namespace) -> None:
    require(options.peer)
    if any(name.startswith("etcd") for name in options.only):
        require_grpc()
    with Testbed(options) as bed:
        # Polling would count as the time of a command.
        flags = "--idle-poll", "off", "--backups", str(bed.folder / "backups"), "--resp-cluster-port", str(*bed.take_ports(1))
        holdfast = bed.start(Holdfast(bed, only_build(options), 1, *flags))
        holdfast.run_client("backup", "schedule", "--pause")
        redis = bed.start(Redis(bed, options.peer))
        check_coverage(holdfast)
        tables.paragraph(f"{holdfast.name} on one node, and {redis.name}.")
        results: list[Result] = []
        for name in options.only:
            if cases := [case for case in GROUPS[name].cases() if options.match in case.timed]:
                results += measure(GROUPS[name], cases, holdfast, redis, options.batches, options.arrival)
                print_table(f"The group `{name}`", results[-len(cases):])
        print_table("Cases that grow faster than their job", [result for result in results if result.grows_too_fast])
        compared = sorted((result for result in results if result.theirs), key=lambda result: -result.ratio)
        print_table("The worst ratios to Redis", compared[:WORST_RATIOS])
