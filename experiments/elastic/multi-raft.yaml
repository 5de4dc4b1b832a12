# Two groups partition the keys, each with its own voter in every region. The policy adds a whole group when any voter
# is overloaded. After 30 s the load grows sixfold, close to the limit of the leaders' NICs.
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
resources: t3.micro
policy: {name: multi-raft, epoch: 5s, low: 0.1, instances: 30, groups: 6}
workload:
  - {mix: ycsb-b, rate: 2000/s, keys: {distribution: uniform, count: 5000}, value: 1KiB}
  - {from: 30s, rate: 12000/s}
slo: {read: 150ms, write: 400ms}
record: {latency: 10%}
