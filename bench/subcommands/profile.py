"""Records the profile with which the compiler optimizes the native executable."""

import argparse
import contextlib
import subprocess
from collections.abc import Callable
from pathlib import Path

from harness import redis_benchmark
from harness.options import ROOT, Build, add_location, positive, require, seconds
from harness.protocol import Connection, encode, expect, multi
from harness.servers import Holdfast, Testbed
from workloads import WORKLOADS, bullmq, documents, search

from subcommands import etcd

KEYS = 10_000

# All methods start as instrumented code and are never recompiled, so that the counts cover the whole run. The numbers are hexadecimal.
INSTRUMENTATION = {
    "DOTNET_WritePGOData": "1",
    "DOTNET_ReadyToRun": "0",
    "DOTNET_TieredPGO": "1",
    "DOTNET_TieredPGO_InstrumentOnlyHotCode": "0",
    "DOTNET_JitCollect64BitCounts": "1",
    "DOTNET_TC_CallCountingDelayMs": "1000000",
    "DOTNET_TC_OnStackReplacement_InitialCounter": "7fffffff",
}

# Common commands that the other loads leave out. The compiler doesn't optimize a branch that the profile has never seen taken.
COMMON_COMMANDS = [
    "SET @text one NX PX 60000", "SETEX @text 60 two", "EXISTS @text", "PTTL @text", "TYPE @text", "INCRBY @count 2",
    "HMSET @hash state new tries 0", "HINCRBY @hash tries 1", "HGET @hash state", "HMGET @hash state other", "HEXISTS @hash other",
    "HGETALL @hash", "HDEL @hash tries", "RPUSH @list a b", "LLEN @list", "LINDEX @list -1", "RPOPLPUSH @list @taken", "LREM @taken -1 b",
    "LTRIM @list 0 9", "SADD @set a b", "SISMEMBER @set a", "SMEMBERS @set", "SREM @set a", "ZADD @ranks 1 a 2 b", "ZSCORE @ranks a",
    "ZRANGEBYSCORE @ranks 0 5 LIMIT 0 10", "ZREM @ranks a", "XADD @events MAXLEN ~ 100 * event done", "DEL @text @hash",
]


def send_etcd_requests(cluster: Holdfast, options: argparse.Namespace) -> None:
    for load in etcd.FILL, *(etcd.LOADS[name] for name in ("page", "compact", "put", "get")):
        etcd.send(options.etcd_client, cluster, load, KEYS, "--seconds", 2 * options.seconds)


def send_http_and_native_requests(cluster: Holdfast, options: argparse.Namespace) -> None:
    # The client must not be instrumented.
    client = ["dotnet", options.program, "bench", "--endpoint", cluster.endpoints, "--keys", str(KEYS), "--warmup", "0s"]
    for protocol in "native", "http":
        shape = ["--protocol", protocol, "--duration", f"{3000 * options.seconds:.0f}ms"]
        subprocess.run([*client, *shape], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True, timeout=600)


def send_commands(cluster: Holdfast, options: argparse.Namespace) -> None:
    for port in cluster.ports:
        tests = "incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,lrange_100,mset"
        redis_benchmark.run(port, tests, round(500 * options.seconds), clients=50)
        for clients, depth, rate in (1, 1, 250), (64, 16, 30_000), (64, 1, 10_000):
            redis_benchmark.run(port, "set,get", round(rate * options.seconds), clients, depth)
        with contextlib.closing(Connection(port)) as connection:
            send_common_commands(connection, max(1, round(20 * options.seconds)))


def send_common_commands(connection: Connection, rounds: int) -> None:
    """Sends them one at a time, in a transaction and in a script, with and without a hash tag."""
    calls = ["redis.call('" + "', '".join(command.split()) + "')" for command in COMMON_COMMANDS]
    sha = connection.call("SCRIPT", "LOAD", " ".join(calls).replace("'@", "KEYS[1] .. '"))
    prefixes = [f"{{common}}:{i}:" for i in range(5)] + [f"common:{i}:" for i in range(5)]
    for number in range(rounds):
        commands = [encode(*command.replace("@", prefixes[number % len(prefixes)]).split()) for command in COMMON_COMMANDS]
        connection.pipeline(commands, depth=1)
        connection.socket.sendall(multi(*commands))
        for _ in range(len(commands) + 2):
            connection.read()
        connection.pipeline(encode("EVALSHA", sha, 1, prefix) for prefix in prefixes)


def run_applications(cluster: Holdfast, options: argparse.Namespace) -> None:
    # BullMQ is left out, so that it shows how the profile works for an application that it has not seen.
    for kind in WORKLOADS + documents.PROFILED + search.PROFILED:
        if not issubclass(kind, bullmq.Tagged):
            workload = kind(cluster)
            workload.run(options.seconds)
            workload.finish()


PHASES: dict[str, Callable[[Holdfast, argparse.Namespace], None]] = {
    "etcd": send_etcd_requests,
    "http": send_http_and_native_requests,
    "commands": send_commands,
    "applications": run_applications,
}


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--program", metavar="PATH", help="the holdfast.dll of a JIT build (default: the one that ./holdfast runs)")
    add("--converter", metavar="PATH", help="a built Holdfast.Bench.Profile.dll (default: build this checkout's)")
    add("--output", default=ROOT / "src/tools/Holdfast.Cli/holdfast.mibc", metavar="PATH", help="(default: the committed profile)")
    add("--only", nargs="+", choices=PHASES, default=list(PHASES), metavar="PHASE", help=f"some of: {', '.join(PHASES)}")
    add("--seconds", type=seconds, default=2, help="the length of each workload; the other loads scale with it (default: %(default)s)")
    add("--nodes", type=positive, default=3, help="Holdfast processes (default: %(default)s)")
    etcd.add_client(parser)
    add_location(parser)


def jit_program() -> str:
    subprocess.run([ROOT / "holdfast", "--version"], stdout=subprocess.DEVNULL, check=True)  # Builds it if its sources have changed.
    return str(ROOT / ".build/program" / (ROOT / ".build/current").read_text().strip() / "holdfast.dll")


def run(options: argparse.Namespace) -> None:
    require("redis-benchmark", *([options.etcd_client] if "etcd" in options.only else []))
    options.program = options.program or jit_program()
    with Testbed(options) as bed:
        variables = [f"{name}={value}" for name, value in INSTRUMENTATION.items()]
        with_own_file = ["sh", "-c", 'DOTNET_PGODataPath="$0/$$.recording" exec "$@"', str(bed.folder)]
        build = Build("Holdfast", ["env", *variables, *with_own_file, "dotnet", options.program], ["--election-timeout", "2s"])
        cluster = Holdfast(bed, build, options.nodes)

        # Each start loads the data of the earlier phases, and each node writes its recording on exit.
        for phase in options.only:
            print(f"recording {phase}", flush=True)
            cluster.start()
            PHASES[phase](cluster, options)
            cluster.shut_down()
        recordings = sorted(bed.folder.glob("*.recording"))
        expect("the number of recordings", len(recordings), options.nodes * len(options.only))
        project = ["run", "--project", ROOT / "bench/Holdfast.Bench.Profile", "-c", "Release", "--"]
        converter = [options.converter] if options.converter else project
        subprocess.run(["dotnet", *map(str, [*converter, Path(options.program).parent, options.output, *recordings])], check=True)
