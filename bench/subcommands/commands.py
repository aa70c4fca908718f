"""Compares single SET and GET commands with Redis or other builds."""

import argparse
import itertools
import random
import re
import select
import socket
import statistics
import time
from contextlib import ExitStack
from dataclasses import dataclass

from harness import redis_benchmark, tables
from harness.compare import BYTES, CPU, P50, P99, RATE, SWITCHES, SYNCS, Comparison, Result, Sender
from harness.machine import time_syncs
from harness.options import add_cluster, add_peers, add_rounds, positive, require
from harness.protocol import BenchmarkError, encode
from harness.servers import Server, Testbed

# About the size of a log record with a 256-byte value.
RECORD_BYTES = 300


@dataclass(frozen=True)
class Load:
    command: str
    clients: int
    depth: int

    def __str__(self) -> str:
        return f"{self.command} c{self.clients}" + (f" P{self.depth}" if self.depth > 1 else "")


def parse_loads(text: str) -> list[Load]:
    loads = []
    for name in text.split(","):
        if not (match := re.fullmatch(r"(set|get|lightget)-c([1-9]\d*)(?:-p([1-9]\d*))?", name)):
            raise argparse.ArgumentTypeError(f"'{name}' is not a load such as set-c64, get-c64-p16 or lightget-c16-p500")
        loads.append(Load(match[1].upper(), int(match[2]), int(match[3] or 1)))
    return loads


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--loads", type=parse_loads, default="set-c1,set-c64,set-c64-p16,get-c64,get-c64-p16",
        help="commands, each with its clients and its pipeline depth (default: %(default)s)")
    add("--keys", type=positive, default=redis_benchmark.KEYS, help="the number of keys (default: %(default)s)")
    add("--busy", type=positive, default=0, metavar="N", help="run N processes that spin beside the servers")
    add_rounds(parser, rounds=12, run_seconds=0.5)
    add_peers(parser)
    add_cluster(parser)


def read_lightly(port: int, load: Load, keys: int, seconds: float) -> Result:
    """Sends the same GETs again and again, and only counts the bytes of the replies, so that the client uses almost no CPU time."""
    buffer = bytearray(load.depth * len(b"$%d\r\n%s\r\n" % (len(redis_benchmark.VALUE), redis_benchmark.VALUE)))
    with ExitStack() as stack:
        clients = [stack.enter_context(socket.create_connection(("127.0.0.1", port))) for _ in range(load.clients)]
        batches = {
            client: b"".join(encode("GET", redis_benchmark.key(random.randrange(keys))) for _ in range(load.depth)) for client in clients
        }
        missing = dict.fromkeys(clients, len(buffer))
        began, done = time.perf_counter(), 0
        for client, batch in batches.items():
            client.sendall(batch)
        while missing:
            if not (ready := select.select(list(missing), [], [], 10)[0]):
                raise BenchmarkError("the replies are shorter than expected: a key is missing, or a request failed")
            for client in ready:
                if not (received := client.recv_into(buffer, 0, socket.MSG_TRUNC)):  # Linux drops the bytes instead of copying them.
                    raise BenchmarkError("the connection was closed")
                missing[client] -= received
                if missing[client] == 0:
                    done += load.depth
                    del missing[client]
                    if time.perf_counter() - began < seconds:
                        client.sendall(batches[client])
                        missing[client] = len(buffer)
        return Result(done, time.perf_counter() - began)


def sender_of(load: Load, servers: list[Server], keys: int) -> Sender:
    """Each run goes to the next node. redis-benchmark takes a number of requests, which follows from the rate of the previous run."""
    ports = {server: itertools.cycle(server.ports) for server in servers}
    rates: dict[Server, float] = {}

    def send_requests(server: Server, batches: float) -> Result:
        requests = max(load.clients, round(batches)) * load.depth
        result = redis_benchmark.run(next(ports[server]), load.command, requests, load.clients, load.depth, keys)
        rates[server] = result.operations / result.seconds
        return result

    def send(server: Server, seconds: float) -> Result:
        if load.command == "LIGHTGET":
            return read_lightly(next(ports[server]), load, keys, seconds)
        if server not in rates:
            send_requests(server, 50 * load.clients)
        return send_requests(server, rates[server] * seconds / load.depth)

    return send


def run(options: argparse.Namespace) -> None:
    require("redis-benchmark")
    with Testbed(options) as bed:
        servers = bed.start_compared()
        for server in servers:
            redis_benchmark.fill(server, options.keys)

            # Until the change histories are full, each write touches new memory.
            redis_benchmark.run(server.ports[0], "SET", 3 * options.keys, depth=16, keys=options.keys)
        for _ in range(options.busy):
            bed.spawn(["sh", "-c", "while :; do :; done"])
        comparison = Comparison(servers, options, [RATE, P50, P99, CPU, SWITCHES, BYTES, SYNCS])
        comparison.print_header()
        for load in options.loads:
            comparison.print_row(str(load), sender_of(load, servers, options.keys))
        sync_seconds = statistics.median(time_syncs(bed.folder, options.nodes, RECORD_BYTES, options.seconds))
        print()
        tables.paragraph(f"The disk alone takes {1000 * sync_seconds:.3f} ms (p50) if one thread per node writes a record and syncs it.")
