# Two groups partition the keys, and a policy adds a third when the load grows.
name: check-multi-raft
duration: 20s
warmup: 3s
system: multi-raft
sites: [us-east-1, us-west-2]
group: {count: 2, voters: {us-east-1: 2, us-west-2: 1}}
resources: {preset: t3.medium, egress: 4Mbps}
spot: {start_up: 1s}
policy: {name: multi-raft, epoch: 4s, high: 0.1, low: 0.001, instances: 12, groups: 4}
workload:
  - {mix: ycsb-b, rate: 100/s, keys: {distribution: uniform, count: 500}}
  - {from: 8s, rate: 1000/s}
faults:
  - {at: 6s, crash: leader, restart_after: 2s}
slo: {read: 150ms, write: 400ms}
