"""The options that several subcommands share, and the builds of Holdfast that they select."""

import argparse
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from harness.protocol import BenchmarkError

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Build:
    """A program with the flags of its nodes."""

    name: str
    command: list[str]
    flags: list[str]


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be positive")
    return int(text)


def seconds(text: str) -> float:
    if not float(text) > 0:
        raise argparse.ArgumentTypeError("must be positive")
    return float(text)


def even(text: str) -> int:
    if positive(text) % 2:
        raise argparse.ArgumentTypeError("must be even, so that the systems run equally often in both orders")
    return int(text)


def add_location(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--port", type=positive, default=22000, help="the first port to try (default: %(default)s)")
    add("--directory", type=Path, default=ROOT / ".build", help="where the data is during the run; must be on a disk (default: .build)")


def add_cluster(parser: argparse.ArgumentParser, nodes: int | None = 3) -> None:
    """Without a default number of nodes, the subcommand has no --nodes."""
    add = parser.add_argument
    add("--program", action="append", metavar="PATH", help="an executable or holdfast.dll (default: this checkout's native executable)")
    add("--flags", action="append", type=shlex.split, help="more flags for each node, as in --flags='--partitions 16'")
    if nodes:
        add("--nodes", type=positive, default=nodes, help="Holdfast processes (default: %(default)s)")
    add_location(parser)


def add_peers(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--peer", action="append", metavar="PATH", help="Redis or Valkey (default: redis-server, if there is one build)")


def add_peer(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--peer", default="redis-server", metavar="PATH", help="Redis or Valkey (default: %(default)s)")


def add_rounds(parser: argparse.ArgumentParser, rounds: int, run_seconds: float, warm: float = 1.5) -> None:
    add = parser.add_argument
    add("--rounds", type=even, default=rounds, help="runs of each load on each system (default: %(default)s)")
    add("--seconds", type=seconds, default=run_seconds, help="the length of a run (default: %(default)s)")
    add("--warm", type=seconds, default=warm, help="seconds of each load before it is measured (default: %(default)s)")


def require(*programs: str) -> None:
    for program in programs:
        if not shutil.which(program):
            raise BenchmarkError(f"{program} was not found; bench/README.md lists what each benchmark needs")


def builds(options: argparse.Namespace) -> list[Build]:
    """Each --program with each --flags."""
    programs = options.program or [native_program()]
    result = []
    for program in programs:
        command = ["dotnet", program] if program.endswith(".dll") else [program]
        require(command[0])
        # ./holdfast builds its sources now, so that this doesn't count toward a node's start.
        version = subprocess.check_output([*command, "--version"], stdin=subprocess.DEVNULL, text=True).split("+")[0].strip()
        name = f"Holdfast {version}" + (f" (`{program}`)" if len(programs) > 1 else "")
        result += [Build(name + (f" with `{shlex.join(flags)}`" if flags else ""), command, flags) for flags in options.flags or [[]]]
    return result


def only_build(options: argparse.Namespace) -> Build:
    if count_builds(options) > 1:
        raise BenchmarkError("this benchmark takes only one --program and one --flags")
    return builds(options)[0]


def count_builds(options: argparse.Namespace) -> int:
    return len(options.program or [None]) * len(options.flags or [None])


def peers(options: argparse.Namespace) -> list[str]:
    programs: list[str] = options.peer or (["redis-server"] if count_builds(options) == 1 else [])
    require(*programs)
    return programs


def native_program() -> str:
    """The executable of the x64 packages. It is packed again if a source file has changed."""
    program = ROOT / ".build" / "native" / "holdfast"
    sources = [*ROOT.glob("*.props"), ROOT / "global.json"]
    for parent, folders, files in os.walk(ROOT / "src"):
        folders[:] = set(folders) - {"bin", "obj", "node_modules"}
        sources += [Path(parent, name) for name in files if name != "packages.lock.json"]
    changed = max(source.stat().st_mtime_ns for source in sources)
    if not program.exists() or program.stat().st_mtime_ns < changed:
        print("bench/run: building the native executable, which takes about six minutes", file=sys.stderr)
        program.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=program.parent) as folder:
            environment = os.environ | {"NATIVE": "1", "COMPRESSION": "1"}
            subprocess.run([ROOT / "deploy/linux/pack.sh", folder, "linux-x64"], env=environment, stdout=sys.stderr, check=True)
            subprocess.run(["tar", "-xzf", next(Path(folder).glob("*.tar.gz")), "-C", folder, "--strip-components=1"], check=True)
            Path(folder, "holdfast").replace(program)
        os.utime(program, ns=(changed, changed))  # A file that changed during the build triggers another one.
    return str(program)
