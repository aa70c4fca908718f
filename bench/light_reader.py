"""Reads random keys of redis-benchmark at little cost: it sends the same bytes again and again, and only counts those that come back.

usage: light_reader.py PORT REQUESTS; prints the requests a second.
"""
import random
import selectors
import socket
import sys
import time

CONNECTIONS = 16
PIPELINE = 500
KEYS = 100_000
REPLY_BYTES = len(b"$256\r\n") + 256 + 2


def main(port: int, requests: int) -> None:
    selector = selectors.DefaultSelector()
    owed: dict[socket.socket, int] = {}
    batches: dict[socket.socket, bytes] = {}
    for _ in range(CONNECTIONS):
        client = socket.create_connection(("127.0.0.1", port))
        batches[client] = b"".join(b"*2\r\n$3\r\nGET\r\n$16\r\nkey:%012d\r\n" % random.randrange(KEYS) for _ in range(PIPELINE))
        selector.register(client, selectors.EVENT_READ, client)

    began = time.monotonic()
    for client, batch in batches.items():
        client.sendall(batch)
        owed[client] = PIPELINE * REPLY_BYTES

    buffer = bytearray(PIPELINE * REPLY_BYTES)
    answered = 0
    while answered < requests:
        ready = selector.select(timeout=10)
        if not ready:
            sys.exit("replies are shorter than expected: a key is missing, or was refused")
        for key, _ in ready:
            client = key.data
            # Linux drops the bytes instead of copying them.
            received = client.recv_into(buffer, 0, socket.MSG_TRUNC)
            if received == 0:
                sys.exit("the node closed a connection")
            owed[client] -= received
            if owed[client] == 0:
                answered += PIPELINE
                client.sendall(batches[client])
                owed[client] = PIPELINE * REPLY_BYTES
    print(answered / (time.monotonic() - began))


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
