# One Redis on loopback to measure beside, for scripts that have sourced real-group.bash. Its files lie in the working directory.
# shellcheck shell=bash disable=SC2154 # The variables are those of real-group.bash.

redis_port='' redis_pid=''

# Starts it and waits until it has read its files; the words are its options. A later start has the same port.
start_redis() {
  local give_up=$(($(milliseconds) + 1000 * start_seconds)) base program
  if [[ -z $redis_port ]]; then
    find_ports 1
    redis_port=$((base + 15))
    # The program that checks Redis' files is its server when it is called so; that one's own package would start a service.
    program=$(command -v redis-server || command -v redis-check-rdb) || unusable "redis-check-rdb is missing: install redis-tools"
    ln -s "$program" "$work/redis-server"
  fi
  : >"$work/redis.log"
  "$work/redis-server" --bind 127.0.0.1 --port "$redis_port" --dir "$work" --save '' "$@" >>"$work/redis.log" 2>&1 &
  redis_pid=$!
  other_pids+=("$redis_pid")
  until grep -q 'Ready to accept connections' "$work/redis.log"; do
    kill -0 "$redis_pid" 2>/dev/null || fail "Redis did not start"
    (($(milliseconds) < give_up)) || fail "Redis is not ready after $start_seconds s"
    sleep 0.02
  done
}

kill_redis() {
  kill -KILL "$redis_pid" 2>/dev/null || fail "Redis has ended"
  wait "$redis_pid" 2>/dev/null || true
  forget_pid "$redis_pid"
}
