#!/usr/bin/env bash
# Sourced by the packaging scripts: stages the files that every kind of installation has. The first argument of the install_
# functions is the prefix to stage them under.
umask 022

checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
program=$(realpath -m "${ERAFT:-$checkout/.build-package/release/eraft}")
script=$(basename "$0" .sh)
readonly checkout program script

fail() {
  printf '%s: %s\n' "$script" "$*" >&2
  exit 2
}

# Dates files and man pages by the commit, which makes packages reproducible.
export_source_date() {
  SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$checkout" log -1 --format=%ct)}
  export SOURCE_DATE_EPOCH
}

# Fails unless the program and the tools are usable. Must precede install_core.
check_inputs() {
  local node_help command
  [[ -x $program ]] || fail "cannot find $program; run make build-package"
  node_help=$("$program" node --help-hidden) || fail "cannot run $program"
  if [[ $node_help == *--mutant* ]]; then
    [[ -n ${ERAFT:-} ]] || fail "$program was built with mutants; run make build-package, or name it with ERAFT= to use it anyway"
    echo "$script: warning: $program accepts \`node --mutant\`, which loses data; make build-package builds one that does not" >&2
  fi
  for command in patchelf strip git; do
    command -v "$command" >/dev/null || fail "$command is missing; scripts/setup/system.sh package installs it"
  done
  dependencies_path=$(find_dependencies)
}

# Copies only the files of a directory that git tracks.
copy() {
  local from=$1 name=$2 to=$3
  mkdir -p "$to"
  git -C "$checkout/$from" ls-files -z -- "$name" | tar -C "$checkout/$from" --null -T - -c | tar -C "$to" -x --no-same-owner
}

copy_python_packages() {
  local package
  for package in eraft eraft_analysis eraft_policy; do copy analysis "$package" "$1"; done
}

# The executable and the Swift runtime's shared libraries, in one directory, which becomes its only rpath.
install_program() {
  local runtime
  mkdir -p "$1/lib/eraft"
  strip --strip-debug -o "$1/lib/eraft/eraft" "$program"
  runtime=$(ldd "$program" | awk '$1 == "libswiftCore.so" { print $3 }')
  if [[ -n $runtime ]]; then
    runtime=$(dirname "$runtime")
    ldd "$program" | awk -v place="$runtime/" 'index($3, place) == 1 { print $3 }' | xargs install -m 644 -t "$1/lib/eraft"
    install -D -m 644 -t "$1/share/eraft/licenses/swift" "$runtime/../../../share/swift/LICENSE.txt"
  fi
  # shellcheck disable=SC2016  # The dynamic linker expands it.
  patchelf --force-rpath --set-rpath '$ORIGIN' "$1/lib/eraft/eraft"
  chmod 755 "$1/lib/eraft/eraft"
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

# The licences and notices of what is linked statically, and those that Yams and the toolchain omit for code that they contain.
install_licences() {
  local file
  find "$dependencies_path" -name .git -prune -o -type f \( -name 'LICENSE*' -o -name 'NOTICE*' \) -printf '%P\0' \
    | while IFS= read -r -d '' file; do
      install -D -m 644 "$dependencies_path/$file" "$1/share/eraft/licenses/$file"
    done
  copy packaging licenses "$1/share/eraft"
}

# The manual and the notebook, with every file that a page links to. The second argument is a Python interpreter.
install_docs() {
  "$2" "$checkout/packaging/linked_files.py" "$checkout" README.md docs analysis/examples \
    | tar -C "$checkout" --null --dereference -T - -c | tar -C "$1/share/eraft" -x --no-same-owner
}

# The program, and the files that it finds relative to its own path.
install_core() {
  install_program "$1"
  install_licences "$1"
  copy . experiments "$1/share/eraft"
  # For policies, whose interpreter may not be the one that the analysis's packages were built for.
  copy analysis eraft_policy "$1/share/eraft/python"
  "$checkout/packaging/version.sh" >"$1/share/eraft/version"
}

# The Debian package that owns a library.
owner() { dpkg -S "*/$1" 2>/dev/null | head -n 1 | cut -d : -f 1; }

# The libraries that a minimal system lacks, with their licences, except those that further arguments name. OpenSSL is always
# excluded, so that the system's security updates apply.
install_system_libraries() {
  local excluded=" libc libm libdl libpthread librt libssl libcrypto ${*:2} " name path package
  ldd "$program" | awk '$3 ~ "^/" { print $1, $3 }' | while read -r name path; do
    if [[ -e $1/lib/eraft/$name || $excluded == *" ${name%%.so*} "* ]]; then continue; fi
    install -m 644 "$path" "$1/lib/eraft"
    if package=$(owner "$name"); then
      install -D -m 644 -t "$1/share/eraft/licenses/$package" "/usr/share/doc/$package/copyright"
      dpkg-query --show --showformat "$name $package \${source:Package}=\${source:Version}\n" "$package" \
        >>"$1/share/eraft/licenses/system-libraries.txt"
    else
      echo "$script: warning: bundling $name without its licence, because no Debian package owns it" >&2
    fi
  done
  # Debian's copyright files refer to these texts.
  { grep -rhoE '/usr/share/common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]' "$1/share/eraft/licenses" || true; } | sort -u \
    | while read -r path; do
      if [[ -f $path ]]; then install -D -m 644 -t "$1/share/eraft/licenses/common-licenses" "$path"; fi
    done
}
