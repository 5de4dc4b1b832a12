#!/usr/bin/env bash
# The steps of .ci/run. Each works on its own, and may keep temporary files in $scratch.

declare scratch
readonly eraft=.build/release/eraft

is_full() { [[ ${ERAFT_FULL:-} == 1 ]]; }

# size SHORT LONG: prints the size of a campaign.
size() { if is_full; then echo "$2"; else echo "$1"; fi; }

# set_environment NAMED_STEP...
set_environment() {
  # Other settings would discard an existing build, which only the complete check before a release may do.
  local LAST_TRAITS=default,RocksDB LAST_STRICT=1
  # shellcheck source=/dev/null
  if [[ -f .build/settings ]] && { (($#)) || ! is_full; }; then source .build/settings; fi
  export CI=${CI:-true} TRAITS=${TRAITS:-$LAST_TRAITS} ERAFT_STRICT=${ERAFT_STRICT:-$LAST_STRICT}
  # The steps start hundreds of interpreters, each of which would compile the analysis again.
  unset PYTHONDONTWRITEBYTECODE
  mkdir -p runs
}

# Brings the binary and the Python environment up to date, once per run.
require_build() {
  [[ -e $scratch/built ]] || make ready
  touch "$scratch/built"
}

has_netns() { ((EUID == 0)) && unshare --net true; }

step_setup() {
  scripts/setup/system.sh
  # Before the build, because apt may upgrade headers that the compiler has cached.
  for purpose in lint rocksdb browser wireshark clients; do scripts/setup/system.sh "$purpose"; done
}

step_build() { require_build; }

step_build-tests() {
  # Huge pages and larger caches in malloc save about 5 % of the compiler's time.
  GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=1000:glibc.malloc.top_pad=67108864 make build-tests
}

step_lint() {
  scripts/setup/system.sh lint
  make lint
}

step_models() {
  # spin is deterministic and reads no Swift, so its verdict holds until a model or a bound changes.
  if ! is_full && scripts/check-model.sh --checksums | cmp -s - Tests/Library/Models/verified.sha256; then
    echo "skipped: the models are unchanged since 'make model' verified them"
  else
    scripts/setup/system.sh model
    scripts/check-model.sh
    scripts/check-model.sh --mutants
  fi
}

step_manual() { make manual; }

step_fuzz() {
  require_build
  for profile in core elections membership disk storage reads elastic fleet groups many-groups managed read-leases follower-relays \
    witnesses managed-witnesses commit-quorums; do
    $eraft fuzz --seeds "1..$(size 200 2000)" --profile "$profile"
  done
  $eraft fuzz --seeds "1..$(size 1000 10000)" --json runs/fuzz.json
  for jobs in 1 2; do $eraft fuzz --seeds "1..$(size 100 500)" --jobs $jobs --json runs/fuzz-$jobs.json >/dev/null; done
  diff <(grep -v '"seconds"' runs/fuzz-1.json) <(grep -v '"seconds"' runs/fuzz-2.json)
}

step_fuzz-experiments() {
  require_build
  $eraft fuzz --experiments --seeds "1..$(size 20 200)"
  $eraft fuzz --experiments --causes --seeds 1..100
  $eraft fuzz --experiments --recovery --seeds "1..$(size 5 200)"
}

step_mutants() {
  require_build
  $eraft fuzz --mutants --starts "$(size 1 3)" --json runs/mutants.json
  $eraft fuzz --experiments --mutants
}

step_run() {
  local run=runs/quickstart-simulated-1
  make run
  $eraft check $run
  # The same spec and seed give the same bytes.
  $eraft run experiments/quickstart.yaml --seed 1 --out "$scratch/run"
  diff -r --exclude=figures --exclude=report.html $run "$scratch/run"
  for file in report.html figures/{overview,latency,latency-by-site,latency-cdf,throughput,elections,availability,traffic}.{png,svg}; do
    test -s "$run/$file"
  done
  # Small enough to send.
  test "$(stat -c %s $run/report.html)" -lt 5000000
}

step_crashes() {
  require_build
  # Enough keys for snapshots that are streamed to disk.
  scripts/kill-audit --seconds 15 --keys 100000
  scripts/kill-audit --seconds 15 --power-loss
  scripts/kill-audit --seconds 10 --read-leases
  # Nodes that acknowledge before fsync must be caught, through lost writes in the clients' history.
  local code=0 found
  found=$(scripts/kill-audit --seconds 5 --power-loss --mutant ack-before-fsync 2>&1) || code=$?
  printf '%s\n' "$found"
  test "$code" = 1
  grep -Eq 'acknowledged later|writes were acknowledged' <<<"$found"
  if is_full; then scripts/results-audit; else scripts/results-audit --kills 15 run real-run sweep plan plot; fi
}

step_clients() { make clients; }

step_traces() {
  require_build
  scripts/check-traces
  $eraft run experiments/elastic/geo-raft.yaml --out runs/geo-raft-ci
  $eraft check runs/geo-raft-ci
}

step_snippets() {
  require_build
  for purpose in clients browser; do scripts/setup/system.sh "$purpose"; done
  # That page belongs to the step `examples`.
  .venv/bin/python scripts/manual/check_snippets.py --skip docs/tutorials/library/state-machine.md
}

step_test() { make test; }

step_fleet() {
  require_build
  scripts/fleet-audit --seconds 3
}

# Prints the steal time and the total CPU time so far, in clock ticks.
machine_ticks() { awk '/^cpu / { print $9, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9 }' /proc/stat; }

step_netns() {
  require_build
  local before code stolen
  # A shared machine sometimes stalls for a millisecond: try three times, and ignore a failure if steal time is 0.3 % or more.
  before=$(machine_ticks)
  for _ in 1 2 3; do
    code=0
    $eraft wan measure --hosts 9 --seconds 2 || code=$?
    if ((code != 1)); then break; fi
  done
  if ((code == 2)); then echo "skipped: network namespaces are unavailable" && return; fi
  stolen=$(awk '{ print int(1000 * ($3 - $1) / ($4 - $2 + 1)) }' <<<"$before $(machine_ticks)")
  echo "steal time: $stolen per mille"
  test "$code" = 0 || test "$stolen" -ge 3
  # This run's link accuracy is reported but not required: the nodes share the CPUs with the switch.
  rm -rf runs/netns-ci
  $eraft run experiments/netns/elastic.yaml --set duration=15s --out runs/netns-ci || true
  grep -Eq '"(verdict|overruled)": "pass"' runs/netns-ci/manifest.json
  $eraft capture messages runs/netns-ci
  test -z "$(ip netns list | grep '^eraft-' || true)"
}

# A coverage rate has no short form. `make test` compares some sampled runs with full ones.
step_sampling() {
  require_build
  $eraft fuzz --experiments --sampling --seeds 1..50
}

step_reproduce() {
  require_build
  CHECK=1 scripts/reproduce.sh E16
  CHECK=$(size 0 1) scripts/reproduce.sh E10 E16
  # A placebo shows something only for a claim that passes with the treatment.
  grep -q '^E10,.*,5,5,5,fair,reproduced,.*,yes,5$' runs/reproduce/verdicts.csv
  grep -q '^E16,.*,paper,reproduced,not reproduced,not reproduced$' runs/reproduce/placebo.csv
}

# A restart of the whole group, unless RELEASED names the binary of a release, which takes too long to build here.
step_upgrade() {
  require_build
  scripts/upgrade-audit "${RELEASED:-$eraft}"
  scripts/upgrade-audit "${RELEASED:-$eraft}" --power-loss
}

step_demos() {
  require_build
  scripts/demo-election
  scripts/demo-membership
  if ! has_netns; then echo "skipped: the rest needs root and network namespaces" && return; fi
  scripts/slurm-demo --runs 20
  scripts/leak-audit --kills 100
}

step_measurements() {
  require_build
  scripts/setup/system.sh clients
  scripts/snapshot-silence --keys 20000
  scripts/measure-scale --only keys --keys 10000
  scripts/validate-restart --sizes 100000x250
  if ! has_netns; then echo "skipped: the rest needs root and network namespaces" && return; fi
  scripts/compare-etcd --json runs/compare-etcd.json --seconds 1 --rounds 1 --clients 16
  scripts/compare-scale-out --megabytes 5 --mbit 100 --seconds 2 --no-etcd
  scripts/validate-nic --rates 20 --connections 1 --seconds 1
  scripts/validate-etcd --only failover --crashes 2
  SEEDS=1 scripts/compare-worlds --set duration=6s --set warmup=3s
}

step_lowest-versions() {
  require_build
  scripts/setup/python.sh lowest
  local python=$PWD/.build/lowest/bin/python
  cd analysis || return
  # The step `test` has run the long campaigns. The binary must start this interpreter too, not that of .venv.
  ERAFT_FULL=0 ERAFT_PYTHON=$python nice "$python" -m pytest -q --numprocesses auto
}

step_wheel() {
  require_build
  # Fast compression saves CPU time.
  OUT=$scratch/wheel AUDITWHEEL_ZIP_COMPRESSION_LEVEL=1 make wheel ERAFT=$eraft
  scripts/check-wheel "$scratch"/wheel/*.whl
}

step_examples() {
  require_build
  # As a user builds them: by a git URL, with traits off.
  scripts/check-examples --build "$scratch/examples"
  export PROGRAMS=$scratch/examples/release
  scripts/check-examples --kills 1
  .venv/bin/python scripts/manual/check_snippets.py docs/tutorials/library/state-machine.md
  # The mangled names of RaftNode.play(_:) and WriteAheadLog.play(_:), the only entry points of mutants.
  local symbols='4playyyAA(0[A-Z])?6MutantOF'
  test "$(grep -rahoE "$symbols" .build/release/*.build | sort -u | wc -l)" = 2
  test -d "$PROGRAMS/RaftStorage.build"
  if grep -rqaE "$symbols" "$PROGRAMS"/*.build; then
    echo "a build without the trait Mutants contains mutants" >&2
    exit 1
  fi
}
