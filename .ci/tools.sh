# shellcheck shell=bash
# Installs the optional programs that the integration tests and nightly jobs use. Source it from the repository's root.

export PATH="$PWD/.cache/bin:$PATH"

has() { command -v "$1" >/dev/null 2>&1; }

# Passes variables by name, because sudo-rs ignores -E. rustup, Go and Maven find their files through HOME.
as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
    return
  fi
  local kept=() name
  for name in $(compgen -e); do
    case $name in
      HOME | CI | CHROMIUM | JAVA_HOME | DISSENT_* | NODE_* | CARGO_* | RUSTUP_* | GOGC | GOROOT | GOPATH | GOTOOLCHAIN | *_proxy | *_PROXY)
        kept+=("$name=${!name}") ;;
    esac
  done
  sudo env "${kept[@]}" "$@"
}

install_debian() {
  local missing=() package
  for package in "$@"; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
  done
  [ "${#missing[@]}" = 0 ] && return
  [ -n "${apt_is_updated:-}" ] || as_root apt-get update -qq
  apt_is_updated=1
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# install_go NAME MODULE@VERSION
install_go() {
  has "$1" && return
  local folder="$PWD/.cache/go/$1"
  GOBIN="$folder" go install "$2"
  mkdir -p .cache/bin
  mv "$folder"/* ".cache/bin/$1"
}

install_toxiproxy() {
  install_go toxiproxy-server github.com/Shopify/toxiproxy/v2/cmd/server@v2.13.0
}

# Debian has no MongoDB.
install_mongodb() {
  has mongod && return
  local prefix="$PWD/.cache/mongodb"
  micromamba create -q -y -p "$prefix" -c conda-forge mongodb
  mkdir -p .cache/bin
  ln -sf "$prefix/bin/mongod" .cache/bin/mongod
}

# `init` reads Compose files through it. Debian 12 has only version 1.
install_compose() {
  has docker-compose || docker compose version >/dev/null 2>&1 && return
  local prefix="$PWD/.cache/compose"
  micromamba create -q -y -p "$prefix" -c conda-forge docker-compose
  mkdir -p .cache/bin
  ln -sf "$prefix/bin/docker-compose" .cache/bin/docker-compose
}

# Neither Debian nor conda-forge has Kafka. The adapter looks for its jar on the PATH.
install_kafka() {
  [ -e .cache/bin/kafka_2.13.jar ] && return
  has mvn || install_debian maven
  mvn -B -q -f examples/systems/kafka.pom.xml dependency:copy-dependencies -DoutputDirectory="$PWD/.cache/kafka"
  mkdir -p .cache/bin
  ln -sf "$PWD/.cache/kafka/kafka_2.13.jar" .cache/bin/kafka_2.13.jar
}

# GitHub's runners come with MySQL 8, whose packages conflict with MariaDB's and whose data directory MariaDB cannot open.
remove_runner_mysql() {
  [ "${RUNNER_ENVIRONMENT:-}" = github-hosted ] || return 0
  has mariadbd && return
  has mysqld || return 0
  as_root env DEBIAN_FRONTEND=noninteractive apt-get purge -y -qq 'mysql-server*' 'mysql-client*' >/dev/null
  as_root rm -rf /var/lib/mysql
}

# The servers of the shipped systems, and what network namespaces need.
install_servers() {
  remove_runner_mysql
  install_debian etcd-server redis-server postgresql mariadb-server zookeeper iproute2 nftables
  install_go nats-server github.com/nats-io/nats-server/v2@v2.14.10
  install_mongodb
  install_kafka
}

# For the stacks that only the nightly suite simulates.
install_stacks() {
  install_debian erlang-base python3-pip
  has mvn || install_debian maven
}

arm64_compiler=(gcc-aarch64-linux-gnu libc6-dev-arm64-cross)

# install_emulator DIR: for `npm run test:arm64`. DIR gets a Rust that can build for ARM64, unless the installed one can.
install_emulator() {
  local target=aarch64-unknown-linux-gnu
  install_debian qemu-system-arm cpio xz-utils debian-archive-keyring "${arm64_compiler[@]}"
  [ -d "$(rustc --print target-libdir --target $target)" ] || [ -d "$1" ] ||
    micromamba create -q -y -p "$1" -c conda-forge rust "rust-std-$target>=1.100"
}

install_tools() {
  has chromium || install_debian chromium
  # Optional: it makes the browser tests cheaper, but Ubuntu does not have it.
  install_debian chromium-headless-shell || true
  has javac || install_debian default-jdk-headless
  has rustc || install_debian rustc
  has cargo || install_debian cargo
  install_debian e2fsprogs python3 gcc gdb g++ libc6-dev faketime openssl openssh-client openssh-server "${arm64_compiler[@]}"
  install_toxiproxy
  install_compose
  install_servers
}
