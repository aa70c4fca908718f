"""Runs the benchmarks that the performance page marks, and writes their results into it."""

import argparse
import re
import shlex
import subprocess
import sys
from pathlib import Path

from harness.options import ROOT, add_location
from harness.protocol import BenchmarkError

# The first marker holds the arguments of bench/run.
SECTION = re.compile(r"(?P<start><!-- FIGURES: (?P<arguments>[^\n]+) -->\n).*?(?P<end><!-- END -->)", re.S)


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--page", type=Path, default=ROOT / "docs/reference/performance.md", metavar="PATH", help="(default: the manual's)")
    add("--program", metavar="PATH", help="an executable or holdfast.dll (default: this checkout's native executable)")
    add_location(parser)


def run(options: argparse.Namespace) -> None:
    shared = ["--port", str(options.port), "--directory", str(options.directory)]
    shared += ["--program", options.program] if options.program else []

    def measure(section: re.Match[str]) -> str:
        print(f"bench/run {section['arguments']}", file=sys.stderr)

        # If this process is killed, the benchmark stops too, and cleans up.
        command = ["setpriv", "--pdeathsig", "TERM", sys.executable, str(ROOT / "bench/run"), *shlex.split(section["arguments"]), *shared]
        report = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        output = report.communicate()[0]
        if report.returncode != 0:
            raise BenchmarkError(f"{output}\n{section['arguments']} failed, so the page was not changed")
        return f"{section['start']}\n    bench/run {section['arguments']}\n\n{output}\n{section['end']}"

    text, count = SECTION.subn(measure, options.page.read_text())
    if count == 0:
        raise BenchmarkError(f"{options.page} has no section between <!-- FIGURES: SUBCOMMAND --> and <!-- END -->")
    options.page.write_text(text)
