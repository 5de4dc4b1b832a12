#!/usr/bin/env bash
# Ensures that the tools for building and testing eraft are installed: a Swift toolchain, Python, make, git and openssl.
# As root on a system with apt it installs what is missing; otherwise it prints the command to run. Silent if nothing is missing.
#
# An argument selects only the tools for one purpose: `lint` (shellcheck), `model` (model checking), `rocksdb` (a build with
# the trait RocksDB), `clients` (scripts/check-clients), `browser` (the browser tests of reports, which are skipped without
# one), `wireshark` (likewise for the dissector), `package` (installing and packaging), `etcd-core` (the baseline of
# the core's benchmarks), `python` (the manual).
set -euo pipefail

# The manifests of swift-log, swift-metrics and swift-service-lifecycle need this version.
readonly swift_major=6 swift_minor=2

say() { printf 'setup-system: %s\n' "$*"; }

fail() {
  printf 'setup-system: %s\n' "$*" >&2
  exit 1
}

has() { command -v "$1" >/dev/null 2>&1; }

# Prints the apt packages whose commands are missing, one per line.
missing_packages() {
  local command
  for command in git make openssl; do
    has "$command" || printf '%s\n' "$command"
  done
  has ip || printf '%s\n' iproute2
  [[ -e /usr/include/pcap/pcap.h || -e /usr/local/include/pcap/pcap.h ]] || printf '%s\n' libpcap-dev
  [[ -e /usr/include/openssl/ssl.h || -e /usr/local/include/openssl/ssl.h ]] || printf '%s\n' libssl-dev
  missing_python_packages
}

# For creating Python environments.
missing_python_packages() {
  if ! has python3; then
    printf '%s\n' python3 python3-venv
  elif ! python3 -c 'import ensurepip, venv' 2>/dev/null \
    && ! python3 -c 'import virtualenv' 2>/dev/null \
    && ! python3 -c 'import pip' 2>/dev/null; then
    # Any of the three is enough for python.sh; this is the one that every distribution has.
    printf '%s\n' python3-venv
  fi
}

# For model checking. Without its recommended packages, gcc lacks the C library's headers.
missing_model_packages() {
  has spin || printf '%s\n' spin
  has gcc || printf '%s\n' gcc libc6-dev
}

# For linting the scripts.
missing_lint_packages() {
  has shellcheck || printf '%s\n' shellcheck
}

# For the RocksDB store.
missing_rocksdb_packages() {
  [[ -e /usr/include/rocksdb/c.h || -e /usr/local/include/rocksdb/c.h ]] || printf '%s\n' librocksdb-dev
}

# For the Redis clients; redis-tools also contains the server's executable.
missing_client_packages() {
  has redis-benchmark || printf '%s\n' redis-tools
  has nc || printf '%s\n' netcat-openbsd
  has curl || printf '%s\n' curl
  has openssl || printf '%s\n' openssl
}

# For the browser tests.
missing_browser_packages() {
  has chromium || has chromium-browser || has google-chrome || printf '%s\n' chromium
}

# For the tests of the Wireshark dissector.
missing_wireshark_packages() {
  has tshark || printf '%s\n' tshark
}

# For installing and packaging.
missing_package_packages() {
  has patchelf || printf '%s\n' patchelf
  has strip || printf '%s\n' binutils
}

# For the baseline of the core's benchmarks.
missing_etcd_core_packages() {
  has go || printf '%s\n' golang-go
  [[ -d /usr/share/gocode/src/go.etcd.io/etcd/raft ]] || printf '%s\n' golang-etcd-server-dev
}

install_packages() {
  if ! has apt-get; then
    fail "missing: $*. This system has no apt-get; install them with its own package manager and run this again."
  fi
  if [[ $(id -u) -ne 0 ]]; then
    fail "missing: $*. Installing needs root; run: sudo apt-get update && sudo apt-get install -y --no-install-recommends $*"
  fi
  say "installing $*"
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends "$@"
}

check_swift() {
  if ! has swift; then
    fail "there is no Swift toolchain. Install Swift ${swift_major}.${swift_minor} or later from https://www.swift.org/install, and put its bin directory on PATH."
  fi
  local version
  version=$(swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9][0-9]*\.[0-9][0-9]*\).*/\1/p' | head -n 1)
  local major=${version%%.*} minor=${version#*.}
  if [[ -z $version ]]; then
    fail "'swift --version' printed no version."
  fi
  if ((major < swift_major || (major == swift_major && minor < swift_minor))); then
    fail "Swift ${version} is too old: ${swift_major}.${swift_minor} or later is needed."
  fi
}

main() {
  local packages target=${1:-}
  case $target in
    '') mapfile -t packages < <(missing_packages) ;;
    python) mapfile -t packages < <(missing_python_packages) ;;
    lint) mapfile -t packages < <(missing_lint_packages) ;;
    model) mapfile -t packages < <(missing_model_packages) ;;
    rocksdb) mapfile -t packages < <(missing_rocksdb_packages) ;;
    clients) mapfile -t packages < <(missing_client_packages) ;;
    browser) mapfile -t packages < <(missing_browser_packages) ;;
    wireshark) mapfile -t packages < <(missing_wireshark_packages) ;;
    package) mapfile -t packages < <(missing_package_packages) ;;
    etcd-core) mapfile -t packages < <(missing_etcd_core_packages) ;;
    *) fail "unknown argument $target" ;;
  esac
  if ((${#packages[@]} > 0)); then
    install_packages "${packages[@]}"
  fi
  if [[ -z $target ]]; then
    check_swift
  fi
}

main "$@"
