#!/usr/bin/env bash
# Builds the packages that the tests install: FOLDER/packages, and FOLDER/jit-packages with the JIT compiler, as ARM64 and Windows have it.
set -euo pipefail

folder=${1:?usage: pack.sh FOLDER}
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../../.." && pwd)
quick=(-p:RunAnalyzers=false -p:PublishReadyToRun=false)
export COMPRESSION=1

"$root/deploy/linux/pack.sh" "$folder/packages" linux-x64 "${quick[@]}"
runtimes=linux-x64
! command -v zip >/dev/null || runtimes+=' win-x64'
NATIVE=0 RUNTIMES=$runtimes "$root/pack.sh" "$folder/jit-packages" "${quick[@]}"
mv "$folder"/jit-packages/*.nupkg "$folder/packages"
