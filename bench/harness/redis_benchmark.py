"""Runs redis-benchmark, and writes the keys that it reads."""

import csv
import subprocess

from harness.compare import P50, P99, Result
from harness.protocol import BenchmarkError, encode
from harness.servers import Server

KEYS = 100_000
VALUE = b"x" * 256


def key(number: int) -> bytes:
    return b"key:%012d" % number


def fill(server: Server, keys: int) -> None:
    server.connection.pipeline(encode("SET", key(number), VALUE) for number in range(keys))


def command(port: int, tests: str, requests: int, clients: int = 64, depth: int = 1, keys: int = KEYS) -> list[str]:
    shape = ["-t", tests, "-n", requests, "-c", clients, "-P", depth, "-r", keys, "-d", len(VALUE)]
    return ["redis-benchmark", "-h", "127.0.0.1", "-p", str(port), "--csv", *map(str, shape)]


def run(port: int, tests: str, requests: int, clients: int = 64, depth: int = 1, keys: int = KEYS) -> Result:
    """Returns the result of the last of the tests."""
    ended = subprocess.run(command(port, tests, requests, clients, depth, keys), capture_output=True, text=True, timeout=600)
    if ended.returncode != 0 or "Error from server" in ended.stdout + ended.stderr:
        raise BenchmarkError(f"redis-benchmark failed: {ended.stderr[-500:] or ended.stdout[-500:]}")
    *_, last = csv.DictReader(ended.stdout.splitlines())

    # Its clock has steps of a millisecond.
    seconds = max(0.001, requests / float(last["rps"]))
    return Result(requests, seconds, {P50: float(last["p50_latency_ms"]), P99: float(last["p99_latency_ms"])})
