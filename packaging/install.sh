#!/usr/bin/env bash
# Installs eraft under DESTDIR and PREFIX: the executable with the Swift runtime libraries, man pages, completions, the
# experiments, the analysis with its packages, and a systemd unit. `install.sh --remove` uninstalls all of it.
# ERAFT names the executable; the default is that of `make build-package`, which must have no mutants.
# PYTHON names an interpreter with pip; the analysis is installed for its version.
set -euo pipefail
umask 022

checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
prefix=${PREFIX-/usr/local}
prefix=${prefix%/}
readonly checkout prefix root=${DESTDIR:-}$prefix
readonly lib=$root/lib/eraft share=$root/share/eraft manual=$root/share/man/man1
readonly bash_completions=$root/share/bash-completion/completions fish_completions=$root/share/fish/vendor_completions.d
# Debian's zsh uses a different directory under /usr.
if [[ $prefix == /usr ]]; then zsh_completions=$root/share/zsh/vendor-completions; else zsh_completions=$root/share/zsh/site-functions; fi
readonly zsh_completions

fail() {
  printf 'install: %s\n' "$*" >&2
  exit 2
}

# Removes the installed files, but not the directories shared with other software.
remove() {
  rm -rf "$lib" "$share"
  rm -f "$root/bin/eraft" "$root/bin/eraft-analysis" "$manual"/eraft.1.gz "$manual"/eraft-*.1.gz \
    "$bash_completions/eraft" "$zsh_completions/_eraft" "$fish_completions/eraft.fish" \
    "$root/lib/systemd/system/eraft@.service" "$root/lib/sysusers.d/eraft.conf" "$root/lib/tmpfiles.d/eraft.conf"
}

# The executable and the Swift runtime's shared libraries, in one directory, which becomes its only rpath.
install_program() {
  local runtime
  mkdir -p "$lib" "$root/bin"
  strip --strip-debug -o "$lib/eraft" "$program"
  runtime=$(ldd "$program" | awk '$1 == "libswiftCore.so" { print $3 }')
  if [[ -n $runtime ]]; then
    runtime=$(dirname "$runtime")
    ldd "$program" | awk -v place="$runtime/" 'index($3, place) == 1 { print $3 }' | xargs install -m 644 -t "$lib"
    install -D -m 644 -t "$share/licenses/swift" "$runtime/../../../share/swift/LICENSE.txt"
  fi
  # shellcheck disable=SC2016  # The dynamic linker expands it.
  patchelf --force-rpath --set-rpath '$ORIGIN' "$lib/eraft"
  chmod 755 "$lib/eraft"
  ln -sfn ../lib/eraft/eraft "$root/bin/eraft"
}

# Prints the directory with the sources of the Swift packages that the program is built from; fetches them if there is none.
find_dependencies() {
  local place
  for place in "$(dirname "$program")/../../checkouts" "$checkout/.build/checkouts"; do
    if [[ -d $place/swift-nio ]]; then
      realpath "$place"
      return
    fi
  done
  swift package --package-path "$checkout" resolve >&2 \
    || fail "the licences of the Swift packages are in .build/checkouts, which is missing; run make build"
  printf '%s\n' "$checkout/.build/checkouts"
}

# The licences and notices of what is linked statically. Yams contains libyaml, but not its licence.
install_licences() {
  local file
  find "$dependencies_path" -name .git -prune -o -type f \( -name 'LICENSE*' -o -name 'NOTICE*' \) -printf '%P\0' \
    | while IFS= read -r -d '' file; do
      install -D -m 644 "$dependencies_path/$file" "$share/licenses/$file"
    done
  install -D -m 644 "$checkout/packaging/libyaml-licence.txt" "$share/licenses/libyaml/LICENSE"
}

install_manual() {
  mkdir -p "$manual" "$bash_completions" "$zsh_completions" "$fish_completions"
  "$program" --experimental-dump-help | "$python" "$checkout/packaging/manual.py" "$manual"
  gzip -9nf "$manual"/eraft.1 "$manual"/eraft-*.1
  "$program" --generate-completion-script bash >"$bash_completions/eraft"
  "$program" --generate-completion-script zsh >"$zsh_completions/_eraft"
  "$program" --generate-completion-script fish >"$fish_completions/eraft.fish"
}

# Copies only the files of a directory that git tracks.
copy() {
  local from=$1 name=$2 to=$3
  mkdir -p "$to"
  git -C "$checkout/$from" ls-files -z -- "$name" | tar -C "$checkout/$from" --null -T - -c | tar -C "$to" -x --no-same-owner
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
  copy analysis eraft_analysis "$lib/python"
  copy analysis eraft_policy "$lib/python"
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

program=$(realpath -m "${ERAFT:-$checkout/.build-package/release/eraft}")
python=${PYTHON:-python3}
readonly program python
[[ -x $program ]] || fail "cannot find $program; run make build-package"
node_help=$("$program" node --help-hidden) || fail "cannot run $program"
if [[ $node_help == *--mutant* ]]; then
  [[ -n ${ERAFT:-} ]] || fail "$program was built with mutants; run make build-package, or name it with ERAFT= to use it anyway"
  echo "install: warning: $program accepts \`node --mutant\`, which loses data; make build-package builds one that does not" >&2
fi
for command in patchelf strip git; do
  command -v "$command" >/dev/null || fail "$command is missing; scripts/setup-system.sh package installs it"
done

dependencies_path=$(find_dependencies)
readonly dependencies_path

# The date in the man pages.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$checkout" log -1 --format=%ct)}
export SOURCE_DATE_EPOCH

remove
install_program
install_licences
install_manual
copy . experiments "$share"
copy . docs "$share"
"$checkout/packaging/version.sh" >"$share/version"
install_analysis
install_units
echo "installed in ${root:-/}"
