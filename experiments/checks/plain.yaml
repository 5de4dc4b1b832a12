# All operation kinds, a leader crash and a partitioned leader. scripts/check-traces recomputes the run's metrics.
name: check-plain
duration: 20s
warmup: 3s
sites: [us-east-1, us-west-2, eu-central-1]
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
workload:
  - {mix: {read: 5, update: 3, scan: 1, read-modify-write: 1}, rate: 300/s, keys: {count: 500}}
clients: {longest_scan: 5, deadline: 5s}
faults:
  - {at: 6s, crash: leader, restart_after: 4s}
  - {at: 12s, partition: [[leader], [follower]], for: 3s}
slo: {read: 150ms, write: 250ms}
