"""A small RESP client."""

import contextlib
import itertools
import re
import socket
from collections.abc import Iterable
from typing import Any

Argument = bytes | str | int

TIMEOUT_SECONDS = 120


class BenchmarkError(Exception):
    """A benchmark can't run, a server returned an error, or its data doesn't match its replies."""


def expect(what: str, actual: object, expected: object) -> None:
    if actual != expected:
        raise BenchmarkError(f"{what} is {actual!r} instead of {expected!r}")


def encode(*arguments: object) -> bytes:
    parts = [argument if isinstance(argument, bytes) else str(argument).encode() for argument in arguments]
    return b"*%d\r\n" % len(parts) + b"".join([b"$%d\r\n%s\r\n" % (len(part), part) for part in parts])


def multi(*commands: bytes) -> bytes:
    return encode("MULTI") + b"".join(commands) + encode("EXEC")


def is_complete(data: bytes) -> bool:
    """Whether the data holds one whole reply. Values must have no line breaks."""
    lines = iter(data.split(b"\r\n")[:-1])
    missing = 1
    for line in lines:
        missing -= 1
        if line[0] == 42:  # *
            missing += max(0, int(line[1:]))
        elif line[0] == 36 and line[1] != 45 and next(lines, None) is None:  # $, but not $-1
            return False
    return missing == 0


class Connection:
    """A blocking connection, for setting up and checking data."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=TIMEOUT_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = self.socket.makefile("rb")

    def call(self, *arguments: Argument) -> Any:
        self.socket.sendall(encode(*arguments))
        return self.read()

    def info(self, *sections: str) -> dict[str, str]:
        return dict(re.findall(r"^(\w+):(\S+)", self.call("INFO", *sections).decode(), re.M))

    def pipeline(self, commands: Iterable[bytes], depth: int = 500) -> None:
        remaining = iter(commands)
        while batch := list(itertools.islice(remaining, depth)):
            self.socket.sendall(b"".join(batch))
            for _ in batch:
                self.read()

    def read(self) -> Any:
        line = self._input.readline()
        kind, rest = line[:1], line[1:-2]
        if kind in (b"-", b""):
            raise BenchmarkError(rest.decode(errors="replace") or "the connection was closed")
        if kind == b"$":
            return None if int(rest) < 0 else self._input.read(int(rest) + 2)[:-2]
        if kind == b"*":
            return None if int(rest) < 0 else [self.read() for _ in range(int(rest))]
        return int(rest) if kind == b":" else rest

    def drain(self) -> None:
        """Waits until the server has dropped the connection. Until then, a blocking pop in flight could take the next run's work."""
        self.socket.settimeout(TIMEOUT_SECONDS)
        self.socket.shutdown(socket.SHUT_WR)
        with contextlib.suppress(ConnectionResetError):
            while self.socket.recv(65536):
                pass

    def close(self) -> None:
        self._input.close()
        self.socket.close()
