# E23, what eraft's own demonstrations showed: a leader is elected, its log is replicated, and another takes over when
# it dies (election); a fourth member joins a group of three under load (membership). With real processes:
# scripts/demo-election and scripts/demo-membership.
name: E23
duration: 20s
warmup: 3s
sites: [us-east-1]
links: {matrix: aws-2020-06}
group: {voters: {us-east-1: 3}}
workload:
  - {mix: ycsb-a, rate: 100/s, value: 128B, keys: {count: 100}}
record: {checks: every-step}
sweep:
  demonstration:
    election: {faults: [{at: 8s, crash: leader, restart_after: 4s}]}
    membership: {spot.start_up: 0s, faults: [{at: 8s, add: us-east-1}]}
  seed: 1..5
