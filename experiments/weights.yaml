# Weighted against unweighted runs of a service on stock machines, each of which serves about 22,000 reads/s.
# `eraft sweep weights` makes the table in docs/internals/sampling.md, in about 40 CPU minutes.
name: weights
duration: 150s
start: cold
warmup: 30s
system: geo-raft
sites: [us-east-1, us-west-2, eu-central-1]
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  leader: us-east-1
resources: m5.large
fleet: {instance: m5.large}
clients: {read_from: nearest}
workload:
  - {mix: {read: 99, update: 1}, rate: 24000/s, value: 4KiB, keys: {count: 250000}}
  - {from: 30s, rate: 54000/s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
sweep:
  scenario:
    scale-out:
      policy: {name: target-tracking, epoch: 15s}
      spot: {start_up: 0s, boot: 5s}
    revocation:                # leaves one site overloaded until the replacement has its state
      "workload[1].rate": 75000/s
      policy: {name: static, epoch: 15s}
      spot: {start_up: 0s, boot: 5s}
      fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      faults: [{at: 50s, revoke: observer@us-west-2}]
    overload:
      "workload[1].rate": 90000/s
    leader-crash:
      "workload[1].rate": 36000/s
      faults: [{at: 50s, crash: leader, restart_after: 30s}]
  resolution: [none, auto]
  seed: [1, 2, 3, 4]
