#!/usr/bin/env bash
# scripts/reproduce.sh [ID...]: `eraft reproduce`, with its options taken from the variables of `make reproduce`: FRESH=1, FULL=1,
# SLURM=1, CHECK=1, JOBS, WORLD and RESULTS. ERAFT and PYTHON name other programs than those that `make` builds.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

eraft=${ERAFT:-.build/release/eraft}
results=${RESULTS:-runs/reproduce}
options=(--specs experiments/iwqos19 --world "${WORLD:-simulated}")
[[ -z ${JOBS:-} ]] || options+=(--jobs "$JOBS")
for flag in FRESH FULL SLURM CHECK; do
  [[ ${!flag:-} != 1 ]] || options+=("--${flag,,}")
done

# `eraft reproduce` would choose the Python environment itself.
[[ -z ${PYTHON:-} ]] || exec "$PYTHON" -m eraft_analysis reproduce --eraft "$eraft" "${options[@]}" -- "$results" "$@"
exec "$eraft" reproduce --out "$results" "${options[@]}" "$@"
