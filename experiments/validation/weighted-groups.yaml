# Weighted against unweighted runs of Multi-Raft, up to saturated NICs.
# `eraft sweep validation/weighted-groups` makes the comparison in docs/internals/sampling.md.
name: weighted-groups
duration: 12s
start: cold
warmup: 6s
system: multi-raft
sites: [us-east-1, us-west-2, eu-central-1]
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
resources: m5.large
clients: {read_from: nearest}
workload:
  - {mix: ycsb-b, rate: 30000/s, value: 4KiB, keys: {count: 100000}}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
sweep:
  groups:
    "2": {group.count: 2}
    12 on 6 machines:
      {group.count: 12, group.machines: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}, "workload[0].rate": 100000/s}
    6 on 3 machines:
      {group.count: 6, group.machines: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, "workload[0].rate": 56000/s}
    6 on 3 saturated machines:
      {group.count: 6, group.machines: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, "workload[0].rate": 62000/s}
  resolution: [none, auto]
  seed: 1..3
