"""Runs background work, and checks for failures whenever the main thread waits."""

import threading
import time
from collections.abc import Callable

from harness.protocol import BenchmarkError

TICK_SECONDS = 0.1
MAX_TICK_SECONDS = 2

# Far longer than any step takes on a busy machine, so that only a hang exceeds it.
HANG_SECONDS = 600


class Supervisor:
    def __init__(self) -> None:
        # The running time. It leaves out suspensions of this process.
        self.seconds = 0.0
        self.suspensions = 0
        self.on_tick: list[Callable[[], None]] = []
        self._last_tick = time.monotonic()
        self._failures: list[str] = []

    def start(self, name: str, work: Callable[[], object]) -> threading.Thread:
        def run() -> None:
            try:
                work()
            except Exception as error:
                self._failures.append(f"{name}: {error if isinstance(error, BenchmarkError) else repr(error)}")

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread

    def finish(self, name: str, work: Callable[[], object]) -> None:
        thread = self.start(name, work)
        self.wait_for(name, lambda: not thread.is_alive())

    def wait_for(self, what: str, condition: Callable[[], bool]) -> None:
        deadline = self.seconds + HANG_SECONDS
        while not condition():
            if self.seconds > deadline:
                raise BenchmarkError(f"waited {HANG_SECONDS} s for {what}")
            self._tick()
        self._tick()

    def sleep(self, seconds: float) -> None:
        end = self.seconds + seconds
        while self.seconds < end:
            self._tick()

    def _tick(self) -> None:
        time.sleep(TICK_SECONDS)
        before, self._last_tick = self._last_tick, time.monotonic()
        self.seconds += min(self._last_tick - before, MAX_TICK_SECONDS)
        self.suspensions += self._last_tick - before > MAX_TICK_SECONDS
        for action in self.on_tick:
            action()
        if self._failures:
            raise BenchmarkError(self._failures[0])
