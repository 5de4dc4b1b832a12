#!/usr/bin/env bash
# Builds a Debian package and a tarball of eraft in OUT (default: dist/); ERAFT and PYTHON are as for install.sh. The output is
# reproducible given the same commit, executable and Python version, and for the tarball the same system libraries.
set -euo pipefail
# shellcheck source=packaging/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

readonly out=${OUT:-$checkout/dist}
export_source_date

version=$("$checkout/packaging/version.sh")
readonly version

work=$(mktemp -d)
readonly work tree=$work/deb
trap 'rm -rf "$work"' EXIT

say() { printf 'package: %s\n' "$*"; }

# Sets the modification time of everything under a directory to the commit's.
date_all() { find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +; }

# The newest glibc version that an executable or library under a directory requires.
c_library() {
  find "$1" -type f \( -name '*.so*' -o -name eraft \) -exec objdump -p {} + 2>/dev/null \
    | grep -o 'GLIBC_[0-9.]*' | sort -uV | tail -n 1 | cut -d _ -f 2
}

# The Debian packages, except libc6, that the executable and the bundled libraries in a directory depend on.
library_packages() {
  local name
  objdump -p "$1/eraft" "$1"/*.so | awk '$1 == "NEEDED" { print $2 }' | sort -u | while read -r name; do
    [[ -e $1/$name ]] || owner "$name"
  done | sort -u | sed '/^libc6$/d' | paste -sd , | sed 's/,/, /g'
}

make_deb() {
  local architecture python file
  architecture=$(dpkg --print-architecture)
  python=$(sed -n 's/^python=//p' "$tree/usr/lib/eraft/eraft-analysis")
  file=$out/eraft_${version}_$architecture.deb
  mkdir "$tree/DEBIAN"
  cat >"$tree/DEBIAN/control" <<CONTROL
Package: eraft
Version: $version
Architecture: $architecture
Maintainer: The eraft maintainers <eraft@localhost>
Installed-Size: $(du -sk --apparent-size "$tree/usr" | cut -f 1)
Depends: libc6 (>= $(c_library "$tree/usr")), $(library_packages "$tree/usr/lib/eraft"), $python
Recommends: iproute2, openssl, python3
Section: science
Priority: optional
Description: Raft for groups that span continents, and a testbed for it
 Runs experiments with replicated groups, simulated or with real processes,
 checks their client histories, and plots the results; runs nodes of real groups.
CONTROL
  sed "s/@PYTHON@/$python/" "$checkout/packaging/postinst" >"$tree/DEBIAN/postinst"
  cp "$checkout/packaging/prerm" "$tree/DEBIAN/prerm"
  chmod 755 "$tree/DEBIAN/postinst" "$tree/DEBIAN/prerm"
  (cd "$tree" && find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum) >"$tree/DEBIAN/md5sums"
  date_all "$tree"
  dpkg-deb --root-owner-group --threads-max=1 -Zzstd -z19 --build "$tree" "$file" >/dev/null
  say "$file"
}

# The tarball runs where it is unpacked, without root.
make_tarball() {
  local name file
  name=eraft-$version-linux-$(uname -m)
  file=$out/$name.tar.gz
  mkdir "$work/$name"
  mv "$tree/usr"/* "$work/$name"
  rm -rf "$work/$name/lib"/{systemd,sysusers.d,tmpfiles.d}
  install_system_libraries "$work/$name"
  date_all "$work/$name"
  tar -C "$work" --sort=name --format=gnu --owner=0 --group=0 --numeric-owner -c "$name" | gzip -n >"$file"
  say "$file"
}

mkdir -p "$out"
PREFIX=/usr DESTDIR=$tree "$checkout/packaging/install.sh" >/dev/null
if command -v dpkg-deb >/dev/null; then make_deb; else say "dpkg-deb is missing: skipping the Debian package"; fi
make_tarball
