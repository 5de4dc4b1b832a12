# Three systems at five rates with five seeds: the example of docs/guides/plots.md.
#
#   eraft sweep three-systems
#   eraft plot runs/three-systems-sweep --style acm
#
# The machines are small, so the NIC saturates at rates that simulate quickly. The runs are too short,
# and the baselines too little tuned, to rank the systems; `eraft reproduce` does that.
name: three-systems
duration: 20s
warmup: 10s
sites: [us-east-1, us-west-2, eu-central-1]
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
resources: t3.micro
clients: {deadline: 2s}
workload:
  - {mix: ycsb-b, rate: 400/s, value: 8KiB, keys: {count: 50}}
slo: {read: 400ms, write: 600ms}
record: {history: false}
sweep:
  case:
    raft: {system: raft}
    multi-raft: {system: multi-raft, group.count: 3}
    geo-raft:
      system: geo-raft
      fleet.instance: t3.micro
      fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  "workload[0].rate": [400/s, 800/s, 1200/s, 1600/s, 2000/s]
  seed: 1..5
