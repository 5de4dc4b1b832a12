# E23, eraft's original demos: election, replication and failover after a leader crash (election), and a fourth member
# joining under load (membership). scripts/demo-election and scripts/demo-membership run them with real processes.
name: E23
duration: 20s
start: cold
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
