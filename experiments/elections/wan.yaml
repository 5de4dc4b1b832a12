# The simulated WAN of section 9.5 of Ongaro's thesis: five servers, one or two of them down, 2,000 elections each. The
# election time is `leaderless_ms` in elections.csv plus half a heartbeat, since the thesis counts from fresh timers.
#
# Published: 30 to 40 ms one way, timeouts of 300 to 600 ms, no CPU or disk time. Different: the delay is uniform there and
# gamma-distributed here, with the same mean and standard deviation.
name: wan
duration: 10005s
start: cold
sites: [a, b, c, d, e]
links:
  matrix: {a: {b: 60ms, c: 60ms, d: 60ms, e: 60ms}, b: {c: 60ms, d: 60ms, e: 60ms}, c: {d: 60ms, e: 60ms}, d: {e: 60ms}}
  jitter: {model: gamma, shape: 3, scale: 1667us}
  jitter_hold: 0s                   # the thesis draws each message's delay
group: {voters: {a: 1, b: 1, c: 1, d: 1, e: 1}, heartbeat: 150ms, election_timeout: [300ms, 600ms], pre_vote: false, check_quorum: false}
resources: ideal
workload: [{mix: write-only, rate: 1/h, keys: {count: 1}}]
faults: [{every: 5s, crash: leader, restart_after: 4s}]
record: {history: false, windows: 1h}
sweep:
  down:
    one: {faults: [{every: 5s, crash: leader, restart_after: 4s}]}
    two: {faults: [{at: 3s, crash: follower}, {every: 5s, crash: leader, restart_after: 4s}]}
