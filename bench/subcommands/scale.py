"""Measures the CPU time per request with the usual numbers of keys and connections, and with ten times as many."""

import argparse
import statistics

from harness import redis_benchmark, tables
from harness.compare import CPU, OPERATIONS, Result, describe, measure_rounds, warm_up
from harness.options import add_cluster, add_peer, add_rounds, only_build, positive, require
from harness.protocol import expect
from harness.servers import Holdfast, ReplicatedRedis, Server, Testbed

from subcommands.commands import Load, sender_of

FACTOR = 10


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--keys", type=positive, default=redis_benchmark.KEYS, help="the usual number of keys (default: %(default)s)")
    add("--clients", type=positive, default=64, help="the usual number of connections (default: %(default)s)")
    add_rounds(parser, rounds=2, run_seconds=1.25, warm=0.25)
    add_peer(parser)
    add_cluster(parser)


def cpu_micros(servers: list[Server], load: Load, keys: int, options: argparse.Namespace) -> list[float]:
    """Each run opens new connections, so the CPU time of a run with one PING per connection is subtracted."""

    def connect(server: Server, _: float) -> Result:
        return redis_benchmark.run(server.ports[0], "PING_MBULK", load.clients, load.clients)

    send = sender_of(load, servers, keys)
    warm_up(servers, send, options.warm)
    pings = measure_rounds(servers, connect, options)
    overhead = {server: min(run[CPU] * run[OPERATIONS] for run in pings[server]) for server in servers}
    measured = measure_rounds(servers, send, options)
    return [statistics.median(run[CPU] - overhead[server] / run[OPERATIONS] for run in measured[server]) for server in servers]


def run(options: argparse.Namespace) -> None:
    require("redis-benchmark", options.peer)
    with Testbed(options) as bed:
        cluster = bed.start(Holdfast(bed, only_build(options), options.nodes))
        servers = [cluster, bed.start(ReplicatedRedis(bed, options.peer))]
        cluster.wait_until_balanced()
        tables.paragraph(f"{describe(servers, options)} Each is the CPU time per request in µs, for all server processes together.")
        print()
        tables.header("Keys", "Connections", "`SET`, Holdfast", "`SET`, Redis", "`GET`, Holdfast", "`GET`, Redis")

        # Until the change histories are full, each write touches new memory.
        redis_benchmark.run(cluster.ports[0], "SET", 3 * options.keys, depth=16, keys=options.keys)
        for keys in options.keys, FACTOR * options.keys:
            for server in servers:
                redis_benchmark.fill(server, keys)
            for server in servers:
                server.wait_for_snapshots()
            for clients in options.clients, FACTOR * options.clients:
                loads = [Load(command, clients, 1) for command in ("SET", "GET")]
                tables.row(keys, clients, *[micros for load in loads for micros in cpu_micros(servers, load, keys, options)])
            for server in servers:
                expect(f"the number of keys in {server.name}", server.connection.call("DBSIZE"), keys)
            cluster.retry(cluster.check_replicas)
