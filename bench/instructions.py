#!/usr/bin/env python3
"""Counts the machine instructions of SET and GET in three in-memory nodes. Needs Valgrind, but no hardware counters."""

import argparse
import bisect
import os
import re
import shutil
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

PROJECT = Path(__file__).resolve().parent / "Holdfast.Bench.Micro"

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


def run(program: Path, folder: Path) -> list[str]:
    """Leaves the dumps and the method map in the folder, and returns a line for each load."""
    command = ["valgrind", "-q", HIGH_ADDRESSES, *CALLGRIND, f"--callgrind-out-file={folder}/dump", "dotnet", str(program), "--counted"]
    environment = os.environ | SETTINGS | {"DOTNET_PerfMapJitDumpPath": str(folder)}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as child:
        assert child.stdout
        if child.stdout.readline():  # The warm-up is over.
            subprocess.run(["vgdb", f"--pid={child.pid}", "instrumentation", "on"], check=True, capture_output=True)
        loads = child.communicate("\n")[0].splitlines()
    if child.returncode != 0:
        raise SystemExit(f"the counted process failed with status {child.returncode}")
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


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--methods", type=int, default=0, metavar="N", help="also list the N most expensive methods of each load")
    parser.add_argument("--program", type=Path, help="a built Holdfast.Bench.Micro.dll (default: build this checkout's)")
    options = parser.parse_args()
    if not shutil.which("valgrind"):
        parser.error("valgrind was not found")
    if not options.program:
        subprocess.run(["dotnet", "build", PROJECT, "-c", "Release", "-nologo", "-v", "quiet", "-clp:NoSummary"], check=True)
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        loads = run(options.program or PROJECT / "bin/Release/net10.0/Holdfast.Bench.Micro.dll", folder)
        for number, load in enumerate(loads, start=1):
            name, requests = load.split("\t")
            counts = count_by_method(folder / f"dump.{2 * number}", next(folder.glob("perf-*.map")))
            print(f"{name}: {counts.total() / int(requests):,.0f} instructions per request")
            for method, count in counts.most_common(options.methods):
                print(f"{count / int(requests):8.0f} {method}")


if __name__ == "__main__":
    main()
