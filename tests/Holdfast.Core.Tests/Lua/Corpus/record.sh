#!/usr/bin/env bash
# Writes anew what Redis answers to the scripts here: record.sh PORT, with a redis-server 7.0 that listens there.
set -euo pipefail
cd "$(dirname "$0")"
harness=$(cat harness.lua)
for file in *.txt; do
  while IFS= read -r script; do
    if [[ -z $script || $script == '#'* ]]; then
      echo
    else
      redis-cli --raw -p "$1" EVAL "$harness" 0 "${script//⏎/$'\n'}"
    fi
  done < "$file" > "${file%.txt}.expected"
done
