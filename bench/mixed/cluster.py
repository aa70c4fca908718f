"""A cluster whose nodes stop and start one by one, each with its own log."""

import json
import signal
import subprocess
import time
from collections.abc import Callable, Sequence

from harness.options import Build
from harness.protocol import BenchmarkError, expect
from harness.servers import Holdfast, Testbed, http_get

from mixed.clients import RETRY_SECONDS, RETRYABLE
from mixed.supervisor import Supervisor

TRANSIENT_SECONDS = 30


class Cluster(Holdfast):
    def __init__(self, bed: Testbed, supervisor: Supervisor, build: Build, nodes: int, *flags: str, backups: str = "backups") -> None:
        self.backups = bed.folder / backups
        self.backups.mkdir(exist_ok=True)
        super().__init__(bed, build, nodes, "--backups", str(self.backups), *flags)
        self.nodes = range(nodes)
        self.running: dict[int, subprocess.Popen[bytes]] = {}
        self._supervisor = supervisor
        supervisor.on_tick.append(self._check_running)

    def start(self) -> None:
        """Starts the nodes that are down. Only the main thread may call this, because a node ends with the thread that started it."""
        for node in self.nodes:
            if node not in self.running:
                with (self.bed.folder / f"node-{node}-port-{self.ports[node]}.log").open("ab") as log:
                    self.running[node] = self.bed.spawn(self.command(node), log)
        self.poll("all nodes to be ready", lambda: [http_get(port, "/health/ready") for port in self.ports])

    def stop(self, nodes: Sequence[int], how: signal.Signals) -> None:
        self._check_running()
        processes = {node: self.running.pop(node) for node in nodes}
        for process in processes.values():
            process.send_signal(how)
        self._supervisor.wait_for(f"nodes {nodes} to exit", lambda: all(process.poll() is not None for process in processes.values()))
        for node, process in processes.items():
            expect(f"the exit status of node {node} after {how.name}", process.returncode, 0 if how == signal.SIGTERM else -how)

    def poll(self, what: str, request: Callable[[], object]) -> None:
        """Repeats a request until it succeeds with a true result."""

        def succeeds() -> bool:
            try:
                return bool(request())
            except (*RETRYABLE, BenchmarkError):
                return False

        def repeat() -> None:
            while not succeeds():
                time.sleep(RETRY_SECONDS)

        self._supervisor.finish(what, repeat)

    def system_leader(self) -> int:
        leaders: list[int] = []

        def all_agree() -> bool:
            leaders[:] = {json.loads(http_get(port, "/v1/cluster"))["system"].get("leader") for port in self.ports}
            return len(leaders) == 1 and leaders[0] in self.nodes

        self.poll("a leader of the system group", all_agree)
        return leaders[0]

    def administer(self, *arguments: object, transient: str | None = None) -> None:
        """Runs a client command. It is repeated only after the transient error, or a suspension, which can make it time out."""
        deadline = self._supervisor.seconds + TRANSIENT_SECONDS
        while True:
            suspensions = self._supervisor.suspensions
            if (error := self._run_client(arguments)) is None:
                return
            is_transient = transient is not None and transient in error and self._supervisor.seconds < deadline
            if not is_transient and self._supervisor.suspensions == suspensions:
                raise BenchmarkError(f"holdfast {arguments[0]} failed: {error[-1000:]}")
            self._supervisor.sleep(RETRY_SECONDS)

    def _run_client(self, arguments: Sequence[object]) -> str | None:
        """Returns the output if the command has failed."""
        log = self.bed.folder / "command.log"
        with log.open("wb") as output:
            process = self.bed.spawn([*self.program, *arguments], output)
        self._supervisor.wait_for(f"holdfast {arguments[0]}", lambda: process.poll() is not None)
        return None if process.returncode == 0 else log.read_text()

    def _check_running(self) -> None:
        for node, process in self.running.items():
            if process.poll() is not None:
                raise BenchmarkError(f"node {node} on port {self.ports[node]} exited by itself with status {process.returncode}")
