"""Workloads that run the real BullMQ, in a Node.js process that bullmq-driver.js controls."""

import json
import os
import select
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness.load import DRAIN_SECONDS, Request
from harness.options import ROOT
from harness.protocol import BenchmarkError, expect

from workloads.workload import Workload

VERSION = "6.9.14"
IOREDIS_VERSION = "6.2.0"


class Driver:
    """One process for all BullMQ workloads and both servers, so that Node.js has compiled the same code for each."""

    def __init__(self) -> None:
        self._process: subprocess.Popen[str] | None = None

    def send(self, **command: Any) -> dict[str, Any]:
        process = self._process = self._process or self._start()
        assert process.stdout is not None
        print(json.dumps(command), file=process.stdin, flush=True)
        readable, _, _ = select.select([process.stdout], [], [], command.get("seconds", 0) + 2 * DRAIN_SECONDS)
        line = process.stdout.readline() if readable else ""
        reply: dict[str, Any] = json.loads(line) if line else {"error": "the BullMQ driver does not reply"}
        if "error" in reply:
            self.stop()
            raise BenchmarkError(reply["error"])
        return reply

    def stop(self) -> None:
        if self._process:
            self._process.kill()
            self._process.wait()
            self._process = None

    @staticmethod
    def _start() -> "subprocess.Popen[str]":
        folder = ROOT / ".build" / f"bullmq-{VERSION}-ioredis-{IOREDIS_VERSION}"
        if not (folder / "node_modules" / "bullmq" / "package.json").exists():
            folder.mkdir(parents=True, exist_ok=True)
            packages = [f"bullmq@{VERSION}", f"ioredis@{IOREDIS_VERSION}"]
            install = ["npm", "install", "--prefix", str(folder), "--no-audit", "--no-fund", "--omit=optional", *packages]
            if subprocess.run(install, stdout=subprocess.DEVNULL).returncode != 0:
                raise BenchmarkError("npm could not install BullMQ")
        return subprocess.Popen(
            ["node", Path(__file__).with_name("bullmq-driver.js")],
            env={**os.environ, "NODE_PATH": str(folder / "node_modules")},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )


DRIVER = Driver()


class Tagged(Workload):
    """BullMQ with empty jobs in the queue `{mails}`. A producer and a worker (16 jobs in flight) connect to a follower node."""

    name = "bullmq-tag"
    queue = "{mails}"
    workers = 1
    takes_waitaof = False

    def prepare(self) -> Iterator[Request]:
        ports = self.server.ports_with_leader_last(b"mails")
        self.ports = [ports[i % len(ports)] for i in range(self.workers)]
        return iter(())

    def run(self, seconds: float) -> tuple[int, float]:
        DRIVER.send(action="open", name=self.queue, ports=self.ports)
        reply = DRIVER.send(action="run", seconds=seconds, drainSeconds=DRAIN_SECONDS)
        DRIVER.send(action="close")
        return reply["done"], reply["elapsed"]

    def finish(self) -> None:
        expect("the number of waiting jobs", self.call("LLEN", f"bull:{self.queue}:wait"), 0)


class TaggedThree(Tagged):
    """BullMQ with the queue `{mails}`, and workers connected to three nodes."""

    name = "bullmq-tag-3"
    workers = 3


class Plain(Tagged):
    """BullMQ with the queue `mails`, whose keys are in many partitions, and one worker."""

    name = "bullmq-plain"
    queue = "mails"


class PlainThree(Plain):
    """BullMQ with the queue `mails`, and workers connected to three nodes."""

    name = "bullmq-plain-3"
    workers = 3
