# One Redis on loopback to compare with, for scripts that have sourced real-group.bash. Its files lie in the working directory.
# shellcheck shell=bash disable=SC2154 # The variables are those of real-group.bash.

redis_port='' redis_pid=''

# The program that checks Redis' files is its server when it is called so; that one's own package would start a service.
redis_program() { command -v redis-server || command -v redis-check-rdb; }

# Starts it and waits until it has read its files; the words are its options. A later start has the same port.
start_redis() {
  local base program
  if [[ -z $redis_port ]]; then
    find_ports 1
    redis_port=$((base + 15))
    program=$(redis_program) || unusable "redis-check-rdb is missing: install redis-tools"
    ln -s "$program" "$work/redis-server"
  fi
  : >"$work/redis.log"
  "$work/redis-server" --bind 127.0.0.1 --port "$redis_port" --dir "$work" --save '' "$@" >>"$work/redis.log" 2>&1 &
  redis_pid=$!
  other_pids+=("$redis_pid")
  wait_until_ready Redis "$redis_pid" "$work/redis.log" 'Ready to accept connections'
}

kill_redis() {
  kill -KILL "$redis_pid" 2>/dev/null || fail "Redis has ended"
  wait_for_end "$redis_pid" 2>/dev/null || true
}
