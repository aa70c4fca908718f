#!/usr/bin/env bash
# Compares nodes alone that run 1, 2 and 4 engines, in alternating runs, and prints the medians of what perf counts.
#   bench/engines.sh [runs] [holdfast.dll]
set -euo pipefail
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
runs=${1:-5}
program=("$root/holdfast")
[ $# -lt 2 ] || program=(dotnet "$2")
engines=(1 2 4)
loads=("get 1 100000" "get 64 1500000" "light 500 2000000" "set 1 40000" "set 16 300000") # command, pipeline, requests
events=task-clock,context-switches,syscalls:sys_enter_futex,syscalls:sys_enter_fdatasync,cache-misses

if ! perf stat -e "$events" true 2>/dev/null; then
  echo "bench/engines.sh needs perf, and the right to count system calls with it" >&2
  exit 1
fi

mkdir -p "$root/.build"
work=$(mktemp -d "$root/.build/engines.XXXXXX")
declare -A pids
trap 'kill "${pids[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT

# measure ENGINES COMMAND PIPELINE REQUESTS: requests a second, then each event for one request, or for a thousand; "-" where it can't be counted
measure() {
  local rate client=(redis-benchmark -p $((7820 + $1)) -c 64 -t "$2" -P "$3" -n "$4" -r 100000 -d 256 --csv)
  [ "$2" != light ] || client=(python3 "$root/bench/light_reader.py" $((7820 + $1)) "$4")
  rate=$(perf stat -x, -o "$work/counts" -e "$events" -p "${pids[$1]}" -- "${client[@]}" | tail -1 | cut -d'"' -f4)
  awk -F, -v rate="$rate" -v requests="$4" '
    BEGIN { printf "%s", rate }
    /^[0-9<]/ { printf " %s", $1 ~ /^</ ? "-" : $1 * ($3 == "cache-misses" ? 1 : 1000) / requests }
    END { print "" }' "$work/counts"
}

# median FILE COLUMN
median() {
  cut -d' ' -f"$2" "$1" | sort -g | awk '{ values[NR] = $1 } END { middle = values[int((NR + 1) / 2)]; print middle == "-" ? middle : sprintf("%.1f", middle) }'
}

for count in "${engines[@]}"; do
  "${program[@]}" server --port $((7820 + count)) --engines "$count" --data "$work/$count" >"$work/$count.log" 2>&1 &
  pids[$count]=$!
  until curl -sf "localhost:$((7820 + count))/health/ready" >/dev/null; do
    kill -0 "${pids[$count]}" 2>/dev/null || { cat "$work/$count.log" >&2; exit 1; }
    sleep 0.1
  done

  seq -f "SET key:%012g $(printf '%256s' | tr ' ' x)" 0 99999 | redis-cli -p $((7820 + count)) --pipe >/dev/null

  # Until the code is compiled to its best.
  for load in "set 16 300000" "get 64 1500000" "get 1 50000"; do
    read -r command pipeline requests <<<"$load"
    measure "$count" "$command" "$pipeline" "$requests" >/dev/null
  done
done

row='%-22s %7s %12s %8s %14s %14s %14s %13s\n'
printf "$row" "medians of $runs" engines requests/s 'CPU us' switches/1000 futexes/1000 syncs/1000 'cache misses'
for load in "${loads[@]}"; do
  read -r command pipeline requests <<<"$load"
  rm -f "$work"/*.runs
  for run in $(seq "$runs"); do
    for count in $(printf '%s\n' "${engines[@]}" | if ((run % 2)); then cat; else tac; fi); do
      measure "$count" "$command" "$pipeline" "$requests" >>"$work/$count.runs"
    done
  done
  for count in "${engines[@]}"; do
    mapfile -t medians < <(for column in 1 2 3 4 5 6; do median "$work/$count.runs" "$column"; done)
    printf "$row" "${command^^}, pipeline $pipeline" "$count" "${medians[@]}"
  done
done
