# Two groups of real processes partition the keys. When the load grows, the policy adds a third group and migrates keys
# to it, and it removes the group when the load falls. A leader crashes meanwhile.
name: local-multi-raft
duration: 40s
warmup: 2s
system: multi-raft
sites: [us-east-1, us-west-2]
group: {count: 2, voters: {us-east-1: 2, us-west-2: 1}}
resources: {preset: t3.medium, egress: 8Mbps}
spot: {start_up: 1s}
policy: {name: multi-raft, epoch: 4s, high: 0.25, low: 0.1, instances: 9, groups: 3}
workload:
  - {mix: ycsb-a, rate: 100/s, keys: {distribution: uniform, count: 2000}}
  - {from: 6s, rate: 2500/s}
  - {from: 18s, rate: 50/s}
faults:
  - {at: 12s, crash: leader, restart_after: 2s}
