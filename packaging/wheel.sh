#!/usr/bin/env bash
# Builds the wheel in OUT (default: dist/), with the tools of `scripts/setup/python.sh wheel`; ERAFT is as for install.sh.
# The output is reproducible given the same commit, executable and system libraries.
set -euo pipefail
# shellcheck source=packaging/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

readonly out=${OUT:-$checkout/dist} tools=$checkout/.build/wheel
readonly python=$tools/bin/python
[[ -x $python ]] || fail "cannot find $python; run scripts/setup/python.sh wheel"
# For patchelf: auditwheel needs a newer one than Debian 12 has.
PATH=$tools/bin:$tools/packages/bin:$PATH
check_inputs
export_source_date

work=$(mktemp -d)
readonly work prefix=$work/src/eraft/_prefix
trap 'rm -rf "$work"' EXIT

copy_python_packages "$work/src"
install_core "$prefix"
install_docs "$prefix" "$python"
# Every manylinux system has these three.
install_system_libraries "$prefix" libstdc++ libgcc_s libz
# They would inherit the executable's rpath, but auditwheel ignores that and would bundle their dependencies again.
# shellcheck disable=SC2016  # The dynamic linker expands it.
find "$prefix/lib/eraft" -name '*.so.*' -exec patchelf --force-rpath --set-rpath '$ORIGIN' {} +
"$python" "$checkout/packaging/wheel_project.py" >"$work/pyproject.toml"
(cd "$work" && "$python" -m hatchling build --target wheel --directory untagged) >"$work/log" 2>&1 \
  || fail "hatchling failed: $(<"$work/log")"

# auditwheel derives the platform tag from the symbol versions that the binaries need.
"$python" -m auditwheel repair --exclude 'libssl.so.*' --exclude 'libcrypto.so.*' --wheel-dir "$work/tagged" \
  "$work"/untagged/*.whl 2>"$work/log" || fail "auditwheel rejects the wheel: $(<"$work/log")"
wheel=$(ls "$work/tagged")
mkdir -p "$out"
mv "$work/tagged/$wheel" "$out"
echo "wheel: $out/$wheel"
