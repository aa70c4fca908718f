#!/usr/bin/env bash
# Builds the packages that the tests install: FOLDER/packages, and FOLDER/jit-packages with the JIT compiler, as ARM64 has it.
#   pack.sh FOLDER
set -euo pipefail

folder=${1:?usage: pack.sh FOLDER}
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../../.." && pwd)
quick=(-p:RunAnalyzers=false -p:PublishReadyToRun=false)
export COMPRESSION=1

# The native executable comes last, because the C# compiler exits while it is idle, and a new one takes minutes to warm up.
NATIVE=0 RUNTIMES=linux-x64 "$root/pack.sh" "$folder/jit-packages" "${quick[@]}"
"$root/deploy/linux/pack.sh" "$folder/packages" linux-x64 "${quick[@]}"
mv "$folder"/jit-packages/*.nupkg "$folder/packages"
