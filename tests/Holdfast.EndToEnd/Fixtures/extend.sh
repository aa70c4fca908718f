#!/usr/bin/env bash
# Makes the sample data directory of the newest feature level from that of the level before. Needs redis-cli.
#   extend.sh OLD.tar.gz NEW.tar.gz WRITER [PROGRAM]
# WRITER writes the new kinds of data. It runs as 'WRITER PORT 1' before the snapshots, and as 'WRITER PORT 2' after them, when its writes
# stay in the log. PROGRAM defaults to ./holdfast. The node listens on PORT, 7400 by default, and serves the keyspace 'events' on the next.
set -euo pipefail

if [ $# -lt 3 ]; then
  echo "usage: extend.sh OLD.tar.gz NEW.tar.gz WRITER [PROGRAM]" >&2
  exit 2
fi
command -v redis-cli >/dev/null || { echo "extend.sh: redis-cli is not installed" >&2; exit 1; }
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../../.." && pwd)
program=${4:-$root/holdfast}
port=${PORT:-7400}
level=$(sed -nE 's/.* uint Newest = ([0-9]+);/\1/p' "$root/src/client/Holdfast.Primitives/FeatureLevels.cs")

work=$(mktemp -d)
tar -xzf "$1" -C "$work"
old_snapshots=("$work"/node/snapshots/*.snapshot)
"$program" server --port "$port" --data "$work/node" --resp-cluster-port off --engines 2 \
  --etcd-port "events=$((port + 1))" --etcd-history off &
node=$!
trap 'kill -KILL "$node" 2>/dev/null || true; rm -rf "$work"' EXIT

redis() { redis-cli -e -p "$port" "$@"; }

until [[ $(redis INFO 2>/dev/null) == *"holdfast_feature_level:$level"$'\r'* ]] && redis DBSIZE &>/dev/null; do
  kill -0 "$node"
  sleep 0.2
done
"$3" "$port" 1

# A partition takes a snapshot when its log has grown enough. Zeros take no room in the archive.
fillers=(filler/{0..7})
for snapshot in "${old_snapshots[@]}"; do
  while [ -f "$snapshot" ]; do
    for key in "${fillers[@]}"; do
      head -c 1M /dev/zero | redis -x SET "$key" >/dev/null
    done
  done
done
redis DEL "${fillers[@]}" >/dev/null
"$3" "$port" 2

kill -KILL "$node"
wait "$node" 2>/dev/null || true
# As holes, the zeros also take no time to extract.
mkdir "$work/sparse"
cp -a --sparse=always "$work/node" "$work/sparse"
tar -C "$work/sparse" --sparse --owner=0 --group=0 --numeric-owner -c node | gzip -9 >"$2"
