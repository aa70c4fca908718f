#!/usr/bin/env bash
# Builds the packages that the tests install: FOLDER/packages, and FOLDER/jit-packages with the JIT compiler, as ARM64 has it.
#   pack.sh FOLDER
set -euo pipefail

folder=${1:?usage: pack.sh FOLDER}
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../../.." && pwd)
quick=(-p:RunAnalyzers=false -p:PublishReadyToRun=false)
export COMPRESSION=1

RUNTIMES=linux-x64 "$root/pack.sh" "$folder/packages" "${quick[@]}"
NATIVE=0 "$root/deploy/linux/pack.sh" "$folder/jit-packages" linux-x64 "${quick[@]}"
