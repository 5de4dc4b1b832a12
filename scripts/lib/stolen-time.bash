# How much of the processors' time the host of a virtual machine takes away, for scripts to source.
# shellcheck shell=bash

# The clock ticks that it took so far, and all of them.
machine_ticks() { awk '/^cpu / { print $9, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9 }' /proc/stat; }

# The thousandths that it took since `machine_ticks` printed something.
stolen_since() { awk '{ print int(1000 * ($3 - $1) / ($4 - $2 + 1)) }' <<<"$1 $(machine_ticks)"; }
