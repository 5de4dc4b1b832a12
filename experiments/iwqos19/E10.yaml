# E10, scaling steps: the load rises in one region, as in the paper's motivation, and each system grows by its own policy with
# the default thresholds. The reference set-up is in docs/results/reproduction.md.
name: E10
duration: 4h
start: cold
warmup: 1h
policy: {epoch: 1h}
sampling: {epoch: 1h, window: 1s}
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 1ms, sigma: 0.5}}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
resources: t3.micro
fleet: {instance: t3.micro}
spot: {price: {model: constant, usd_per_hour: 0.00104}, revocation: {model: exponential, mean: 7d}, start_up: 30s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 1h}
workload:
  - {sites: [eu-central-1], mix: ycsb-b, rate: 400/s, value: 8KiB, keys: {distribution: uniform, count: 1000}}
  - {from: 1h, rate: 600/s}
  - {from: 2h, rate: 800/s}
  - {from: 3h, rate: 1000/s}
sweep:
  design:
    geo-raft: {system: geo-raft, policy.name: reactive}
    multi-raft: {system: multi-raft, policy.name: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 1}}
    learners: {policy.name: reactive}
    geo-raft-paper: {system: geo-raft, policy.name: reactive, "workload[0].read": local}
    multi-raft-paper:
      system: multi-raft
      policy.name: multi-raft
      clients.read_from: leader
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 1}
  seed: 1..5
