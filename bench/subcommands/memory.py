"""Measures the resident memory of Holdfast and Redis with many small keys."""

import argparse
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing

from harness import tables
from harness.meters import resident_bytes
from harness.options import add_cluster, add_peers, builds, peers, positive, require, seconds
from harness.protocol import Connection, expect
from harness.servers import Holdfast, Redis, Server, Testbed

MEGABYTE = 1e6
STRING = b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$16\r\nvalue-0123456789\r\n"
FIELDS = b"".join(b"$6\r\nfield%d\r\n$16\r\nvalue-0123456789\r\n" % field for field in range(5))
HASH = b"*12\r\n$4\r\nHSET\r\n$16\r\nkey:%012d\r\n" + FIELDS


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--keys", type=positive, nargs="+", default=[10**6, 10**7], help="the numbers of keys to measure at (default: 1 and 10 million)")
    add("--hashes", action="store_true", help="write hashes of five fields instead of strings")
    add("--idle", type=seconds, default=25, help="seconds to wait before each measurement (default: %(default)s)")
    add_peers(parser)
    add_cluster(parser, nodes=1)


def batches(template: bytes, first: int, end: int) -> Iterator[bytes]:
    """Writes to distinct keys. They are not in key order, which would favor Holdfast's ordered index."""
    for start in range(first, end, 10_000):
        yield b"".join([template % (i * 618_033_988_749 % 10**12) for i in range(start, min(start + 10_000, end))])


def load(server: Server, template: bytes, first: int, end: int) -> None:
    command = ["redis-cli", "-h", "127.0.0.1", "-p", str(server.ports[0]), "--pipe"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as pipe:
        assert pipe.stdin is not None
        pipe.stdin.writelines(batches(template, first, end))
    expect("the exit status of redis-cli", pipe.returncode, 0)


def stages(server: Server, options: argparse.Namespace) -> Iterator[tuple[str, int]]:
    """Takes the server through each stage, and yields its name and the number of keys."""
    server.start()
    yield "Empty", 0
    keys = 0
    for count in sorted(options.keys):
        load(server, HASH if options.hashes else STRING, keys, count)
        keys = count
        yield f"{keys:,} {'hashes' if options.hashes else 'strings'}", keys
    if isinstance(server, Redis):
        server.connection.call("SAVE")
    server.kill()
    server.start()
    yield "After a restart", keys
    server.connection.call("FLUSHALL")
    yield "After FLUSHALL", 0


def measure(server: Server, options: argparse.Namespace) -> None:
    """Clients use the first node, and the last one is measured."""
    empty = 0
    for stage, keys in stages(server, options):
        at_once = resident_bytes(server)[-1]
        time.sleep(options.idle)
        resident = resident_bytes(server)[-1]
        empty = empty or resident
        expect("the number of keys", server.connection.call("DBSIZE"), keys)
        with closing(Connection(server.ports[-1])) as last:
            used = int(last.info("memory")["used_memory"])
        tables.row(server.name, stage, at_once / MEGABYTE, resident / MEGABYTE, used / MEGABYTE, (resident - empty) / keys if keys else "")
    server.kill()


def run(options: argparse.Namespace) -> None:
    require("redis-cli")
    with Testbed(options) as bed:
        others = [Redis(bed, program, flags=()) for program in peers(options)]
        clusters = [Holdfast(bed, build, options.nodes) for build in builds(options)]
        tables.header("Server", "Stage", "Resident MB, at once", "Resident MB, idle", "used_memory MB", "Growth per key, bytes")
        for server in [*clusters, *others]:
            measure(server, options)
