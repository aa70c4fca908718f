"""Sends the same random requests to a real etcd and to another server, and compares the replies and the watch events.

    python3 comparison grpc://127.0.0.1:2379 grpc://127.0.0.1:8000 [--seed 1] [--seeds 3] [--steps 2000]

http:// selects the JSON gateway. grpc:// selects gRPC, which needs python3-grpcio. Both stores must be on loopback, empty and otherwise
unused. They may start at different revisions. The comparison compacts them and leaves them empty.

These are not compared, because etcd doesn't specify them: the order of ties in a sort, a limit with a sort target but no sort order,
prev_kv of events at the compacted revision, an open-ended delete in a transaction, how revisions are grouped into watch responses,
the IDs in headers, and the HTTP status of an error.
"""

import argparse
import collections
import http.client
import sys

from messages import Mismatch
from run import Run
from stores import Store


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("reference")
    parser.add_argument("candidate")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=3, help="the number of seeds")
    parser.add_argument("--steps", type=int, default=2000, help="requests per seed")
    parser.add_argument("--counts", action="store_true", help="print how often each kind of reply occurred")
    options = parser.parse_args()
    stores = [Store(options.reference), Store(options.candidate)]
    counts: collections.Counter = collections.Counter()
    for seed in range(options.seed, options.seed + options.seeds):
        try:
            Run(stores, seed, counts).run(options.steps)
        except (Mismatch, OSError, http.client.HTTPException) as failure:
            sys.exit(f"FAILED: seed {seed}, {failure}")
        print(f"seed {seed}: {options.steps} steps without a difference", flush=True)
    if options.counts:
        print("\n".join(f"{count:7} {what}" for what, count in sorted(counts.items())))
    print("ok")


if __name__ == "__main__":
    main()
