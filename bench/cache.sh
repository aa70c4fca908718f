#!/usr/bin/env bash
# Runs three Holdfast processes and a redis-server as caches of twice their memory, for an hour under the same load: hit rates and memory.
#   bench/cache.sh [--seconds N] [--policy NAME] [--mebibytes N] [--port N] [--directory DIR]
set -euo pipefail
exec "$(dirname -- "${BASH_SOURCE[0]}")/run.sh" cache "$@"
