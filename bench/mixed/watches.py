"""An etcd writer and a watcher. There is no other writer, so a revision's number determines its events."""

import base64
from collections.abc import Generator
from typing import Any

from harness.protocol import BenchmarkError, expect

from mixed.clients import Client, parse_etcd

BATCH = 20
GROUPS = 50
COMPACT_EVERY = 50
MAX_WATCH_LAG = 200
MEAN_REVISIONS_PER_WATCH = 30


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


HEAD = "/mixed/head"
ALL_KEYS = {"key": b64("/mixed/"), "range_end": b64("/mixed0")}

# A key, its value, and the revision that wrote it.
Put = tuple[str, str, int]


def puts_of(revision: int) -> list[Put]:
    keys = [HEAD, *(f"/mixed/{revision % GROUPS}/{i}" for i in range(1, BATCH))]
    return [(key, f"{key} at {revision}", revision) for key in keys]


def decode(pair: Any) -> Put:
    return base64.b64decode(pair["key"]).decode(), base64.b64decode(pair.get("value", "")).decode(), int(pair["mod_revision"])


class Watches:
    def __init__(self) -> None:
        self._written = self._watched = self._compacted = 1
        self._events: Generator[Put, None, None] | None = None

    def write(self, client: Client) -> int:
        if self._written - self._watched >= MAX_WATCH_LAG:
            return 0
        revision = self._written + 1
        # The compare makes retries and late attempts harmless.
        reply = client.etcd("kv/txn", {
            "compare": [{"key": b64(HEAD), "target": "MOD", "result": "LESS", "mod_revision": revision}],
            "success": [{"request_put": {"key": b64(key), "value": b64(value)}} for key, value, _ in puts_of(revision)],
        })
        expect("the etcd revision", int(reply["header"]["revision"]), revision)
        self._written = revision
        if self._watched >= self._compacted + COMPACT_EVERY:
            self.verify(client)
            self._compact(client)
        return BATCH

    def watch(self, client: Client) -> int:
        """Checks the events of all acknowledged revisions."""
        revisions = range(self._watched + 1, self._written + 1)
        for revision in revisions:
            client.retry(lambda: self._check_next_revision(client))
            self._watched = revision
        return len(revisions) * BATCH

    def verify(self, client: Client) -> None:
        revisions = range(max(2, self._written - GROUPS), self._written + 1)
        expected = {put[0]: put for revision in revisions for put in puts_of(revision)}
        stored = set(map(decode, client.etcd("kv/range", ALL_KEYS).get("kvs", [])))
        expect("the list of missing or unexpected etcd values", sorted(stored ^ set(expected.values()))[:10], [])

    def _compact(self, client: Client) -> None:
        self._compacted = self._watched
        try:
            client.etcd("kv/compaction", {"revision": self._compacted})
        except BenchmarkError as error:
            if "has been compacted" not in str(error):  # By an attempt whose reply was lost.
                raise

    def _check_next_revision(self, client: Client) -> None:
        events, self._events = self._events or watch_from(client, self._watched + 1), None
        for put in puts_of(self._watched + 1):
            expect("the next etcd event", next(events), put)
        if client.random.randrange(MEAN_REVISIONS_PER_WATCH):
            self._events = events
        else:
            events.close()


def watch_from(client: Client, revision: int) -> Generator[Put, None, None]:
    with client.etcd_stream("watch", {"create_request": {**ALL_KEYS, "start_revision": revision}}) as response:
        while (line := response.readline()).endswith(b"\n"):
            result = parse_etcd(line)["result"]
            if result.get("canceled"):
                raise BenchmarkError(f"the watch from revision {revision} was canceled: {result}")
            yield from (decode(event["kv"]) for event in result.get("events", []))
    raise ConnectionError("the watch was closed")
