#!/usr/bin/env bash
# Builds a self-contained archive for Windows or macOS. ../../pack.sh calls it, on Linux or macOS.
#   deploy/desktop/pack.sh FOLDER RUNTIME [-p:PROPERTY=VALUE...]     RUNTIME is win-x64 or osx-arm64
# COMPRESSION=1 builds faster but makes larger files.
set -euo pipefail

fail() {
  echo "pack.sh: $1" >&2
  exit 2
}

[ $# -ge 2 ] || fail "usage: deploy/desktop/pack.sh FOLDER RUNTIME [-p:PROPERTY=VALUE...]"
runtime=$2
compression=${COMPRESSION:-6}
case "$runtime" in
  win-x64) command -v zip >/dev/null || fail "the Windows archive needs zip; install it, or leave win-x64 out of RUNTIMES" ;;
  osx-arm64) ;;
  *) fail "unknown runtime '$runtime'; use linux-x64, linux-arm64, win-x64 or osx-arm64" ;;
esac
mkdir -p -- "$1"
folder=$(cd -- "$1" && pwd)

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.."
version=$(dotnet msbuild src/tools/Holdfast.Cli -getProperty:Version "${@:3}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

name=holdfast-$version-$runtime
dotnet publish src/tools/Holdfast.Cli -c Release -o "$work/$name" -p:ProgramRuntime="$runtime" -p:WithRuntime=true -nologo -v quiet "${@:3}"
rm "$work/$name"/*.pdb
install -m 0644 LICENSE README.md "$work/$name"
cd "$work"
if [ "$runtime" = win-x64 ]; then
  zip -q -r "-$compression" "$name.zip" "$name"
  mv "$name.zip" "$folder"
else
  tar -cf - "$name" | gzip "-$compression" >"$folder/$name.tar.gz"
fi
