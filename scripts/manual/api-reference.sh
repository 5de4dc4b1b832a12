#!/usr/bin/env bash
# Writes the API reference of the library products as a static site, with the Swift toolchain's own tools.
#
# usage: scripts/manual/api-reference.sh BUILD FOLDER    BUILD is where a build left its modules, such as .build/release
set -euo pipefail
shopt -s globstar
cd "$(dirname "$0")/../.."

build=$(realpath "$1")
folder=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# C modules are found through their module maps; the build generates those that packages lack.
c_options=()
for map in Sources/**/module.modulemap "$build"/*.build/module.modulemap \
  "$build"/../../checkouts/*/Sources/*/include/module.modulemap; do
  c_options+=(-Xcc "-fmodule-map-file=$map" -Xcc "-I$(dirname "$map")")
done

target=$(swiftc -print-target-info | sed -n 's/^ *"triple": "\(.*\)",$/\1/p' | head -n 1)

# RaftCodable, RaftFiles and RaftTransport come with RaftService.
for module in Raft RaftCodable RaftFiles RaftTransport RaftService RaftTesting; do
  mkdir "$work/$module"
  swift symbolgraph-extract -module-name "$module" -target "$target" -I "$build/Modules" "${c_options[@]}" \
    -minimum-access-level public -skip-synthesized-members -module-cache-path "$work/cache" -output-dir "$work/$module"
  catalog=(Sources/**/"$module"/*.docc)
  [[ -e ${catalog[0]} ]] || catalog=()
  docc convert "${catalog[@]}" --additional-symbol-graph-dir "$work/$module" --fallback-display-name "$module" \
    --fallback-bundle-identifier "$module" --warnings-as-errors --output-path "$work/$module.doccarchive"
done

rm -rf "$folder"
mkdir -p "$(dirname "$folder")"
docc merge "$work"/*.doccarchive --synthesized-landing-page-name eraft --output-path "$folder"
