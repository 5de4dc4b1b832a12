#!/usr/bin/env bash
# Installs eraft under DESTDIR and PREFIX: the executable with the Swift runtime libraries, man pages, completions, the
# manual, the experiments, the analysis with its packages, and a systemd unit. `install.sh --remove` uninstalls all of it.
# ERAFT names the executable; the default is that of `make build-package`, which must have no mutants.
# PYTHON names an interpreter with pip; the analysis is installed for its version.
set -euo pipefail
# shellcheck source=packaging/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

prefix=${PREFIX-/usr/local}
prefix=${prefix%/}
readonly prefix root=${DESTDIR:-}$prefix
readonly lib=$root/lib/eraft share=$root/share/eraft manual=$root/share/man/man1
readonly bash_completions=$root/share/bash-completion/completions fish_completions=$root/share/fish/vendor_completions.d
# Debian's zsh uses a different directory under /usr.
if [[ $prefix == /usr ]]; then zsh_completions=$root/share/zsh/vendor-completions; else zsh_completions=$root/share/zsh/site-functions; fi
readonly zsh_completions

# Removes the installed files, but not the directories shared with other software.
remove() {
  rm -rf "$lib" "$share"
  rm -f "$root/bin/eraft" "$root/bin/eraft-analysis" "$manual"/eraft.1.gz "$manual"/eraft-*.1.gz \
    "$bash_completions/eraft" "$zsh_completions/_eraft" "$fish_completions/eraft.fish" \
    "$root/lib/systemd/system/eraft@.service" "$root/lib/sysusers.d/eraft.conf" "$root/lib/tmpfiles.d/eraft.conf"
}

install_manual() {
  mkdir -p "$manual" "$bash_completions" "$zsh_completions" "$fish_completions"
  "$program" --experimental-dump-help | "$python" "$checkout/packaging/manual.py" "$manual"
  gzip -9nf "$manual"/eraft.1 "$manual"/eraft-*.1
  "$program" --generate-completion-script bash >"$bash_completions/eraft"
  "$program" --generate-completion-script zsh >"$zsh_completions/_eraft"
  "$program" --generate-completion-script fish >"$fish_completions/eraft.fish"
}

# Removes what the analysis never reads: its packages' tests, examples and symbols, all of Bokeh except the scripts that
# reports embed, and the packages that only Bokeh imports.
slim() {
  local packages=$1 package
  find "$packages" -depth -type d \( -name tests -o -name test -o -name sample_data \) -exec rm -r {} \;
  rm -rf "$packages"/{tornado,xyzservices,narwhals}{,-*.dist-info} "$packages/share"
  find "$packages/bokeh" -type f ! -path '*/static/js/bokeh.min.js' ! -path '*/static/js/bokeh-api.min.js' \
    ! -path "$packages/bokeh/__init__.py" ! -name LICENSE.txt -delete
  find "$packages" -type d -empty -delete
  # Wheels that bundle libraries have patched rpaths, and strip would corrupt those files.
  for package in "$packages"/*/; do
    [[ $package == *.libs/ || -d ${package%/}.libs || $package == */PIL/ ]] \
      || find "$package" -type f -name '*.so' -exec strip --strip-unneeded {} +
  done
}

# The analysis and the packages that it imports, in the versions of requirements.txt.
install_analysis() {
  local version dependencies
  version=$("$python" -c 'import sys; print("python%d.%d" % sys.version_info[:2])')
  mapfile -t dependencies < <("$python" -c 'import sys, tomllib
print(*tomllib.load(open(sys.argv[1], "rb"))["project"]["dependencies"], sep="\n")' "$checkout/analysis/pyproject.toml")
  "$python" -m pip install --disable-pip-version-check --no-input --quiet --root-user-action ignore --no-warn-conflicts \
    --only-binary :all: --no-compile --target "$lib/python" \
    --constraint "$checkout/analysis/requirements.txt" "${dependencies[@]}"
  # The packages' entry points, and pip's records of where and how it installed them.
  rm -rf "$lib/python/bin" "$lib/python"/*.dist-info/{RECORD,INSTALLER,REQUESTED,direct_url.json}
  slim "$lib/python"
  copy_python_packages "$lib/python"
  sed "s/@PYTHON@/$version/" "$checkout/packaging/eraft-analysis" >"$lib/eraft-analysis"
  chmod 755 "$lib/eraft-analysis"
  ln -sfn ../lib/eraft/eraft-analysis "$root/bin/eraft-analysis"
}

install_units() {
  mkdir -p "$root/lib/systemd/system" "$root/lib/sysusers.d" "$root/lib/tmpfiles.d"
  sed "s|@PREFIX@|$prefix|" "$checkout/packaging/eraft@.service" >"$root/lib/systemd/system/eraft@.service"
  install -m 644 "$checkout/packaging/sysusers.conf" "$root/lib/sysusers.d/eraft.conf"
  install -m 644 "$checkout/packaging/tmpfiles.conf" "$root/lib/tmpfiles.d/eraft.conf"
}

[[ -z $prefix || $prefix == /* ]] || fail "PREFIX: found $prefix, expected a path that begins with /"
if [[ ${1:-} == --remove ]]; then
  remove
  exit
fi

readonly python=${PYTHON:-python3}
check_inputs
export_source_date
remove
install_core "$root"
mkdir -p "$root/bin"
ln -sfn ../lib/eraft/eraft "$root/bin/eraft"
install_manual
install_docs "$root" "$python"
install_analysis
install_units
echo "installed in ${root:-/}"
