# The specs of compare_builds.py. This first document has their common keys, and each of the others replaces whole keys.
duration: 30s
warmup: 2s
sites: [us-east-1, us-west-2, eu-central-1]
links: {jitter: {model: normal, deviation: 2ms}}
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
workload: [{mix: ycsb-a, rate: 150/s, keys: {count: 200}, value: 1KiB}]
faults: [{at: 10s, crash: leader, restart_after: 6s}]
---
name: leader-crash
---
name: partitions
faults:
  - {at: 5s, partition: [[us-east-1], [us-west-2, eu-central-1]], for: 5s}
  - {at: 15s, partition: {from: [us-west-2], to: [eu-central-1]}, for: 5s}
---
name: no-pre-vote
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, pre_vote: false, check_quorum: false}
faults:
  - {at: 5s, pause: leader, for: 4s}
  - {at: 15s, partition: [[eu-central-1], [us-east-1, us-west-2]], for: 6s}
---
name: lossy-links
links: {loss: 0.02, duplication: 0.02, ordering: unordered, jitter: {model: normal, deviation: 10ms}}
---
name: transfers
faults: [{every: 4s, transfer: follower}]
---
name: membership
spot: {start_up: 1s}
faults:
  - {at: 3s, add: us-west-2, as: voter}
  - {at: 8s, add: eu-central-1, as: learner}
  - {at: 14s, remove: leader}
  - {at: 20s, promote: learner}
---
name: thrift-and-group-commit
group: {voters: {us-east-1: 3, us-west-2: 2}, leader: us-east-1, thrift: 10ms, write_batch: 2ms}
workload: [{sites: [us-east-1], mix: ycsb-a, clients: 8, think: 5ms}]
---
name: leader-lease
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, read_confirmation: {lease: 200ppm}}
faults: [{at: 5s, clock: leader, error: 100ppm}, {at: 10s, transfer: follower}, {at: 18s, crash: leader}]
---
name: read-leases
system: geo-raft
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, read_leases: {drift: 200ppm}}
fleet: {observers: {us-west-2: 1}}
clients: {read_from: nearest}
faults: [{at: 8s, pause: follower, for: 3s}, {at: 18s, crash: leader}]
---
name: follower-reads
clients: {read_from: nearest}
---
name: bounded-reads
clients: {read_from: nearest}
workload: [{mix: ycsb-b, rate: 150/s, read: bounded}]
---
name: scans
workload: [{mix: ycsb-e, rate: 50/s}, {from: 15s, mix: ycsb-f, rate: 100/s}]
---
name: slow-leader-disk
faults: [{at: 5s, disk: leader, problem: slow, slower_by: 200ms, for: 15s}]
---
name: stalled-and-full-disks
faults: [{at: 5s, disk: leader, problem: stall, for: 8s}, {at: 18s, disk: leader, problem: full, for: 5s}]
---
name: overload
resources: {preset: t3.micro, egress: 5Mbps}
workload: [{mix: ycsb-a, rate: 300/s, value: 4KiB}]
---
name: snapshot-from-leader
group: {voters: {us-east-1: 2, eu-central-1: 1}, leader: us-east-1, snapshot_every: 300, keep_entries: 50}
faults: [{at: 3s, crash: follower@eu-central-1, restart_after: 12s}]
---
name: snapshot-from-delegate
spot: {start_up: 0s}
resources: {preset: m5.large, egress: 20Mbps}
workload: [{mix: ycsb-b, rate: 100/s, value: 4KiB, keys: {count: 3000}}]
faults: [{at: 4s, add: eu-central-1, as: learner}, {at: 5s, add: us-west-2, as: voter}, {at: 8s, crash: leader}]
---
name: snapshot-under-loss
spot: {start_up: 0s}
links: {loss: 0.01, ordering: unordered, jitter: {model: normal, deviation: 5ms}}
workload: [{mix: ycsb-b, rate: 50/s, value: 4KiB, keys: {count: 1000}}]
faults: [{at: 4s, add: eu-central-1, as: learner}, {at: 6s, pause: follower@eu-central-1, for: 8s}]
---
name: secretaries
system: geo-raft
group: {voters: {us-east-1: 1, us-west-2: 3, eu-central-1: 3}, leader: us-east-1}
fleet: {secretaries: {us-west-2: 2, eu-central-1: 1}}
faults:
  - {at: 5s, revoke: secretary@us-west-2, notice: 2s}
  - {at: 10s, crash: leader}
  - {at: 18s, pause: secretary@eu-central-1, for: 3s}
