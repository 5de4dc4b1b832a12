# The key space over two groups, each with a voter in every region on machines of its own; the policy adds a whole group
# everywhere when a voter anywhere is too busy. The load doubles after 30 s.
name: multi-raft
seed: 1
duration: 90s
warmup: 5s
system: multi-raft
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  count: 2
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
resources: t3.medium
policy: {name: multi-raft, epoch: 5s, high: 0.25, low: 0.02, instances: 30, groups: 6}
workload:
  - {mix: ycsb-b, rate: 2000/s, keys: {distribution: uniform, count: 5000}, value: 256B}
  - {from: 30s, rate: 12000/s}
slo: {read: 150ms, write: 400ms}
record: {latency: 10%}
