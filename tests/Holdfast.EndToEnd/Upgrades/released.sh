#!/usr/bin/env bash
# Builds a release from the repository's history, once for all clones of this user, and prints the path of its program.
#   released.sh VERSION | newest      tests/releases.txt lists the versions
set -euo pipefail

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../../.." && pwd)
commit=$(awk -v wanted="${1:-}" '
  /^[0-9]/ && ($1 == wanted || wanted == "newest") { commit = $2 }
  END { print commit }' "$root/tests/releases.txt")
if [ -z "$commit" ]; then
  echo "usage: released.sh VERSION | newest    (tests/releases.txt lists the versions)" >&2
  exit 2
fi

cache="${XDG_CACHE_HOME:-$HOME/.cache}/holdfast/released"
program="$cache/$commit/holdfast.dll"

build() {
  local work="$cache/$commit.work"
  if ! git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "released.sh: the history lacks commit ${commit:0:8}; in a shallow clone, run git fetch --unshallow" >&2
    exit 1
  fi
  rm -rf "$work"
  mkdir "$work"
  git -C "$root" archive "$commit" | tar -x -C "$work" --exclude=tests --exclude=docs --exclude=bench --exclude=global.json
  # The packages come from this clone's sources. Without a runtime identifier, nothing is compiled ahead of time.
  # An older release is built with today's SDK, and runs on today's runtime.
  # The build's servers keep running, so they must inherit neither the lock nor the caller's pipe.
  dotnet publish "$(find "$work/src" -name Holdfast.Cli.csproj)" \
    -c Release -o "$work/program" -p:RestoreRootConfigDirectory="$root" -p:RestoreLockedMode=false -p:RollForward=Major \
    -p:RunAnalyzers=false -p:GenerateDocumentationFile=false -p:TreatWarningsAsErrors=false -p:WarningLevel=0 \
    -nologo -v quiet -clp:NoSummary >"$work/log" 2>&1 9>&- || { cat "$work/log" >&2; exit 1; }
  mv "$work/program" "$cache/$commit"
  rm -rf "$work"
}

if [ ! -f "$program" ]; then
  mkdir -p "$cache"
  exec 9>"$cache/lock"
  flock 9
  [ -f "$program" ] || build
fi
echo "$program"
