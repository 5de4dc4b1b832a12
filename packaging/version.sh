#!/usr/bin/env bash
# Prints the version of an installation or package from this checkout: the program's version, the commit time and the commit, as in
# 0.1.0+20261224.133728.a7b4353. Later commits have later versions.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

version=$(sed -n 's/^  package static let current = "\(.*\)"/\1/p' Sources/Testbed/Engine/ExperimentEngine/Engine/RunOutcome.swift)
if commit=$(TZ=UTC git log -1 --date=format-local:%Y%m%d.%H%M%S --format=%cd.%h --abbrev=7 2>/dev/null); then
  version+=+$commit
  git diff --quiet HEAD || version+=.changed
fi
echo "$version"
