# Real processes: the leader crashes, and an observer is revoked.
name: check-real
duration: 8s
warmup: 2s
world: local
sites: [us-east-1, us-west-2]
system: geo-raft
group: {voters: {us-east-1: 2, us-west-2: 1}}
fleet: {observers: {us-west-2: 1}}
resources: measured
costs: {on_demand: 0.1}
workload:
  - {mix: ycsb-a, rate: 100/s, keys: {count: 200}}
faults:
  - {at: 4s, crash: leader, restart_after: 2s}
  - {at: 6s, revoke: observer@us-west-2, notice: 0s}
