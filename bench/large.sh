#!/usr/bin/env bash
# Reads and writes values of 1 and 16 MiB at one node and at three, beside the loopback and the disk alone, while another client times small ones.
#   bench/large.sh [--seconds N] [--clients N] [--rows TEXT] [--port N] [--directory DIR]
set -euo pipefail
exec "$(dirname -- "${BASH_SOURCE[0]}")/run.sh" large "$@"
