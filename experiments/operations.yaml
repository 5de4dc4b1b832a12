# A day in the life of a group, in a minute: a rolling restart, a zone drain, the replacement of a member, and a power
# loss. Only the power loss is an outage. docs/guides/operations.md explains the results.
name: operations
duration: 60s
warmup: 3s
sites: [us-east-1, us-east-2]
zones: {us-east-1: 3, us-east-2: 2}
links: {jitter: {model: lognormal, median: 200us, sigma: 0.8}}
group:
  voters: {us-east-1: 2, us-east-2: 1}
  leader: us-east-1
spot: {start_up: 2s}                # launch delay of a new member's instance
workload:
  - {mix: ycsb-a, rate: 200/s, keys: {count: 2000}}
faults:
  # Rolling restart, the leader last.
  - {at: 5s, stop: us-east-2.0, for: 2s}
  - {at: 10s, stop: us-east-1.1, for: 2s}
  - {at: 15s, stop: leader, for: 2s}
  - {at: 22s, drain: us-east-1a}
  - {at: 32s, replace: leader}
  - {at: 42s, crash: all, restart_after: 3s}
slo: {read: 200ms, write: 200ms}
