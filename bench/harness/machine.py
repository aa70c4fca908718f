"""Describes the machine, and measures its disk without a server."""

import os
import platform
import re
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path


def file_system(folder: Path) -> str:
    return subprocess.check_output(["df", "--output=fstype", folder], text=True).split()[-1]


def hardware(folder: Path) -> str:
    models = re.findall(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.M)
    gibibytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return (
        f"{len(os.sched_getaffinity(0))} cores of {models[0] if models else platform.machine()}, {gibibytes:.0f} GiB of memory, "
        f"Linux {platform.release()} and {file_system(folder)}"
    )


def repeat(step: Callable[[int], object], seconds: float, pause: float = 0) -> list[float]:
    """Calls a function with 0, 1, 2 and so on until the time is up, and returns the seconds that each call took."""
    taken: list[float] = []
    end = time.perf_counter() + seconds
    while (began := time.perf_counter()) < end or not taken:
        step(len(taken))
        taken.append(time.perf_counter() - began)
        if pause:
            time.sleep(pause)
    return taken


def time_syncs(folder: Path, threads: int, size: int, seconds: float) -> list[float]:
    """The seconds of each write and sync, while several threads overwrite a file each, as nodes do with their preallocated logs."""
    block, places = os.urandom(size), min(4096, max(1, (32 << 20) // size))
    files = [os.open(folder / f"probe-{thread}", os.O_WRONLY | os.O_CREAT, 0o600) for thread in range(threads)]

    def overwrite(file: int) -> list[float]:
        return repeat(lambda number: write(file, block, number % places * size), seconds)

    def write(file: int, data: bytes, offset: int) -> None:
        os.pwrite(file, data, offset)
        os.fdatasync(file)

    try:
        for file in files:
            write(file, block * places, 0)
        with ThreadPoolExecutor(threads) as pool:
            return [each for taken in pool.map(overwrite, files) for each in taken]
    finally:
        for file in files:
            os.close(file)
