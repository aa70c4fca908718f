"""Measures the CPU time of an idle dev cluster, and one client's latency beside busy processes. The method is in README.md."""
import argparse
import csv
import os
import shlex
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import NamedTuple

NODES = 3
KEYS = 1_000


class Result(NamedTuple):
    per_second: float
    p99_ms: float


@contextmanager
def running(*command: object) -> Iterator[int]:
    # With a session of its own, a process is scheduled as a group of its own, like a service or a container.
    words = ["setpriv", "--pdeathsig", "KILL", *map(str, command)]
    process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
    try:
        yield process.pid
    finally:
        process.kill()
        process.wait()


def fill(port: int) -> None:
    """Waits until the server has accepted a write of every key."""
    deadline = time.monotonic() + 90
    while time.monotonic() < deadline:
        try:
            with socket.create_connection(("127.0.0.1", port), timeout=10) as connection, connection.makefile("rb") as replies:
                connection.sendall(b"".join(b"SET key:%012d value\r\n" % key for key in range(KEYS)))
                if all(replies.readline() == b"+OK\r\n" for _ in range(KEYS)):
                    return
        except OSError:
            pass
        time.sleep(0.2)
    sys.exit(f"the server on port {port} did not become ready")


def thread_times(pid: int) -> tuple[Counter[str], Counter[str]]:
    """The CPU time in nanoseconds and the number of times on a core, by thread name."""
    nanoseconds, runs = Counter[str](), Counter[str]()
    for task in Path(f"/proc/{pid}/task").iterdir():
        try:
            name, (ran, _, count) = (task / "comm").read_text().strip(), (task / "schedstat").read_text().split()
        except OSError:
            continue
        nanoseconds[name] += int(ran)
        runs[name] += int(count)
    return nanoseconds, runs


def report_idle(pid: int, seconds: float) -> None:
    # The process's CPU clock also counts threads that end during the measurement. This is clock_getcpuclockid.
    clock = (~pid << 3) | 2
    (before, runs_before), began = thread_times(pid), time.clock_gettime(clock)
    time.sleep(seconds)
    total, (after, runs_after) = time.clock_gettime(clock) - began, thread_times(pid)
    print("| Threads | % of a core | Wake-ups per second |\n| --- | --- | --- |")
    for name, nanoseconds in (after - before).most_common():
        print(f"| {name} | {nanoseconds / seconds / 1e7:.2f} | {(runs_after - runs_before)[name] / seconds:.0f} |")
    print(f"| All | {total / seconds * 100:.2f} | {(runs_after - runs_before).total() / seconds:.0f} |", flush=True)


def benchmark(port: int, command: str, requests: int) -> Result:
    arguments = ["redis-benchmark", "-p", port, "-c", 1, "-n", requests, "-r", KEYS, "-t", command, "--csv"]
    output = subprocess.run([str(word) for word in arguments], capture_output=True, text=True, check=True).stdout
    row = next(csv.DictReader(output.splitlines()))
    return Result(float(row["rps"]), float(row["p99_latency_ms"]))


def compare(ports: dict[str, int], busy: int, seconds: float, rounds: int) -> None:
    """Prints a row for each command and server. The first server is the reference."""
    with ExitStack() as stack:
        for _ in range(busy):
            stack.enter_context(running("sh", "-c", "while :; do :; done"))
        for command in ("GET", "SET"):
            requests = {name: int(benchmark(port, command, 200).per_second * seconds) + 100 for name, port in ports.items()}
            results: dict[str, list[Result]] = {name: [] for name in ports}
            for number in range(rounds):
                for name in reversed(ports) if number % 2 else ports:
                    results[name].append(benchmark(ports[name], command, requests[name]))
                    requests[name] = int(results[name][-1].per_second * seconds) + 100
            reference = next(iter(results.values()))
            for name, runs in results.items():
                rate, p99 = map(statistics.median, zip(*runs, strict=True))
                ratio = statistics.median(run.per_second / other.per_second for run, other in zip(runs, reference, strict=True))
                print(f"| {busy} | {command} | {name} | {rate:,.0f} | {ratio:.2f} | {p99:.2f} |", flush=True)


def start_cluster(stack: ExitStack, program: list[str], port: int, data: str, *flags: str) -> list[int]:
    ports = range(port, port + NODES)
    return [stack.enter_context(running(
        *program, "server", "--id", own - port, "--port", own, "--data", f"{data}/{own}", *flags,
        "--peers", ",".join(f"localhost:{other}" for other in ports if other != own))) for own in ports]


def start_redis(stack: ExitStack, port: int, data: str) -> None:
    stack.enter_context(running(
        "redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", data, "--save", "", "--appendonly", "yes",
        "--appendfsync", "always"))


def warm_up(port: int) -> None:
    fill(port)
    benchmark(port, "SET", 6_000)
    benchmark(port, "GET", 30_000)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("measurement", choices=["cpu", "busy"])
    parser.add_argument("--program", type=shlex.split, default=[str(Path(__file__).parent.parent / "holdfast")])
    parser.add_argument("--port", type=int, default=7400, help="the first of seven ports")
    parser.add_argument("--directory", help="where the data goes; it must be on a disk")
    parser.add_argument("--seconds", type=float, help="the length of a run (default: 30 for cpu, 1 for busy)")
    parser.add_argument("--rounds", type=int, default=4)
    options = parser.parse_args()
    subprocess.run([*options.program, "--version"], check=True)
    with tempfile.TemporaryDirectory(dir=options.directory) as data, ExitStack() as stack:
        if options.measurement == "cpu":
            pid = stack.enter_context(running(*options.program, "dev", "--port", options.port, "--data", data))
            fill(options.port)
            time.sleep(20)
            report_idle(pid, options.seconds or 30)
            return
        ports = {"Redis": options.port, "Holdfast": options.port + 1, "Holdfast, `--idle-poll off`": options.port + 1 + NODES}
        start_redis(stack, options.port, data)
        start_cluster(stack, options.program, options.port + 1, data)
        start_cluster(stack, options.program, options.port + 1 + NODES, data, "--idle-poll", "off")
        for port in ports.values():
            warm_up(port)
        print(f"| Busy processes on {os.cpu_count()} cores | Command | Server | Requests per second | Ratio | p99 in ms |")
        print("| --- " * 6 + "|")
        for busy in (0, 2, 4):
            compare(ports, busy, options.seconds or 1, options.rounds)


if __name__ == "__main__":
    main()
