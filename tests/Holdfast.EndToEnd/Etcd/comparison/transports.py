"""Clients for etcd's JSON gateway and for gRPC. Both take and return messages as dictionaries."""

import base64
import http.client
import itertools
import json
import socket

from messages import CALLS, ENUMS, SCHEMA, TIMEOUT_SECONDS, Mismatch, convert


class Gateway:
    def __init__(self, host, port):
        self.connect = lambda: http.client.HTTPConnection(host, port, timeout=TIMEOUT_SECONDS)
        self.connection = self.connect()

    @staticmethod
    def write(kind, message):
        return json.dumps(convert(kind, message, lambda field_type, v: base64.b64encode(v).decode() if field_type == "bytes" else v))

    @staticmethod
    def read(kind, message):
        def scalar(field_type, value):
            if field_type in ("int", "rev") and not isinstance(value, str):
                raise Mismatch(f"the gateway must send 64-bit numbers as strings, but sent {value!r}")
            return base64.b64decode(value) if field_type == "bytes" else int(value) if field_type in ("int", "rev") else value

        return convert(kind, message, scalar)

    def call(self, name, request):
        path, _, request_type, reply_type = CALLS[name]
        self.connection.request("POST", f"/v3/{path}", self.write(request_type, request), {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        text = response.read()
        try:
            body = json.loads(text)
        except ValueError:
            raise Mismatch(f"/v3/{path} gave {response.status} and no JSON: {text[:200]!r}") from None
        if response.status != 200:
            return {"error": (body.get("code"), body.get("message"))}
        return self.read(reply_type, body["result"] if name == "keepalive" else body)

    def stream(self, requests):
        connection = self.connect()
        connection.request("POST", "/v3/watch", "\n".join(self.write("Watch", r) for r in requests), {"Content-Type": "application/json"})
        sock = connection.sock
        response = connection.getresponse()
        sock.settimeout(None)
        return (self.read("WatchReply", json.loads(line)["result"]) for line in response if line.strip()), lambda: sock.shutdown(
            socket.SHUT_RDWR
        )


class Grpc:
    def __init__(self, host, port):
        import grpc

        self.failure = grpc.RpcError
        self.channel = grpc.insecure_channel(
            f"[{host}]:{port}" if ":" in host else f"{host}:{port}",
            [("grpc.enable_http_proxy", 0), ("grpc.max_receive_message_length", -1)],
        )

    @staticmethod
    def varint(number):
        number &= (1 << 64) - 1
        groups = [(number >> shift) & 127 for shift in range(0, max(number.bit_length(), 1), 7)]
        return bytes([group | 128 for group in groups[:-1]] + groups[-1:])

    def write(self, kind, message):
        out = b""
        for name, number, declared in SCHEMA[kind]:
            field_type = declared.lstrip("*!")
            for value in [] if name not in message else message[name] if declared[0] == "*" else [message[name]]:
                if field_type in SCHEMA or field_type == "bytes":
                    data = self.write(field_type, value) if field_type in SCHEMA else value
                    if data or field_type in SCHEMA or declared[0] == "!":
                        out += self.varint(int(number) << 3 | 2) + self.varint(len(data)) + data
                else:
                    out += self.varint(int(number) << 3) + self.varint(
                        ENUMS[field_type].index(value) if field_type in ENUMS else int(value)
                    )
        return out

    def read(self, kind, data):
        result: dict = {}
        at, fields = 0, {int(number): (name, declared) for name, number, declared in SCHEMA[kind]}

        def varint():
            nonlocal at
            number = 0
            for shift in itertools.count(0, 7):
                number, at = number | (data[at] & 127) << shift, at + 1
                if data[at - 1] < 128:
                    return number - (1 << 64) if number >> 63 else number

        while at < len(data):
            tag, value = varint(), varint()
            if tag & 7 == 2:
                value, at = data[at : at + value], at + value
            if tag >> 3 in fields:
                name, declared = fields[tag >> 3]
                field_type = declared.lstrip("*!")
                value = (
                    self.read(field_type, value)
                    if field_type in SCHEMA
                    else ENUMS[field_type][value]
                    if field_type in ENUMS
                    else bool(value)
                    if field_type == "bool"
                    else value.decode()
                    if field_type == "text"
                    else value
                )
                result[name] = result.get(name, []) + [value] if declared[0] == "*" else value
        return result

    def call(self, name, request):
        _, method, request_type, reply_type = CALLS[name]
        method, data = f"/etcdserverpb.{method}", self.write(request_type, request)
        try:
            if name == "keepalive":
                return self.read(reply_type, list(self.channel.stream_stream(method)(iter([data]), timeout=TIMEOUT_SECONDS))[0])
            return self.read(reply_type, self.channel.unary_unary(method)(data, timeout=TIMEOUT_SECONDS))
        except self.failure as failure:
            return {"error": (failure.code().value[0], failure.details())}

    def stream(self, requests):
        call = self.channel.stream_stream("/etcdserverpb.Watch/Watch")(iter([self.write("Watch", r) for r in requests]))
        return (self.read("WatchReply", data) for data in call), call.cancel
