# shellcheck shell=bash
# Installs the programs that tests and linters need. Sourced by test.sh and .ci/lint.

tool_cache=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast/tools

# conda_install PACKAGE[=VERSION]: installs it from conda-forge, once for all clones of this user, and prints the folder of its programs.
conda_install() {
  local prefix=$tool_cache/${1/=/-}
  if [ ! -f "$prefix/.installed" ]; then
    command -v micromamba >/dev/null || return 1
    mkdir -p "$tool_cache"
    (
      flock 9
      [ ! -f "$prefix/.installed" ] || exit 0
      echo "installing $1"
      rm -rf "$prefix"
      micromamba create -y -q -p "$prefix" -c conda-forge "$1" && touch "$prefix/.installed"
    ) 9>"$tool_cache/lock" >&2 || return 1
  fi
  echo "$prefix/bin"
}

# conda_program PROGRAM PACKAGE[=VERSION]: adds the program to PATH unless it is there already.
conda_program() {
  local folder
  command -v "$1" >/dev/null && return
  folder=$(conda_install "$2") && PATH=$PATH:$folder
}

# debian_install PACKAGE...: needs root.
debian_install() {
  local package
  [ $# -gt 0 ] || return 0
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "not installed: $*" >&2
    return 1
  fi
  echo "installing $*"
  apt-get update -qq >/dev/null
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$@" >/dev/null && return
  # A package that this system lacks must not block the others.
  for package; do
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$package" >/dev/null
  done
}

# Debian 12 has promtool only in the package of Prometheus, which would start a server if it were installed. So it is only unpacked.
install_promtool() {
  local folder=$tool_cache/promtool work
  if [ ! -x "$folder/promtool" ] && command -v apt-get >/dev/null; then
    echo "installing promtool"
    [ "$(id -u)" != 0 ] || apt-get update -qq >/dev/null
    mkdir -p "$folder"
    work=$(mktemp -d "$folder/download.XXXXXX")
    (
      cd "$work" && { apt-get download -qq promtool || apt-get download -qq prometheus; } 2>/dev/null &&
        dpkg-deb --extract ./*.deb . && mv usr/bin/promtool "$folder"
    ) || echo "not installed: promtool" >&2
    rm -rf "$work"
  fi
  PATH=$PATH:$folder
}

# The tests of a tool that could not be installed are skipped, which fails the run in CI.
install_default_tools() {
  local missing=()
  command -v redis-cli >/dev/null || missing+=(redis-tools)
  command -v redis-server >/dev/null || missing+=(redis-server)
  command -v curl >/dev/null || missing+=(curl)
  command -v openssl >/dev/null || missing+=(openssl)
  command -v strace >/dev/null || missing+=(strace)
  debian_install "${missing[@]}"
}

install_extended_tools() {
  local missing=() folder
  command -v chromium >/dev/null || missing+=(chromium)
  # Links the native executable.
  command -v gcc >/dev/null || missing+=(gcc libc6-dev)
  command -v ip >/dev/null || missing+=(iproute2)
  /usr/bin/python3 -c 'import redis' 2>/dev/null || missing+=(python3-redis)
  /usr/bin/python3 -c 'import rq' 2>/dev/null || missing+=(python3-rq)
  debian_install "${missing[@]}"

  conda_program helm kubernetes-helm
  conda_program npm nodejs=20
  command -v promtool >/dev/null || install_promtool
  # Migrations are tested with newer servers than Debian's. They stay off PATH, since both packages have a redis-server.
  if [ -z "${REDIS8_SERVER:-}" ] && folder=$(conda_install redis-server=8.8); then
    export REDIS8_SERVER=$folder/redis-server
  fi
  if [ -z "${VALKEY_SERVER:-}" ] && folder=$(conda_install valkey-server=9.1); then
    export VALKEY_SERVER=$folder/valkey-server
  fi
}
