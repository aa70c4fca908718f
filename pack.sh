#!/usr/bin/env bash
# Builds the packages:
# - Holdfast.Client, Holdfast.Extensions and Holdfast.Aspire, for 'dotnet add package'
# - Holdfast, the server and command line, for 'dotnet tool install'
# - self-contained archives for Linux, Windows and macOS, and Debian packages, for machines without .NET
#   ./pack.sh [FOLDER] [OPTIONS OF dotnet pack]     the default folder is ./packages
#   RUNTIMES="linux-x64" ./pack.sh                  build self-contained packages only for these runtimes; "" skips them
#   NATIVE=0 ./pack.sh                              for x64, bundle the JIT compiler instead of a native executable (docs/start/install.md)
# NuGet caches installed packages, so give each new build a new version: ./pack.sh packages -p:Version=0.1.1
set -euo pipefail

mkdir -p -- "${1:-packages}"
folder=$(cd -- "${1:-packages}" && pwd)
cd -- "$(dirname -- "${BASH_SOURCE[0]}")"
properties=()
for option in "${@:2}"; do
  [[ $option != -p:* ]] || properties+=("$option")
done

# These come first, so that a wrong setting or a missing linker fails at once.
for runtime in ${RUNTIMES-linux-x64 linux-arm64 win-x64 osx-arm64}; do
  if [[ $runtime == linux-* ]]; then system=linux; else system=desktop; fi
  "deploy/$system/pack.sh" "$folder" "$runtime" ${properties[@]+"${properties[@]}"}
done

dotnet restore src/Packages.slnf -v quiet
# With no runtime identifiers, the tool is one package that runs on any platform with .NET.
dotnet pack src/Packages.slnf --no-restore -c Release -o "$folder" -p:RuntimeIdentifiers= -nologo -v quiet "${@:2}"
ls "$folder"