---
name: secretaries-carry-acks
system: geo-raft
group: {voters: {us-east-1: 1, us-west-2: 3, eu-central-1: 3}, relay: {reach: group, acknowledgements: carried}}
fleet: {secretaries: {us-west-2: 1}}
---
name: relay-fallback
system: geo-raft
resources: {preset: m5.large, egress: 12Mbps}
group: {voters: {us-east-1: 3, us-west-2: 2}, learners: {us-west-2: 4}, leader: us-east-1}
fleet: {secretaries: {us-west-2: 1}}
workload: [{sites: [us-east-1], mix: {update: 1}, rate: 60/s, value: 4KiB}]
faults: [{at: 8s, pause: secretary@us-west-2, for: 10s}]
---
name: relay-followers
group: {voters: {us-east-1: 1, us-west-2: 3, eu-central-1: 3}, leader: us-east-1, relay: {followers: true}}
faults: [{at: 5s, pause: follower@us-west-2, for: 3s}, {at: 15s, crash: leader, restart_after: 4s}]
---
name: relay-tree
group: {voters: {us-east-1: 3}, learners: {eu-central-1: 14}, leader: us-east-1, relay: {followers: true}}
workload: [{sites: [us-east-1], mix: {update: 1}, rate: 40/s, value: 4KiB}]
faults: [{every: 6s, crash: learner, restart_after: 3s}, {at: 15s, crash: leader}]
---
name: relay-backlog
group: {voters: {us-east-1: 3}, learners: {eu-central-1: 3}, leader: us-east-1, relay: {followers: true}}
workload: [{sites: [us-east-1], mix: {update: 1}, rate: 100/s, value: 8KiB, keys: {count: 2000}}]
faults: [{at: 4s, crash: learner, restart_after: 8s}, {at: 13s, transfer: follower}]
---
name: relay-backlog-chain
group: {voters: {us-east-1: 3}, learners: {eu-central-1: 4}, leader: us-east-1, relay: {followers: true}}
workload: [{sites: [us-east-1], mix: {update: 1}, rate: 100/s, value: 8KiB, keys: {count: 2000}}]
faults:
  - {at: 4s, crash: eu-central-1.1, restart_after: 8s}
  - {at: 4s, crash: eu-central-1.2, restart_after: 8s}
  - {at: 4s, crash: eu-central-1.3, restart_after: 8s}
---
name: observer-tree
system: geo-raft
fleet: {secretaries: {us-west-2: 1}, observers: {us-west-2: 9, eu-central-1: 3}}
clients: {read_from: nearest}
workload: [{mix: ycsb-b, rate: 300/s}]
faults: [{at: 8s, crash: leader, restart_after: 4s}, {at: 18s, revoke: observer@us-west-2, notice: 0s}]
---
name: observer-quorum-reads
system: geo-raft
fleet: {observers: {eu-central-1: 2}, read_index: quorum, feed: leader}
clients: {read_from: nearest}
---
name: observer-scale-out
system: geo-raft
spot: {start_up: 1s}
resources: {preset: m5.large, egress: 30Mbps}
clients: {read_from: nearest}
fleet: {observers: {eu-central-1: 4}}
workload: [{mix: ycsb-b, rate: 100/s, value: 4KiB, keys: {count: 2000}}]
---
name: spot-fleet-with-a-budget
system: geo-raft
duration: 60s
fleet: {secretaries: {us-west-2: 1}, observers: {us-west-2: 1, eu-central-1: 1}}
spot: {revocation: {model: exponential, mean: 30s}, notice: 3s, start_up: 2s}
budget: {per_epoch: 0.02}
policy: {name: budget, epoch: 10s, reads_per_server: 100/s}
---
name: multi-raft
system: multi-raft
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, count: 3}
---
name: sampled
duration: 2h
sampling: auto
workload: [{mix: ycsb-a, rate: 20/s}]
faults: [{at: 30min, crash: leader, restart_after: 10min}]
---
name: weighted
resolution: auto
record: {history: false}
workload: [{mix: ycsb-b, rate: 10000/s}]
---
name: stopped-voters
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, market: spot}
spot: {on_revocation: stop, start_up: 2s, revocation: {model: exponential, mean: 30s}, notice: 1s}
policy: {name: static, epoch: 5s, wait_for_stopped: 5s}
faults: [{at: 10s, revoke: leader, for: 8s}]
---
name: recorded-round-trips
links: {overrides: [{from: us-east-1, to: us-west-2, round_trips: [[0s, 70ms], [3s, 95ms], [4s, 60ms]]}]}
