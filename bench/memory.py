"""Measures the resident memory of Holdfast, Redis or Valkey with many small keys. The method is in README.md."""
import argparse
import shlex
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

MEGABYTE = 1e6
START_SECONDS = 120
STRING = b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$16\r\nvalue-0123456789\r\n"
FIELDS = b"".join(b"$6\r\nfield%d\r\n$16\r\nvalue-0123456789\r\n" % field for field in range(5))
HASH = b"*12\r\n$4\r\nHSET\r\n$16\r\nkey:%012d\r\n" + FIELDS


def commands(template: bytes, first: int, end: int) -> Iterator[bytes]:
    """Batches of writes to distinct keys. They are not in key order, which would favor Holdfast's ordered index."""
    for start in range(first, end, 10_000):
        yield b"".join([template % (i * 618_033_988_749 % 10**12) for i in range(start, min(start + 10_000, end))])


class Server:
    """The processes of one store. Clients use the first one, and the last one is measured."""

    def __init__(self, options: argparse.Namespace, folder: str) -> None:
        self.options = options
        self.ports = [options.port + i for i in range(options.nodes)]
        self.folder = folder
        self.processes: list[subprocess.Popen[bytes]] = []
        self.empty_bytes = 0

    def command(self, port: int) -> list[str]:
        program = shlex.split(self.options.program)
        if self.options.peer:
            return [*program, "--port", str(port), "--bind", "127.0.0.1", "--dir", self.folder, "--save", ""]
        peers = ",".join(f"127.0.0.1:{other}" for other in self.ports if other != port)
        node = ["--id", str(port - self.ports[0]), "--port", str(port), "--data", f"{self.folder}/{port}"]
        return [*program, "server", *node, *(["--peers", peers] if peers else []), *shlex.split(self.options.flags)]

    def start(self) -> None:
        log = Path(self.folder, "log")
        with log.open("ab") as output:
            self.processes = [subprocess.Popen(self.command(port), stdout=output, stderr=output) for port in self.ports]
        deadline = time.monotonic() + START_SECONDS
        while not self.call(self.ports[0], "DBSIZE").isdigit():
            if time.monotonic() > deadline or any(process.poll() is not None for process in self.processes):
                raise SystemExit("a server did not start: " + log.read_text(errors="replace")[-800:])
            time.sleep(0.5)

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()

    @staticmethod
    def call(port: int, *words: str) -> str:
        return subprocess.run(["redis-cli", "-p", str(port), *words], capture_output=True, text=True, check=False).stdout.strip()

    def load(self, template: bytes, first: int, end: int) -> None:
        with subprocess.Popen(["redis-cli", "-p", str(self.ports[0]), "--pipe"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as pipe:
            assert pipe.stdin is not None
            pipe.stdin.writelines(commands(template, first, end))
        if pipe.returncode != 0:
            raise SystemExit("a write failed")

    def resident_bytes(self) -> int:
        return 1024 * int(Path(f"/proc/{self.processes[-1].pid}/status").read_text().partition("VmRSS:")[2].split()[0])

    def report(self, stage: str, keys: int) -> None:
        """Prints a row, after the server has been idle for a while."""
        at_once = self.resident_bytes()
        time.sleep(self.options.idle)
        resident = self.resident_bytes()
        self.empty_bytes = self.empty_bytes or resident
        if (found := self.call(self.ports[0], "DBSIZE")) != str(keys):
            raise SystemExit(f"expected {keys} keys, but DBSIZE returned {found}")
        info = self.call(self.ports[-1], "INFO", "memory")
        used = int(info.partition("used_memory:")[2].split()[0])
        sizes = " | ".join(f"{size / MEGABYTE:.0f}" for size in (at_once, resident, used))
        growth = f"{(resident - self.empty_bytes) / keys:.0f}" if keys else ""
        print(f"| {stage} | {sizes} | {growth} |", flush=True)
        if self.options.info:
            print(*(line for line in info.split() if line.startswith("mem_")), flush=True)


def measure(server: Server, options: argparse.Namespace) -> None:
    print("| Stage | Resident MB, at once | Resident MB, idle | used_memory MB | Growth per key, bytes |\n" + "| --- " * 5 + "|")
    server.start()
    server.report("Empty", 0)
    keys = 0
    for count in options.keys:
        server.load(HASH if options.hashes else STRING, keys, count)
        keys = count
        server.report(f"{keys:,} {'hashes' if options.hashes else 'strings'}", keys)
    if options.restart:
        if options.peer:
            server.call(server.ports[0], "SAVE")
        server.close()
        server.start()
        server.report("After a restart", keys)
    server.call(server.ports[0], "FLUSHALL")
    server.report("After FLUSHALL", 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("program", help="the command that starts the server, such as ./holdfast or redis-server")
    parser.add_argument("--peer", action="store_true", help="the program is Redis or Valkey")
    parser.add_argument("--keys", type=int, nargs="+", default=[1_000_000, 10_000_000], help="the rising numbers of keys to measure at")
    parser.add_argument("--hashes", action="store_true", help="write hashes of five fields instead of strings")
    parser.add_argument("--restart", action="store_true", help="also kill and restart the server before FLUSHALL")
    parser.add_argument("--nodes", type=int, default=1, help="the number of Holdfast nodes")
    parser.add_argument("--flags", default="", help="more flags for Holdfast, such as --flags='--fsync off'")
    parser.add_argument("--idle", type=float, default=25, help="seconds to wait before each measurement")
    parser.add_argument("--info", action="store_true", help="also print the mem_ fields of INFO")
    parser.add_argument("--port", type=int, default=7400, help="the first port")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, closing(Server(options, folder)) as server:
        measure(server, options)


if __name__ == "__main__":
    main()
