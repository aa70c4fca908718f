"""A gRPC client for the etcd API. It encodes the few fields that the cases use, and doesn't parse replies."""

import importlib.util
import json
import sys
from collections.abc import Sequence
from typing import Any

from harness.protocol import TIMEOUT_SECONDS, BenchmarkError

RANGE = {"key": 1, "range_end": 2, "limit": 3, "sort_order": 5, "sort_target": 6, "count_only": 9}
PUT = {"key": 1, "value": 2, "lease": 3}
OPERATION = {"request_range": 1, "request_put": 2}

# The field numbers of each method's request, and of each field that holds a message.
FIELDS = {
    "KV/Range": RANGE,
    "KV/Put": PUT,
    "KV/DeleteRange": {"key": 1, "range_end": 2},
    "KV/Txn": {"compare": 1, "success": 2},
    "Lease/LeaseGrant": {"TTL": 1, "ID": 2},
    "Lease/LeaseRevoke": {"ID": 1},
    "Lease/LeaseKeepAlive": {"ID": 1},
    "Lease/LeaseTimeToLive": {"ID": 1, "keys": 2},
    "Watch/Watch": {"create_request": 1},
    "compare": {"result": 1, "key": 3},
    "success": OPERATION,
    "request_range": RANGE,
    "request_put": PUT,
    "create_request": {"key": 1, "range_end": 2},
}


def require_grpc() -> None:
    if importlib.util.find_spec("grpc") is None:
        raise BenchmarkError(f"the etcd groups need the module grpc (Debian's python3-grpcio), which {sys.executable} lacks")


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def serialize(kind: str, message: dict[str, Any]) -> bytes:
    parts = []
    for name, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            tag = FIELDS[kind][name] << 3
            if isinstance(value, int):
                parts += [varint(tag), varint(value)]
            else:
                data = value.encode() if isinstance(value, str) else serialize(name, value)
                parts += [varint(tag | 2), varint(len(data)), data]
    return b"".join(parts)


class EtcdClient:
    def __init__(self, port: int) -> None:
        # Imported here, so that the other benchmarks run without it.
        import grpc

        # Without a pool of its own, a channel shares its connection with the others.
        options = [("grpc.enable_http_proxy", 0), ("grpc.max_receive_message_length", -1), ("grpc.use_local_subchannel_pool", 1)]
        self._channel = grpc.insecure_channel(f"127.0.0.1:{port}", options)
        self._failure = grpc.RpcError
        self._watches: list[Any] = []

    def close(self) -> None:
        self._channel.close()

    def call(self, method: str, messages: Sequence[str], keeps_watching: bool) -> None:
        """Waits for all replies, or for the confirmation of each watch."""
        requests = [serialize(method, json.loads(message)) for message in messages]
        path = f"/etcdserverpb.{method}"
        try:
            if method == "Watch/Watch":
                stream = self._channel.stream_stream(path)(iter(requests))
                for _ in requests:
                    next(stream)
                if keeps_watching:
                    self._watches.append(stream)
                else:
                    stream.cancel()
            else:
                # On the wire, a unary call is a stream of one message.
                list(self._channel.unary_stream(path)(*requests, timeout=TIMEOUT_SECONDS))
        except self._failure as failure:
            raise BenchmarkError(f"{failure.code().name}: {failure.details()}") from failure
