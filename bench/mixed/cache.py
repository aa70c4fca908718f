"""A cache that is larger than the memory limit. It writes most of the run's bytes."""

from collections import defaultdict
from collections.abc import Sequence

from harness.protocol import BenchmarkError, encode

from mixed.clients import Client

KEYS = 100_000
HOT_KEYS = 500
BATCH = 60
TTL_SECONDS = 600


def value_of(key: int, version: int) -> bytes:
    """Between 1 and 31 KiB."""
    return b"%015d %015d " % (version, key) * (32 + (key + version) * 37 % 960)


class Cache:
    def __init__(self) -> None:
        self.hits = 0
        self._version = 0
        self._current: dict[int, int] = {}

        # The versions whose writes were not acknowledged. Each may take effect once, at any time.
        self._unknown: defaultdict[int, set[int]] = defaultdict(set)

    def use(self, client: Client) -> int:
        hot = client.random.sample(range(HOT_KEYS), BATCH)
        cold = client.random.sample(range(HOT_KEYS, KEYS), BATCH)
        self.hits += len(self._read(client, hot + cold))
        written = hot[: BATCH // 4] + cold
        client.retry(lambda: self._write(client, written))
        return 2 * BATCH + len(written)

    def verify(self, client: Client) -> dict[int, int]:
        """Returns the versions of all cached keys."""
        keys = sorted(self._current.keys() | self._unknown.keys())
        return {key: version for i in range(0, len(keys), 200) for key, version in self._read(client, keys[i : i + 200]).items()}

    def _write(self, client: Client, keys: Sequence[int]) -> None:
        self._version += 1
        for key in keys:
            self._unknown[key].add(self._version)
        client.send_once([encode("SET", f"cache:{key}", value_of(key, self._version), "EX", TTL_SECONDS) for key in keys])
        for key in keys:
            self._confirm(key, self._version)

    def _confirm(self, key: int, version: int) -> None:
        self._unknown[key].discard(version)
        self._current[key] = version

    def _read(self, client: Client, keys: Sequence[int]) -> dict[int, int]:
        hits = {}
        for key, value in zip(keys, client.pipeline([encode("GET", f"cache:{key}") for key in keys]), strict=True):
            if value is None:
                continue
            if not value[:15].isdigit() or value != value_of(key, version := int(value[:15])):
                raise BenchmarkError(f"cache:{key} has a foreign or damaged value: {value[:64]!r}")
            if version != self._current.get(key) and version not in self._unknown[key]:
                raise BenchmarkError(f"cache:{key} has the stale version {version} instead of {self._current.get(key)}")
            self._confirm(key, version)
            hits[key] = version
        return hits
