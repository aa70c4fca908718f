"""Reads the CPU time, memory and disk writes of a server's processes from /proc."""

import contextlib
import os
import time
from dataclasses import dataclass
from pathlib import Path

from harness.servers import Server


@dataclass(frozen=True)
class ThreadUse:
    name: str
    nanos: int
    switches: int


def cpu_seconds(server: Server) -> float:
    """The CPU time of all processes since they started, in steps of 10 ms. It includes threads that have ended."""
    return sum(user_and_kernel_seconds(server))


def exact_cpu_seconds(server: Server) -> float:
    """The same in nanosecond steps, from the clock that clock_getcpuclockid(3) returns for each process."""
    return sum(time.clock_gettime(~process.pid << 3 | 2) for process in server.processes)


def user_and_kernel_seconds(server: Server) -> list[float]:
    stats = [Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split() for process in server.processes]
    return [sum(int(fields[column]) for fields in stats) / os.sysconf("SC_CLK_TCK") for column in (11, 12)]


def resident_bytes(server: Server) -> list[int]:
    return [1024 * kibibytes for kibibytes in _field(server, "status", "VmRSS")]


def _field(server: Server, file: str, name: str) -> list[int]:
    return [int(Path(f"/proc/{process.pid}/{file}").read_text().partition(f"\n{name}:")[2].split()[0]) for process in server.processes]


class Meter:
    """What a server has used since this meter was created."""

    def __init__(self, server: Server) -> None:
        self._server = server
        self._threads = self._read_threads()
        self._bytes = sum(_field(server, "io", "write_bytes"))

    def threads(self) -> list[ThreadUse]:
        """The live threads, except for .NET's JIT compiler, which stays busy long after the start."""
        result = []
        for thread, now in self._read_threads().items():
            before = self._threads.get(thread, ThreadUse(now.name, 0, 0))
            if not now.name.startswith(".NET Tiered"):
                result.append(ThreadUse(now.name, now.nanos - before.nanos, now.switches - before.switches))
        return result

    def bytes_written(self) -> int:
        return sum(_field(self._server, "io", "write_bytes")) - self._bytes

    def _read_threads(self) -> dict[str, ThreadUse]:
        threads = {}
        for thread in (thread for process in self._server.processes for thread in Path(f"/proc/{process.pid}/task").iterdir()):
            with contextlib.suppress(OSError):  # The thread has just ended.
                nanos, _, switches = map(int, (thread / "schedstat").read_text().split())
                threads[thread.name] = ThreadUse((thread / "comm").read_text().strip(), nanos, switches)
        return threads
