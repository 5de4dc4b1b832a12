#!/usr/bin/env bash
# The development build behind `make dev`: optimised, but compiled per file, in .build-dev (docs/internals/development.md).
#
#   build.sh TRAITS                  builds eraft
#   build.sh TRAITS TARGET [FILTER]  builds what a test target needs, and runs its tests that match a regular expression
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
traits=$1 target=${2:-} filter=${3:-}

reject() {
  printf 'make dev: %s\n' "$*" >&2
  exit 2
}

build() {
  python3 scripts/dev/stale_objects.py .build-dev
  # SwiftPM evaluates all manifests again whenever the environment changes, and make exports its arguments.
  env -u T -u FILTER -u MAKEFLAGS -u MAKEOVERRIDES -u MFLAGS -u MAKELEVEL ERAFT_STRICT=1 ERAFT_DEV="${target:-eraft}" \
    swift build --configuration release --scratch-path .build-dev --traits "$traits" -Xswiftc -enable-testing \
    -debug-info-format none -Xswiftc -gline-tables-only -Xswiftc -use-ld=lld --product "$1" 2>&1 |
    # SwiftPM passes this option to every release build, where it expects whole modules.
    sed -u '/^warning: ignoring -num-threads/d'
}

if [[ -z $target ]]; then
  [[ -z $filter ]] || reject "FILTER needs a test target, such as T=RaftTests"
  build eraft
  echo "Built .build-dev/release/eraft"
  exit
fi

targets=$(find Tests -mindepth 1 -type d -name '*Tests' -prune -printf '%f\n' | sort)
grep -qxF -- "$target" <<<"$targets" || reject "T: found $target, expected one of: ${targets//$'\n'/ }"
# Most test targets do not relink it, and fuzzing it afterwards would pass code that was never run.
rm -f .build-dev/release/eraft
build eraftPackageTests
code=0
.build-dev/release/eraftPackageTests.xctest --testing-library swift-testing ${filter:+--filter "$filter"} || code=$?
# Swift Testing's exit code for an empty selection, which `swift test` would report as success.
((code != 69)) || reject "FILTER: no test of $target matches $filter; it selects by type, function or file name"
exit "$code"
