#!/usr/bin/env bash
# Runs and times the steps of .ci/run. The step NAME is the function step_NAME of steps.sh.

background_pid=''

step_names() { sed -n 's/^step_\([a-z-]*\)().*/\1/p' .ci/steps.sh; }

# steps NAME...: runs them in order, and exits at the first failure.
steps() {
  local name start code
  for name; do
    printf '\n==== %s (%d s so far)\n' "$name" "$SECONDS"
    start=$SECONDS
    # In a condition, such as `step || code=$?`, bash would ignore all failures but that of the step's last command.
    set +e
    (
      set -eE
      trap 'echo "failed: $BASH_COMMAND" >&2' ERR
      "step_$name"
    )
    code=$?
    set -e
    printf '%-18s %5d s  %s%s\n' "$name" $((SECONDS - start)) "$( ((code)) && echo FAILED || echo passed)" "${lane:-}" >>"$scratch/times"
    ((code == 0)) || exit "$code"
  done
}

# in_background NAME...: runs them in order until join_background prints their output.
# Unless $is_urgent is set, they run only on idle cores: unlike a niced process, they then yield immediately to a node that wakes.
in_background() {
  # A separate process group, so that its children can be killed with it.
  set -m
  (
    [[ -n ${is_urgent:-} ]] || chrt --idle --pid 0 "$BASHPID"
    lane=', in the background' steps "$@"
  ) >"$scratch/background.log" 2>&1 </dev/null &
  background_pid=$!
  set +m
}

join_background() {
  local code=0
  printf '\n==== waiting for the background steps (%d s so far)\n' "$SECONDS"
  wait "$background_pid" || code=$?
  background_pid=''
  cat "$scratch/background.log"
  return "$code"
}

finish() {
  if [[ -n $background_pid ]]; then
    kill -- "-$background_pid" 2>/dev/null || true
    # A signalled process may still be writing.
    for _ in {1..50}; do if kill -0 -- "-$background_pid" 2>/dev/null; then sleep 0.1; fi; done
    if grep -q 'FAILED, in' "$scratch/times"; then cat "$scratch/background.log"; fi
  fi
  printf '\n==== %d s in total, with TRAITS=%s and ERAFT_STRICT=%s\n' "$SECONDS" "$TRAITS" "$ERAFT_STRICT"
  cat "$scratch/times"
  rm -rf "$scratch"
}

main() {
  local argument chosen=()
  for argument; do
    case $argument in
      --full) export ERAFT_FULL=1 ;;
      --list) step_names && exit ;;
      --help | -h) sed -n '2,/^set /s/^# \?//p' .ci/run && exit ;;
      *)
        if ! declare -F -- "step_$argument" >/dev/null; then
          echo "found $argument, expected --full, --list or a step: $(step_names | xargs)" >&2
          exit 2
        fi
        chosen+=("$argument")
        ;;
    esac
  done
  set_environment "${chosen[@]}"
  scratch=$(mktemp -d)
  touch "$scratch/times"
  trap finish EXIT
  if ((${#chosen[@]})); then
    steps "${chosen[@]}"
  else
    every_commit
    if is_full; then only_with_full; fi
  fi
}
