"""Random requests, including invalid ones, on a small set of keys that are hard to order or escape."""

import random
from dataclasses import dataclass, field

from messages import ENUMS, EVERYTHING


@dataclass
class State:
    """What both stores contain, so that requests can aim at existing revisions, keys and leases."""

    revision: int = 1
    compacted: int = 0
    step: int = 0
    known: dict = field(default_factory=dict)
    leases: set = field(default_factory=set)


class Generator:
    KEYS = sorted(
        {b"\0", b"\0\0", b"a", b"a\0", b"a/", b"a0", b"b", b"{t}x", b"{t}y", b"\xff", b"\xff\xff", b"\xffdb1:k", b"caf\xc3\xa9", b"k" * 600}
        | {b"%s/%d" % (folder, n) for folder in (b"a", b"b", b"/registry/pods") for n in range(7)}
    )

    def __init__(self, seed, state):
        self.random, self.state = random.Random(seed), state

    def chance(self, p):
        return self.random.random() < p

    def pick(self, *choices):
        return self.random.choice(choices)

    def flags(self, **chances):
        return {name: True for name, p in chances.items() if self.chance(p)}

    def key(self):
        return b"" if self.chance(0.004) else self.pick(*self.KEYS)

    def lease(self):
        return self.pick(*sorted(self.state.leases)) if self.state.leases and self.chance(0.85) else self.pick(1, 2, 3, 4, 5, -7, 2**62 + 1)

    def value(self):
        return (
            self.random.randbytes(self.pick(3000, 70000))
            if self.chance(0.02)
            else self.pick(b"", b"\0", b"v", b"w", b"\xff", b"v%d" % self.state.step)
        )

    def past_revision(self):
        if self.chance(0.3):
            return max(
                1,
                self.pick(
                    self.state.compacted - 1, self.state.compacted, self.state.compacted + 1, self.state.revision, self.state.revision + 1
                ),
            )
        return self.random.randint(max(1, self.state.compacted), self.state.revision)

    def key_range(self, single, may_be_open=True):
        if self.chance(single):
            return {"key": self.key()}
        low, high = sorted((self.key(), self.key()))
        folder = self.pick(b"a/", b"b/", b"/registry/pods/")
        spans = [{"key": folder, "range_end": folder[:-1] + b"0"}] * 3 + [{"key": low, "range_end": high}] * 3
        return self.pick(*spans + ([{"key": high, "range_end": low}, {"key": low, "range_end": b"\0"}, EVERYTHING] if may_be_open else []))

    def new_range(self):
        request = {**self.key_range(0.25), **self.flags(keys_only=0.2, count_only=0.1)}
        if self.chance(0.4):
            request["limit"] = self.pick(1, 1, 2, 3, 7, 100, -1)
        if self.chance(0.4):
            request["revision"] = self.past_revision()
        if self.chance(0.35):
            request["sort_target"] = self.pick(*ENUMS["SortBy"][: 4 if "keys_only" in request else 5])
            request["sort_order"] = self.pick(*ENUMS["Order"][1 if "limit" in request else 0 :])
        request.update(
            {
                f"{end}_{field_type}_revision": self.past_revision()
                for end in ("min", "max")
                for field_type in ("mod", "create")
                if self.chance(0.06)
            }
        )
        return request

    def new_put(self):
        request = {"key": self.key(), **self.flags(prev_kv=0.4, ignore_value=0.05, ignore_lease=0.05)}
        if self.chance(0.1 if "ignore_value" in request else 1):
            request["value"] = self.value()
        if self.chance(0.05 if "ignore_lease" in request else 0.25):
            request["lease"] = self.lease()
        return request

    def new_delete(self, may_be_open=True):
        return {**self.key_range(0.8, may_be_open), **self.flags(prev_kv=0.5)}

    def new_compare(self):
        key_range, target = self.key_range(0.8), self.pick(*ENUMS["Target"])
        name = {"VERSION": "version", "CREATE": "create_revision", "MOD": "mod_revision", "VALUE": "value", "LEASE": "lease"}[target]
        present = self.state.known.get(key_range["key"], {}).get(name, b"" if target == "VALUE" else 0)
        if self.chance(0.35):
            present = (
                self.value() if target == "VALUE" else self.lease() if target == "LEASE" else max(0, self.pick(0, present - 1, present + 1))
            )
        return {**key_range, "target": target, "result": self.pick("EQUAL", "EQUAL", *ENUMS["Result"]), name: present}

    def new_txn(self, depth=0):
        makers = (
            [("request_put", self.new_put)] * 4
            + [("request_range", self.new_range)] * 3
            + [("request_delete_range", lambda: self.new_delete(False))]
        )
        makers += [("request_txn", lambda: self.new_txn(depth + 1))] * (2 - depth)

        def ops():
            return [{name: make()} for name, make in (self.pick(*makers) for _ in range(self.pick(0, 1, 1, 2, 3, 4)))]

        return {"compare": [self.new_compare() for _ in range(self.pick(0, 1, 1, 1, 2))], "success": ops(), "failure": ops()}
