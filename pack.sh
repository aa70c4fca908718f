#!/usr/bin/env bash
# Builds the packages:
# - Holdfast.Client, Holdfast.Extensions and Holdfast.Aspire, for 'dotnet add package'
# - Holdfast, the server and command line, for 'dotnet tool install'
# - self-contained archives and Debian packages, for Linux machines without .NET
#   ./pack.sh [FOLDER] [OPTIONS OF dotnet pack]     the default folder is ./packages
#   RUNTIMES="linux-x64" ./pack.sh                  build self-contained packages only for these runtimes; "" skips them
#   NATIVE=0 ./pack.sh                              for x64, bundle the JIT compiler instead of a native executable (docs/start/install.md)
# NuGet caches installed packages, so give each new build a new version: ./pack.sh packages -p:Version=0.1.1
set -euo pipefail

folder=$(realpath -m -- "${1:-packages}")
cd -- "$(dirname -- "${BASH_SOURCE[0]}")"
properties=()
for option in "${@:2}"; do
  [[ $option != -p:* ]] || properties+=("$option")
done

# These come first, so that a wrong setting or a missing linker fails at once.
for runtime in ${RUNTIMES-linux-x64 linux-arm64}; do
  deploy/linux/pack.sh "$folder" "$runtime" ${properties[@]+"${properties[@]}"}
done

dotnet restore src/Packages.slnf -v quiet
# With no runtime identifiers, the tool is one package that runs on any platform with .NET.
dotnet pack src/Packages.slnf --no-restore -c Release -o "$folder" -p:RuntimeIdentifiers= -nologo -v quiet "${@:2}"
ls "$folder"
