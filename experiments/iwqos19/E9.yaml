# E9, cost of one day. The reference set-up is in docs/reproduction.md. The peak is about four times what one leader's NIC can serve.
#
# Each system has two configurations, and the cheaper one that meets the SLO counts: autoscaled with the default thresholds, and
# provisioned for the peak by NIC capacity. Policies buy learners in the voters' market, so learners-auto is on demand; learners-peak
# is on spot, and a revoked learner is not replaced.
name: E9
duration: 24h
warmup: 1h
sampling: {epoch: 1h, window: 1s}
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 1ms, sigma: 0.5}}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
resources: t3.micro
fleet: {instance: t3.micro}
spot: {price: {model: constant, usd_per_hour: 0.00104}, revocation: {model: exponential, mean: 7d}, start_up: 30s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s, sessions: 4000}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 1h}
workload:
  - {mix: ycsb-b, rate: 400/s, value: 8KiB, keys: {distribution: uniform, count: 1000}}
  - {from: 3h, rate: 500/s}
  - {from: 4h, rate: 630/s}
  - {from: 5h, rate: 800/s}
  - {from: 6h, rate: 1000/s}
  - {from: 7h, rate: 1250/s}
  - {from: 8h, rate: 1600/s}
  - {from: 9h, rate: 2000/s}
  - {from: 10h, rate: 2500/s}
  - {from: 11h, rate: 3200/s}
  - {from: 14h, rate: 2000/s}
  - {from: 16h, rate: 1250/s}
  - {from: 18h, rate: 800/s}
  - {from: 20h, rate: 400/s}
policy: {instances: 128}
sweep:
  design:
    geo-raft-auto: {system: geo-raft, policy.name: reactive}
    geo-raft-peak:
      system: geo-raft
      policy.name: static
      fleet.secretaries: {us-west-2: 1}
      fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 2}
    multi-raft-auto: {system: multi-raft, policy.name: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 1}}
    multi-raft-peak: {system: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 2}}
    learners-auto: {policy.name: reactive}
    learners-peak:
      faults:
        - {at: 2s, add: us-east-1, as: learner, market: spot}
        - {at: 4s, add: us-west-2, as: learner, market: spot}
        - {at: 6s, add: eu-central-1, as: learner, market: spot}
        - {at: 8s, add: eu-central-1, as: learner, market: spot}
    geo-raft-paper-auto: {system: geo-raft, policy.name: reactive, "workload[0].read": local}
    geo-raft-paper-peak:
      system: geo-raft
      policy.name: static
      fleet.secretaries: {us-west-2: 1}
      fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 2}
      "workload[0].read": local
    multi-raft-paper-auto:
      system: multi-raft
      policy.name: multi-raft
      clients.read_from: leader
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 1}
    multi-raft-paper-peak: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 5}}
  seed: 1..5
