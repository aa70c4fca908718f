#!/usr/bin/env bash
# Builds a self-contained archive and a Debian package, for Linux machines without .NET. ../../pack.sh calls it.
#   deploy/linux/pack.sh FOLDER RUNTIME [-p:PROPERTY=VALUE...]     RUNTIME is linux-x64 or linux-arm64
# On x64 Linux, linux-x64 is a Native AOT executable, which needs gcc or clang. NATIVE=0 bundles .NET and its JIT compiler instead.
# COMPRESSION=1 builds faster but makes larger files. They use gzip, because xz takes a minute longer and saves only a fifth.
set -euo pipefail

fail() {
  echo "pack.sh: $1" >&2
  exit 2
}

[ $# -ge 2 ] || fail "usage: deploy/linux/pack.sh FOLDER RUNTIME [-p:PROPERTY=VALUE...]"
[ "$(uname -s)" = Linux ] || fail "the Linux packages can be built only on Linux; set RUNTIMES=osx-arm64 or RUNTIMES=\"\""
folder=$(realpath -m -- "$1")
runtime=$2
compression=${COMPRESSION:-6}
case "$runtime" in
  linux-x64) architecture=amd64 ;;
  linux-arm64) architecture=arm64 ;;
  *) fail "unknown runtime '$runtime'; use linux-x64 or linux-arm64" ;;
esac
[[ ${NATIVE:-1} == [01] ]] || fail "NATIVE must be 0 or 1"

kind=WithRuntime
if [ "$runtime" = linux-x64 ] && [ "${NATIVE:-1}" = 1 ]; then
  if [ "$(uname -s)-$(uname -m)" != Linux-x86_64 ]; then
    echo "pack.sh: a native executable can be built only on x64 Linux; the x64 packages will use the JIT compiler" >&2
  elif command -v clang >/dev/null || command -v gcc >/dev/null; then
    kind=Native
  else
    fail "the native executable needs gcc or clang; install one, or set NATIVE=0 to use the JIT compiler"
  fi
fi

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.."
version=$(dotnet msbuild src/tools/Holdfast.Cli -getProperty:Version "${@:3}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

name=holdfast-$version-$runtime
archive=$work/$name
dotnet publish src/tools/Holdfast.Cli -c Release -o "$archive" -p:ProgramRuntime="$runtime" "-p:$kind=true" -nologo -v quiet "${@:3}"
rm "$archive"/*.pdb # Neither kind of executable can load them.
install -m 0644 LICENSE README.md deploy/linux/holdfast.service deploy/linux/holdfast.json "$archive"
mkdir -p "$folder"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -c "$name" | gzip "-$compression" >"$folder/$name.tar.gz"

if ! command -v dpkg-deb >/dev/null; then
  echo "skipped the Debian package for $runtime: dpkg-deb is not installed" >&2
  exit
fi

# A native executable needs the versions of glibc's functions that the build machine has.
glibc=2.27
[ "$kind" != Native ] || glibc=$(objdump -T "$archive/holdfast" | grep -oP 'GLIBC_\K[0-9.]+' | sort -V | tail -1)
root=$work/root
install -D "$archive/holdfast" "$root/usr/bin/holdfast"
install -D -m 0644 deploy/linux/holdfast.service "$root/lib/systemd/system/holdfast.service"
install -D -m 0644 deploy/linux/holdfast.json "$root/etc/holdfast/holdfast.json"
install -D -m 0644 -t "$root/usr/share/doc/holdfast" README.md deploy/debian/copyright "$archive/THIRD-PARTY-NOTICES"
install -D -t "$root/DEBIAN" deploy/debian/{preinst,postinst,prerm,postrm}
echo /etc/holdfast/holdfast.json >"$root/DEBIAN/conffiles"
sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@GLIBC@/$glibc/" \
  -e "s/@KIB@/$(du -sk "$root" | cut -f1)/" deploy/debian/control >"$root/DEBIAN/control"
dpkg-deb --root-owner-group -Zgzip "-z$compression" --build "$root" "$folder/holdfast_${version}_$architecture.deb" >/dev/null
