#!/usr/bin/env bash
# Unpacks what Tests/EndToEnd needs into .build-clusters: Debian's sshd, tcsh, Slurm and MUNGE and, if micromamba is installed,
# conda-forge's glibc 2.34. Nothing is installed, so the machine gets no service, host key or configuration.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."

readonly tools=$PWD/.build-clusters
readonly packages=(openssh-server tcsh slurmctld slurmd slurm-client munge)

if [[ ! -d $tools/root ]]; then
  rm -rf "$tools/new"
  mkdir -p "$tools/new/root"
  apt-cache show munge >/dev/null 2>&1 || apt-get update -qq
  mapfile -t missing < <(apt-get install --simulate --no-install-recommends "${packages[@]}" | awk '$1 == "Inst" { print $2 }')
  (
    cd "$tools/new"
    # The plugins are named because Slurm looks for them in this tree, even where they are installed.
    apt-get download -qq -o APT::Sandbox::User="$(id -un)" "${packages[@]}" slurm-wlm-basic-plugins "${missing[@]}"
    for package in ./*.deb; do dpkg-deb --extract "$package" root; done
  )
  mv "$tools/new/root" "$tools/root"
  rm -rf "$tools/new"
fi

if [[ ! -d $tools/glibc-2.34 ]] && command -v micromamba >/dev/null; then
  micromamba create --quiet --yes --no-deps --prefix "$tools/conda" --override-channels --channel conda-forge \
    'sysroot_linux-64=2.34'
  ln -s conda/x86_64-conda-linux-gnu/sysroot/lib64 "$tools/glibc-2.34"
fi
