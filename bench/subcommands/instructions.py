"""Counts the machine instructions of SET and GET in three in-memory nodes, and compares builds."""

import argparse
import bisect
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

from harness import tables
from harness.options import ROOT, positive, require
from harness.protocol import BenchmarkError

PROJECT = "bench/Holdfast.Bench.Micro"

SETTINGS = {
    # Each method is compiled once and without a profile, so that every run executes the same code.
    "DOTNET_TieredCompilation": "0",
    # Valgrind can neither follow code that is mapped twice, nor reserve the default address range of the heap.
    "DOTNET_EnableWriteXorExecute": "0",
    "DOTNET_GCHeapHardLimit": "0x40000000",
    "DOTNET_PerfMapEnabled": "3",
}

# CountedRounds.cs calls getppid before and after each load.
CALLGRIND = ["--tool=callgrind", "--instr-atstart=no", "--dump-before=getppid", "--dump-instr=yes", "--dump-line=no", "--compress-pos=no"]

# With addresses below 2 GiB, the JIT compiler fails an assertion and falls back to unoptimized code (dotnet/runtime#100600).
HIGH_ADDRESSES = "--aspace-minaddr=0x100000000"


def run_counted(program: Path, folder: Path) -> list[str]:
    """Leaves the dumps and the method map in the folder, and returns a line for each load."""
    # Only builds of 0.3.0 need --counted.
    command = ["valgrind", "-q", HIGH_ADDRESSES, *CALLGRIND, f"--callgrind-out-file={folder}/dump", "dotnet", str(program), "--counted"]
    environment = os.environ | SETTINGS | {"DOTNET_PerfMapJitDumpPath": str(folder)}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as child:
        assert child.stdout
        if child.stdout.readline():  # The warm-up is over.
            subprocess.run(["vgdb", f"--pid={child.pid}", "instrumentation", "on"], check=True, capture_output=True)
        loads = child.communicate("\n")[0].splitlines()
    if child.returncode != 0:
        raise BenchmarkError(f"the counted process failed with status {child.returncode}")
    return loads


def count_by_method(dump: Path, method_map: Path) -> Counter[str]:
    rows = [line.split(" ", 2) for line in method_map.read_text().splitlines()]
    methods = sorted((int(start, 16), int(size, 16), name) for start, size, name in rows)
    counts: Counter[str] = Counter()

    # The line after a call holds the cost of the callee, which is also listed by itself.
    for text, count in re.findall(r"^(?:calls=.*\n.*|(0x\w+) (\d+))", dump.read_text(), re.M):
        if text:
            address = int(text, 16)
            start, size, name = methods[bisect.bisect(methods, address, key=lambda method: method[0]) - 1]
            short = re.search(r"([\w`+<>]+)(?:\[[^ ]*\])?::([^(]+)", name)
            counts[f"{short[1]}.{short[2]}" if short and start <= address < start + size else "(runtime and libraries)"] += int(count)
    return counts


def counted_program(path: Path) -> Path:
    """Builds the in-memory nodes if the path is a checkout."""
    if path.is_file() and path.name == "Holdfast.Bench.Micro.dll":
        return path
    if not (path / PROJECT).is_dir():
        raise BenchmarkError(f"{path} is neither a checkout of Holdfast nor a Holdfast.Bench.Micro.dll")
    build = ["dotnet", "build", str(path / PROJECT), "-c", "Release", "-nologo", "-v", "quiet", "-clp:NoSummary", "-p:RunAnalyzers=false"]
    subprocess.run(build, stdout=sys.stderr, check=True)
    return path / PROJECT / "bin/Release/net11.0/Holdfast.Bench.Micro.dll"


def count(program: Path) -> dict[str, dict[str, float]]:
    """The instructions per request of each load, by method."""
    with tempfile.TemporaryDirectory() as temporary:
        folder, result = Path(temporary), {}
        for number, load in enumerate(run_counted(program, folder), start=1):
            name, requests = load.split("\t")
            counts = count_by_method(folder / f"dump.{2 * number}", next(folder.glob("perf-*.map")))
            result[name] = {method: total / int(requests) for method, total in counts.most_common()}
        return result


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--program", type=Path, action="append", metavar="PATH", help="a checkout or its Holdfast.Bench.Micro.dll (default: this checkout)")
    add("--methods", type=positive, default=0, metavar="N", help="also list the first build's N most expensive methods of each load")


def run(options: argparse.Namespace) -> None:
    require("valgrind", "vgdb")
    paths = options.program or [ROOT]
    programs = [counted_program(path) for path in paths]
    first, *others = builds = [count(program) for program in programs]
    tables.header("Instructions per request", *[f"`{path}`" for path in paths], *[f"Ratio to `{path}`" for path in paths[1:]])
    for load, methods in first.items():
        ratios = [f"{sum(methods.values()) / sum(other[load].values()):.3f}" for other in others]
        tables.row(load, *[sum(build[load].values()) for build in builds], *ratios)
        for method in list(methods)[: options.methods]:
            tables.row(f"… `{method}`", *[build[load].get(method, 0) for build in builds], *[""] * len(others))
