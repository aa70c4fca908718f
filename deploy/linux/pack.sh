#!/usr/bin/env bash
# Builds a self-contained archive and a Debian package, for Linux machines without .NET. ../../pack.sh calls it.
#   deploy/linux/pack.sh FOLDER RUNTIME [-p:PROPERTY=VALUE...]     RUNTIME is linux-x64, linux-arm64 or linux-x64-native
# linux-x64-native makes only an archive, with a Native AOT executable. It must be built on x64 Linux, with gcc or clang.
# COMPRESSION=1 builds faster but makes larger files. They use gzip, because xz takes a minute longer and saves only a fifth.
set -euo pipefail

folder=$(realpath -m -- "$1")
runtime=$2
compression=${COMPRESSION:-6}
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.."
version=$(dotnet msbuild src/Holdfast.Cli -getProperty:Version "${@:3}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

name=holdfast-$version-$runtime
archive=$work/$name
case "$runtime" in
  linux-x64-native) kind=(-p:ProgramRuntime=linux-x64 -p:Native=true) ;;
  *) kind=(-p:ProgramRuntime="$runtime" -p:WithRuntime=true) ;;
esac
dotnet publish src/Holdfast.Cli -c Release -o "$archive" "${kind[@]}" -nologo -v quiet "${@:3}"
rm "$archive"/*.pdb # Neither kind of executable can load them.
install -m 0644 LICENSE README.md deploy/linux/holdfast.service deploy/linux/holdfast.json "$archive"
mkdir -p "$folder"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -c "$name" | gzip "-$compression" >"$folder/$name.tar.gz"

[ "$runtime" != linux-x64-native ] || exit 0
if ! command -v dpkg-deb >/dev/null; then
  echo "skipped the Debian package for $runtime: dpkg-deb is not installed" >&2
  exit
fi

case "$runtime" in
  linux-x64) architecture=amd64 ;;
  linux-arm64) architecture=arm64 ;;
esac
root=$work/root
install -D "$archive/holdfast" "$root/usr/bin/holdfast"
install -D -m 0644 deploy/linux/holdfast.service "$root/lib/systemd/system/holdfast.service"
install -D -m 0644 deploy/linux/holdfast.json "$root/etc/holdfast/holdfast.json"
install -D -m 0644 -t "$root/usr/share/doc/holdfast" README.md deploy/debian/copyright "$archive/THIRD-PARTY-NOTICES"
install -D -t "$root/DEBIAN" deploy/debian/{postinst,prerm,postrm}
echo /etc/holdfast/holdfast.json >"$root/DEBIAN/conffiles"
sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@KIB@/$(du -sk "$root" | cut -f1)/" \
  deploy/debian/control >"$root/DEBIAN/control"
dpkg-deb --root-owner-group -Zgzip "-z$compression" --build "$root" "$folder/holdfast_${version}_$architecture.deb" >/dev/null
