# E7 and E8, latency over 50 days. The reference set-up is in docs/results/reproduction.md. The load rises when the published curves do. Its
# level is not published; here the last step is about 80 % of what one leader's NIC can serve. The figure's sizes S, M and L are not defined
# in the available material, so there is one size.
name: E7
duration: 1200h
start: cold
warmup: 24h
policy: {epoch: 24h}
sampling: {epoch: 24h, window: 1s}
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 1ms, sigma: 0.5}}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
resources: t3.micro
fleet: {instance: t3.micro}
spot: {price: {model: constant, usd_per_hour: 0.00104}, revocation: {model: exponential, mean: 7d}, start_up: 30s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 24h}
workload:
  - {mix: ycsb-b, rate: 250/s, value: 8KiB, keys: {distribution: uniform, count: 1000}}
  - {from: 480h, rate: 500/s}
  - {from: 840h, rate: 650/s}
sweep:
  design:
    raft: {}
    multi-raft: {system: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 3}}
    geo-raft: {system: geo-raft, policy.name: static, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}}
    raft-paper: {clients.read_from: leader}
    multi-raft-paper: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 3}}
    geo-raft-paper:
      system: geo-raft
      policy.name: static
      fleet.secretaries: {us-west-2: 1}
      fleet.observers: {eu-central-1: 1}
      "workload[0].read": local
  seed: 1..5
