"""The steps of one seed: each request goes to both stores, and their replies and watch events must be equal."""

import http.client
import time

from generator import Generator, State
from messages import ENUMS, EVERYTHING, Mismatch
from replies import first_difference, normalize
from stores import Watcher


class Run:
    def __init__(self, stores, seed, counts):
        self.stores, self.counts, self.state = stores, counts, State()
        self.generator = Generator(seed, self.state)
        self.full_watchers = []

    def require_equal(self, what, replies):
        if replies[0] != replies[1]:
            position = f"step {self.state.step} (revision {self.state.revision}, compacted {self.state.compacted})"
            raise Mismatch(f"{position}: {str(what)[:1500]}\n{first_difference(*replies)}")
        return replies[0]

    def call_both(self, name, request):
        replies = [normalize(name, request, store.call(name, request)) for store in self.stores]
        reply = self.require_equal((name, request), replies)
        if "error" in reply:
            self.counts[f"{name}: {reply['error'][1]}"] += 1
        else:
            self.counts["txn, failed" if name == "txn" and not reply.get("succeeded") else name] += 1
        self.state.revision = max(self.state.revision, reply.get("header", {}).get("revision", 0))
        return reply

    def catch_up(self):
        """The watch that has been open from the start must deliver the same events from both stores. They also update the known keys."""
        events = self.require_equal(
            "the watch of all keys", [watcher.events_through(self.state.revision) for watcher in self.full_watchers]
        )
        if isinstance(events, dict):
            raise Mismatch(f"the watch of all keys was cancelled: {events}")
        for event in events:
            self.state.known[event["kv"]["key"]] = {} if event.get("type") == "DELETE" else event["kv"]
        self.counts["events of the watch of all keys"] += len(events)

    def compact(self):
        revision = self.generator.past_revision()
        if "error" not in self.call_both("compact", {"revision": revision, "physical": True}):
            self.state.compacted = revision

    def grant(self):
        reply = self.call_both(
            "grant", {"ID": self.generator.pick(1, 2, 3, 4, 5, -7, 2**62 + 1), "TTL": self.generator.pick(3600, 3600, 86400, 9_000_000_001)}
        )
        self.state.leases |= {reply["ID"]} if "ID" in reply else set()

    def revoke(self):
        lease = self.generator.lease()
        self.call_both("revoke", {"ID": lease})
        self.state.leases.discard(lease)

    def watch(self):
        """Starts a watch at a past, the current or a future revision. Three writes to its first key mark the end."""
        create = {**self.generator.key_range(0.3), **self.generator.flags(prev_kv=0.6)}
        create["key"] = create["key"] or b"\0"
        create["start_revision"] = self.generator.pick(0, self.state.revision + 2, *[self.generator.past_revision()] * 6)
        create.update(
            {"filters": [self.generator.pick(*ENUMS["Filter"])]} if self.generator.chance(0.25) else {},
            **({"watch_id": 77} if self.generator.chance(0.2) else {}),
        )
        watchers = [Watcher(store, {"create_request": create}) for store in self.stores]
        try:
            created = self.require_equal(("watch", create), [watcher.next() for watcher in watchers])
            if created.get("canceled"):
                self.counts["watch: " + created.get("cancel_reason", "")] += 1
                return
            for name, more in (("put", {"value": b"one"}), ("put", {"value": b"two"}), ("delete", {})):
                self.call_both(name, {"key": create["key"], **more})
            received = [watcher.events_through(self.state.revision - (create.get("filters") == ["NODELETE"])) for watcher in watchers]
            for event in (
                event
                for events in received
                if isinstance(events, list)
                for event in events
                if event["kv"]["mod_revision"] == self.state.compacted
            ):
                event.pop("prev_kv", None)
            self.counts["watch" if isinstance(self.require_equal(("watch", create), received), list) else "watch: compacted"] += 1
        finally:
            for watcher in watchers:
                watcher.close()

    def progress(self):
        watchers = [Watcher(store, {"create_request": {"key": b"quiet"}}, {"progress_request": {}}) for store in self.stores]
        try:
            self.require_equal("a progress request", [sorted((w.next(), w.next()), key=lambda r: r.get("watch_id", 0)) for w in watchers])
            self.counts["progress"] += 1
        finally:
            for watcher in watchers:
                watcher.close()

    def edge_cases(self):
        puts = [{"request_put": {"key": b"many/%03d" % i}} for i in range(128)]
        self.call_both("txn", {"success": puts})
        self.call_both("range", {"key": b"many/", "range_end": b"many0", "limit": 5})
        self.call_both("delete", {"key": b"many/", "range_end": b"many0"})
        self.call_both("put", {"key": b"large", "value": b"x" * 1_400_000})
        self.call_both("delete", {"key": b"large", "prev_kv": True})
        self.call_both("grant", {"ID": 99, "TTL": 2})
        began = time.monotonic()
        self.call_both("txn", {"success": [{"request_put": {"key": key, "lease": 99}} for key in (b"brief/b", b"brief/c", b"brief/a")]})
        self.catch_up()
        self.state.revision += 1  # An expired lease deletes its keys in one revision, in key order.
        for watcher in reversed(self.full_watchers):
            watcher.events = watcher.events_through(self.state.revision)
            if time.monotonic() - began < 1.5:
                raise Mismatch(f"at {watcher.store.url} a lease of 2 s ended after {time.monotonic() - began:.1f} s")
        self.catch_up()
        self.call_both("ttl", {"ID": 99})
        self.call_both("keepalive", {"ID": 99})

    def run(self, steps):
        for store in self.stores:
            store.begin()
        actions, weights = zip(
            *[
                (lambda: self.call_both("put", self.generator.new_put()), 26),
                (lambda: self.call_both("range", self.generator.new_range()), 26),
                (lambda: self.call_both("txn", self.generator.new_txn()), 26),
                (lambda: self.call_both("delete", self.generator.new_delete()), 5),
                (self.grant, 3),
                (self.revoke, 1.5),
                (self.compact, 2),
                (self.watch, 2.5),
                (self.progress, 0.5),
                (lambda: self.call_both("ttl", {"ID": self.generator.lease(), **self.generator.flags(keys=0.7)}), 2),
                (lambda: self.call_both("keepalive", {"ID": self.generator.lease()}), 1),
                (lambda: self.call_both("leases", {}), 0.5),
            ],
            strict=True,
        )
        try:
            self.full_watchers = [Watcher(store, {"create_request": {**EVERYTHING, "prev_kv": True}}) for store in self.stores]
            self.require_equal("the watch of all keys", [watcher.next() for watcher in self.full_watchers])
            for watcher in self.full_watchers:
                watcher.last = 1
            self.call_both("put", {"key": b"a"})
            self.catch_up()
            self.call_both("compact", {"revision": 2, "physical": True})
            self.state.compacted = 2
            for step in range(1, steps + 1):
                self.state.step = step
                self.generator.random.choices(actions, weights)[0]()
                self.catch_up()
            self.edge_cases()
            for revision in range(max(self.state.compacted, self.state.revision - 40), self.state.revision + 1, 4):
                self.call_both("range", {**EVERYTHING, "revision": revision, "keys_only": revision > self.state.revision - 8})
        finally:
            for watcher in self.full_watchers:
                watcher.close()
            for store in self.stores:
                try:
                    for lease in store.call("leases", {}).get("leases", []):
                        store.call("revoke", lease)
                    store.call("delete", EVERYTHING)
                except (Mismatch, OSError, http.client.HTTPException):
                    pass
