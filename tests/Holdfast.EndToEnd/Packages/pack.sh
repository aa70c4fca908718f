#!/usr/bin/env bash
# Builds the packages that the tests install: FOLDER/packages, and FOLDER/jit-packages with the JIT compiler, as ARM64 and Windows have it.
#   pack.sh FOLDER [native | others]     builds only the packages with the native executable, or only the others
set -euo pipefail

folder=${1:?usage: pack.sh FOLDER [native | others]}
part=${2:-}
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../../.." && pwd)
quick=(-p:RunAnalyzers=false -p:PublishReadyToRun=false)
export COMPRESSION=1

if [ "$part" != others ]; then
  "$root/deploy/linux/pack.sh" "$folder/packages" linux-x64 "${quick[@]}"
fi
if [ "$part" != native ]; then
  runtimes=linux-x64
  ! command -v zip >/dev/null || runtimes+=' win-x64'
  NATIVE=0 RUNTIMES=$runtimes "$root/pack.sh" "$folder/jit-packages" "${quick[@]}"
  mkdir -p "$folder/packages"
  mv "$folder"/jit-packages/*.nupkg "$folder/packages"
fi
