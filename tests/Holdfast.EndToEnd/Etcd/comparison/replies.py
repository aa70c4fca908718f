"""Prepares replies for comparison, and describes how two differ."""

import itertools


def normalize(name, request, reply):
    """Removes the parts of a reply that may differ between correct servers."""
    if "error" in reply:
        return reply
    if name == "range" and request.get("sort_target", "KEY") != "KEY" and "kvs" in reply:
        field = {"VERSION": "version", "CREATE": "create_revision", "MOD": "mod_revision", "VALUE": "value"}[request["sort_target"]]
        ties: list = [(by, sorted(kvs, key=lambda kv: kv["key"])) for by, kvs in itertools.groupby(reply["kvs"], lambda kv: kv.get(field))]
        if reply.get("more"):
            ties[-1] = (ties[-1][0], len(ties[-1][1]))
        reply["kvs"] = ties
    elif name == "txn":
        for op, done in zip(request.get("success" if reply.get("succeeded") else "failure", []), reply.get("responses", []), strict=False):
            for inner in ("range", "txn"):
                if f"request_{inner}" in op and f"response_{inner}" in done:
                    normalize(inner, op[f"request_{inner}"], done[f"response_{inner}"])
            done.get("response_txn", {}).pop("header", None)
    elif name == "ttl":
        reply["keys"] = sorted(reply.get("keys", []))
        if 0 < reply.get("grantedTTL", 0) - 3000 < reply.get("TTL", 0) <= reply["grantedTTL"]:
            reply["TTL"] = "almost the granted TTL"
    elif name == "leases":
        reply["leases"] = sorted(lease["ID"] for lease in reply.get("leases", []))
    return reply


def first_difference(one, other, path=""):
    if isinstance(one, dict) and isinstance(other, dict) and ("error" in one) == ("error" in other):
        name = next(name for name in {**one, **other} if one.get(name) != other.get(name))
        return first_difference(one.get(name), other.get(name), f"{path}.{name}")
    if isinstance(one, list) and isinstance(other, list):
        index, pair = next((i, pair) for i, pair in enumerate(itertools.zip_longest(one, other)) if pair[0] != pair[1])
        if len(one) == len(other):
            return first_difference(*pair, f"{path}[{index}]")
        path, (one, other) = f"{path}[{index}] (of {len(one)} and {len(other)})", pair
    return f"  at {path or 'the top'}\n  reference: {str(one)[:700]}\n  candidate: {str(other)[:700]}"
