# E13, the most nodes with which the SLO is met at 500 operations per second. The reference set-up is in docs/results/reproduction.md. Raft grows
# by learners, with or without follower relays (fair), or by voters (paper). geo-raft grows by observers. The largest sizes bound the CPU
# time. `eraft reproduce` adds sizes between these until each limit is known to 10 %. The state is one key, so that start-up is short.
name: E13
duration: 11s
start: cold
warmup: 8s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 1ms, sigma: 0.5}}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
resources: t3.micro
fleet: {instance: t3.micro}
spot: {price: {model: constant, usd_per_hour: 0.00104}, revocation: {model: exponential, mean: 7d}, start_up: 0s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
workload:
  - {mix: ycsb-b, rate: 10/s, value: 8KiB, keys: {distribution: uniform, count: 1}}
  - {from: 6s, rate: 500/s}
sweep:
  cluster:
    learners-5: {group.learners: {}}
    learners-23: {group.learners: {us-east-1: 6, us-west-2: 6, eu-central-1: 6}}
    learners-65: {group.learners: {us-east-1: 20, us-west-2: 20, eu-central-1: 20}}
    relays-185: {group.relay.followers: true, group.learners: {us-east-1: 60, us-west-2: 60, eu-central-1: 60}}
    relays-1505: {group.relay.followers: true, group.learners: {us-east-1: 500, us-west-2: 500, eu-central-1: 500}}
    raft-paper-5: {group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, clients.read_from: leader}
    raft-paper-17: {group.voters: {us-east-1: 6, us-west-2: 6, eu-central-1: 5}, clients.read_from: leader}
    raft-paper-35: {group.voters: {us-east-1: 12, us-west-2: 12, eu-central-1: 11}, clients.read_from: leader}
    geo-raft-128:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 40, us-west-2: 40, eu-central-1: 40}
    geo-raft-2108:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 700, us-west-2: 700, eu-central-1: 700}
    geo-raft-paper-128:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 40, us-west-2: 40, eu-central-1: 40}
      "workload[0].read": local
    geo-raft-paper-1208:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 400, us-west-2: 400, eu-central-1: 400}
      "workload[0].read": local
  seed: 1..5
