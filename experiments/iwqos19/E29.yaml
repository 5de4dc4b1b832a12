# E29, the paper's motivation: one site runs out of capacity, and each system scales with its own policy and the default thresholds. That
# site's load grows to eight machines' worth; one machine's NIC carries 244 of these values per second. The reference set-up is in
# docs/reproduction.md. The first case is the reference: with 5 % writes, one leader cannot send this log to three regions.
name: E29
duration: 6h
warmup: 10min
policy: {epoch: 10min}
sampling: {epoch: 1h, window: 2s}
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 1ms, sigma: 0.5}}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
resources: t3.micro
fleet: {instance: t3.micro}
spot: {price: {model: constant, usd_per_hour: 0.00104}, revocation: {model: exponential, mean: 7d}, start_up: 30s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 10min}
workload:
  - mix: {read: 99, update: 1}
    trace:
      us-east-1: [[0s, 50/s]]
      us-west-2: [[0s, 50/s]]
      eu-central-1: [[0s, 100/s], [1h, 500/s], [2h, 1000/s], [3h, 1500/s], [4h, 2000/s]]
    value: 32KiB
    keys: {distribution: uniform, count: 2000}
sweep:
  case:
    1 % writes: {}
    5 % writes: {"workload[0].mix": ycsb-b}
    two voters at the site: {group.voters: {us-east-1: 2, us-west-2: 1, eu-central-1: 2}}
  design:
    geo-raft: {system: geo-raft, policy.name: reactive}
    multi-raft: {system: multi-raft, policy.name: multi-raft, policy.groups: 32, policy.instances: 160, policy.instances_per_site: 64}
    spot learners: {policy.name: reactive, policy.learners: spot, group.relay.followers: true}
    multi-raft on spot:
      {system: multi-raft, policy.name: multi-raft, policy.groups: 32, policy.instances: 160, policy.instances_per_site: 64, group.market: spot}
  seed: 1..5
