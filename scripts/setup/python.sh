#!/usr/bin/env bash
# Creates .venv from the pinned requirements, with the analysis package importable in it. Does nothing when it is up to
# date. PYTHON names the interpreter, and later runs keep it.
# An argument creates .build/NAME instead: `clients` (the Redis clients of scripts/check-clients), `lint` (the JavaScript
# linter), `lowest` (the oldest dependencies that the wheel accepts), `manual` (the site generator), `moto` (the mock of
# EC2) or `wheel` (the tools that build the wheel).
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
readonly root
case ${1:-} in
  '') place=.venv requirements=$root/analysis/requirements.txt wanted_modules=eraft_analysis.cli ;;
  clients) place=.build/clients requirements=$root/Tests/KeyValueService/RedisClients/requirements.txt wanted_modules='redis, coredis, glide' ;;
  lint) place=.build/lint requirements=$root/scripts/setup/requirements/lint.txt wanted_modules=deno ;;
  lowest) place=.build/lowest requirements=$root/.build/lowest.txt wanted_modules=eraft_analysis.api ;;
  manual) place=.build/manual requirements=$root/scripts/setup/requirements/manual.txt wanted_modules='furo, myst_parser' ;;
  moto) place=.build/moto requirements=$root/scripts/setup/requirements/moto.txt wanted_modules=moto.server ;;
  wheel) place=.build/wheel requirements=$root/scripts/setup/requirements/wheel.txt wanted_modules='auditwheel, hatchling' ;;
  *)
    echo "setup-python: found $1, expected clients, lint, lowest, manual, moto, wheel or nothing" >&2
    exit 2
    ;;
esac
readonly venv=$root/$place place requirements wanted_modules
readonly stamp=$venv/requirements.stamp chosen=$root/.venv/chosen-python
pip_options=(--disable-pip-version-check --no-input --quiet)
# Compiling every module takes most of the time, and Python caches those that it imports unless this is set.
[[ -n ${PYTHONDONTWRITEBYTECODE:-} ]] || pip_options+=(--no-compile)

say() { printf 'setup-python: %s\n' "$*"; }

fail() {
  printf 'setup-python: %s\n' "$*" >&2
  exit 1
}

is_new_enough() { "$1" -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; }

# Prints an interpreter that is new enough for the pinned packages.
find_python() {
  local candidate
  if [[ -n ${PYTHON:-} ]]; then
    is_new_enough "$PYTHON" || fail "PYTHON: found $PYTHON, expected an interpreter of Python 3.11 or later"
    # Not a link in an environment, which may be the one that is about to be replaced.
    "$PYTHON" -c 'import os, sys; print(os.path.realpath(sys.executable))'
    return
  fi
  for candidate in "$(cat "$chosen" 2>/dev/null)" python3 python3.14 python3.13 python3.12 python3.11; do
    if is_new_enough "$candidate"; then
      command -v "$candidate"
      return
    fi
  done
  fail "Python 3.11 or later is needed; install it, or name one with PYTHON=/path/to/python3"
}

# A checksum of the environment's inputs; if it changes, the environment is recreated.
fingerprint() {
  {
    cat "$requirements" "${BASH_SOURCE[0]}"
    "$1" -c 'import sys; print(sys.version)'
    printf '%s\n' "$root"
  } | cksum
}

# Creates the environment with the first of venv, virtualenv and pip that this interpreter has.
create() {
  local python=$1
  rm -rf "$venv"
  if "$python" -c 'import ensurepip, venv' 2>/dev/null; then
    say "creating $place with venv"
    "$python" -m venv "$venv"
    install_into_environment
  elif "$python" -c 'import virtualenv' 2>/dev/null; then
    say "creating $place with virtualenv, since venv is incomplete"
    "$python" -m virtualenv --quiet "$venv"
    install_into_environment
  elif "$python" -c 'import pip' 2>/dev/null; then
    say "creating $place with pip alone, since venv is incomplete"
    install_without_environment "$python"
  else
    fail "$python has neither venv with ensurepip, nor virtualenv, nor pip; on Debian and Ubuntu run: sudo apt-get install -y python3-venv"
  fi
}

install_into_environment() {
  say "installing the pinned packages"
  "$venv/bin/python" -m pip install "${pip_options[@]}" --requirement "$requirements"
  local packages
  packages=$("$venv/bin/python" -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
  printf '%s\n' "$root/analysis" >"$packages/eraft_analysis.pth"
}

# Installs the packages into a directory, with a `python` wrapper that puts it on PYTHONPATH.
install_without_environment() {
  local python=$1
  mkdir -p "$venv/bin"
  say "installing the pinned packages"
  "$python" -m pip install "${pip_options[@]}" --target "$venv/packages" --requirement "$requirements"
  cat >"$venv/bin/python" <<SHIM
#!/bin/sh
PYTHONPATH='$venv/packages:$root/analysis'\${PYTHONPATH:+:\$PYTHONPATH}
export PYTHONPATH
exec '$python' "\$@"
SHIM
  chmod +x "$venv/bin/python"
}

main() {
  local python wanted
  python=$(find_python)
  if [[ $place == .build/lowest ]]; then
    mkdir -p "$root/.build"
    "$python" "$root/scripts/setup/lowest_requirements.py" >"$requirements"
  fi
  wanted=$(fingerprint "$python")
  if [[ ! -x $venv/bin/python || ! -f $stamp || $(<"$stamp") != "$wanted" ]]; then
    create "$python"
    "$venv/bin/python" -c "import $wanted_modules" || fail "the packages were installed but do not import"
    printf '%s\n' "$wanted" >"$stamp"
    say "ready: $place/bin/python"
  fi
  if [[ $place == .venv ]]; then printf '%s\n' "$python" >"$chosen"; fi
}

main "$@"
