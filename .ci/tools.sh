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

# debian_install [APT OPTION] PACKAGE...: needs root.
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

# debian_unpack NAME RELEASE PACKAGE...: unpacks packages of a Debian release without installing them, so no service starts.
# Prints the folder. The packages come from this system's mirror, and their dependencies are left to the caller.
debian_unpack() {
  local folder=$tool_cache/$1 mirror apt package
  if [ ! -f "$folder/.installed" ]; then
    # shellcheck disable=SC2016 # apt expands the field.
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 2>/dev/null | grep -m1 '/debian/$') || [ -n "$mirror" ] || return
    mkdir -p "$tool_cache"
    (
      flock 9
      [ ! -f "$folder/.installed" ] || exit 0
      echo "installing $1"
      rm -rf "$folder"
      mkdir -p "$folder"/apt/{lists/partial,cache,parts} && cd "$folder/apt" && touch status || exit
      echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $2 main" >sources.list
      apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o "Dir::Etc::SourceParts=$PWD/parts" -o "Dir::State::Lists=$PWD/lists"
        -o "Dir::Cache=$PWD/cache" -o "Dir::State::status=$PWD/status" -o "APT::Sandbox::User=$(id -un)" -o Acquire::Languages=none)
      "${apt[@]}" update && "${apt[@]}" download "${@:3}" || exit
      for package in ./*.deb; do
        dpkg-deb --extract "$package" "$folder" || exit
      done
      rm -rf "$folder/apt" && touch "$folder/.installed"
    ) 9>"$tool_cache/lock" >&2 || return 1
  fi
  echo "$folder"
}

# The reference for the etcd API, and the programs that are tested on it.
install_etcd_tools() {
  local missing=() folder package
  for package in libxml2 tzdata python3-{grpcio,click,dateutil,dnspython,etcd,pkg-resources,prettytable,psutil,psycopg2,urllib3,yaml}; do
    [[ $(dpkg-query --show --showformat '${Status}' "$package" 2>/dev/null) == *' installed' ]] || missing+=("$package")
  done
  debian_install "${missing[@]}"

  # Debian 12 and conda-forge have only etcd 3.4. The server gets a name with its version, so that an older one is never used instead.
  if folder=$(debian_unpack etcd-3.5 trixie etcd-server etcd-client); then
    [ ! -f "$folder/usr/bin/etcd" ] || mv "$folder/usr/bin/etcd" "$folder/usr/bin/etcd-3.5"
    PATH=$folder/usr/bin:$PATH
  fi
  if [ -z "${PATRONI_FILES:-}" ] && folder=$(debian_unpack patroni bookworm patroni postgresql-15 postgresql-client-15); then
    export PATRONI_FILES=$folder
  fi
  conda_program traefik traefik=3.7.1
  conda_program kube-apiserver kubernetes-server=1.34.3
}

# The files of the container image. Downloading them can take longer than a test may. Without namespaces, their tests are skipped.
install_image() {
  command -v mmdebstrap >/dev/null && unshare --mount true 2>/dev/null || return 0
  local log
  log=$(tests/containers/run build 2>&1 </dev/null) || log=$(tests/containers/run build 2>&1 </dev/null) ||
    printf '%s\nnot installed: the files of the container image\n' "$log" >&2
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
  command -v chromium-headless-shell >/dev/null || missing+=(chromium-headless-shell)
  # Links the native executable.
  command -v gcc >/dev/null || missing+=(gcc libc6-dev)
  command -v ip >/dev/null || missing+=(iproute2)
  command -v mmdebstrap >/dev/null || missing+=(mmdebstrap)
  command -v pgrep >/dev/null || missing+=(procps)
  command -v zip >/dev/null || missing+=(zip)
  /usr/bin/python3 -c 'import redis' 2>/dev/null || missing+=(python3-redis)
  /usr/bin/python3 -c 'import rq' 2>/dev/null || missing+=(python3-rq)
  debian_install "${missing[@]}"

  # Runs the Windows archive. Wine's recommended packages are for graphics and sound.
  PATH=$PATH:/usr/lib/wine
  command -v wine64 >/dev/null || debian_install --no-install-recommends wine64

  conda_program helm kubernetes-helm
  # Debian 12's docker-compose is too old, so this one goes first.
  if folder=$(conda_install docker-compose); then
    PATH=$folder:$PATH
  fi
  conda_program npm nodejs=26
  conda_program weed seaweedfs=4.18
  command -v promtool >/dev/null || install_promtool
  install_etcd_tools
  # Needs python3-yaml, which is installed with the etcd tools.
  install_image
  # Debian 12's redis-py doesn't retry pipelines.
  if [ -z "${REDIS_PY6_FILES:-}" ] && folder=$(debian_unpack redis-py-6 trixie python3-redis); then
    export REDIS_PY6_FILES=$folder/usr/lib/python3/dist-packages
  fi
  # Migrations are tested with newer servers than Debian's. They stay off PATH, since both packages have a redis-server.
  if [ -z "${REDIS8_SERVER:-}" ] && folder=$(conda_install redis-server=8.8); then
    export REDIS8_SERVER=$folder/redis-server
  fi
  if [ -z "${VALKEY_SERVER:-}" ] && folder=$(conda_install valkey-server=9.1); then
    export VALKEY_SERVER=$folder/valkey-server
  fi
}
