"""One of the two compared servers, and its watch streams."""

import ipaddress
import queue
import sys
import threading
import urllib.parse

from messages import CALLS, EVERYTHING, TIMEOUT_SECONDS, Mismatch, convert
from transports import Gateway, Grpc


class Store:
    """An endpoint whose revisions are counted as if it had been new at the start."""

    def __init__(self, url):
        parts = urllib.parse.urlsplit(url if "://" in url else f"http://{url}")
        host = "127.0.0.1" if parts.hostname == "localhost" else parts.hostname or ""
        try:
            is_local = ipaddress.ip_address(host).is_loopback
        except ValueError:
            is_local = False
        if not is_local or parts.scheme not in ("http", "grpc") or not parts.port:
            sys.exit(f"{url}: only http:// and grpc:// with a port on loopback")
        self.url, self.offset, self.transport = url, 0, (Grpc if parts.scheme == "grpc" else Gateway)(host, parts.port)

    def begin(self):
        self.offset = 0
        state = self.call("range", {**EVERYTHING, "count_only": True})
        if "error" in state:
            raise Mismatch(f"{self.url} replied to the first range with {state}")
        if state.get("count") or self.call("leases", {}).get("leases"):
            sys.exit(f"{self.url} has keys or leases; this needs an empty store")
        self.offset = state["header"]["revision"] - 1

    def shift(self, kind, message, by, drop_zeros=False):
        return convert(kind, message, lambda field_type, v: v + by if field_type == "rev" and v > 0 else v, drop_zeros)

    def call(self, name, request):
        reply = self.transport.call(name, self.shift(CALLS[name][2], request, self.offset))
        return reply if "error" in reply else self.shift(CALLS[name][3], reply, -self.offset, drop_zeros=True)


class Watcher:
    """One stream. It checks that revisions increase, and that none is split over two responses."""

    def __init__(self, store, *requests):
        self.store, self.last = store, 0
        self.responses: queue.Queue = queue.Queue()
        self.events: list = []
        received, self.close = store.transport.stream([store.shift("Watch", r, store.offset) for r in requests])
        threading.Thread(target=self.receive, args=(received, store.offset), daemon=True).start()

    def receive(self, received, offset):
        try:
            for response in received:
                self.responses.put(self.store.shift("WatchReply", response, -offset, drop_zeros=True))
            self.responses.put("it was closed")
        except Exception as failure:
            self.responses.put(repr(failure))

    def next(self):
        try:
            response = self.responses.get(timeout=TIMEOUT_SECONDS)
        except queue.Empty:
            response = f"no response for {TIMEOUT_SECONDS} s"
        if isinstance(response, str):
            raise Mismatch(f"a watch at {self.store.url}, after revision {self.last}: {response}")
        return response

    def events_through(self, revision):
        while self.last < revision:
            response = self.next()
            if response.get("canceled"):
                return {name: value for name, value in response.items() if name != "header"}
            revisions = [event["kv"]["mod_revision"] for event in response.get("events", [])]
            if revisions and (
                revisions != sorted(revisions) or revisions[0] <= self.last or response["header"]["revision"] < revisions[-1]
            ):
                raise Mismatch(f"a watch at {self.store.url} sent {revisions} after {self.last}, with {response['header']}")
            self.events += [{**event, "watch_id": response.get("watch_id", 0)} for event in response.get("events", [])]
            self.last = max([self.last] + revisions)
        events, self.events = self.events, []
        return events
