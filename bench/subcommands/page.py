"""Runs the benchmarks that the performance page marks, and writes their results into it."""

import argparse
import re
import shlex
import subprocess
import sys
from pathlib import Path

from harness.options import ROOT, add_location
from harness.protocol import BenchmarkError

# The first marker holds the arguments of bench/run. A new section has no end marker yet.
SECTION = re.compile(r"(?P<start><!-- FIGURES: (?P<arguments>[^\n]+) -->)(?:(?:(?!<!-- FIGURES).)*?<!-- END -->)?", re.S)

# In a marker, this stands for the path in --peer.
PEER = "REDIS_8_SERVER"


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--page", type=Path, default=ROOT / "docs/reference/performance.md", metavar="PATH", help="(default: the manual's)")
    add("--only", nargs="+", metavar="SUBCOMMAND", help="measure only the sections of these subcommands")
    add("--program", metavar="PATH", help="an executable or holdfast.dll (default: this checkout's native executable)")
    add("--peer", default="redis-server", metavar="PATH", help=f"the program that markers call {PEER} (default: %(default)s)")
    add_location(parser)


def measure(arguments: str, options: argparse.Namespace) -> str:
    print(f"bench/run {arguments}", file=sys.stderr)
    words = [options.peer if word == PEER else word for word in shlex.split(arguments)]
    words += ["--port", str(options.port), "--directory", str(options.directory)]
    words += ["--program", options.program] if options.program else []

    # If this process is killed, the benchmark stops too, and cleans up.
    command = ["setpriv", "--pdeathsig", "TERM", sys.executable, str(ROOT / "bench/run"), *words]
    report = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
    output = report.communicate()[0]
    if report.returncode != 0:
        raise BenchmarkError(f"{output}\n{arguments} failed, so its section and the later ones were not changed")
    return f"\n\n    bench/run {arguments}\n\n{output}\n<!-- END -->"


def run(options: argparse.Namespace) -> None:
    subcommands = [section["arguments"].split()[0] for section in SECTION.finditer(options.page.read_text())]
    missing = set(options.only or []) - set(subcommands)
    if missing or not subcommands:
        raise BenchmarkError(f"{options.page} has no line <!-- FIGURES: {min(missing, default='SUBCOMMAND')} -->")
    for number, subcommand in enumerate(subcommands):
        if subcommand in (options.only or subcommands):
            text = options.page.read_text()
            section = list(SECTION.finditer(text))[number]
            options.page.write_text(text[: section.end("start")] + measure(section["arguments"], options) + text[section.end() :])
