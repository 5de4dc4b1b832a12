# E9, cost of one day. The reference set-up is in docs/reproduction.md.
#
# The day has four load levels; the peak is three times what one leader's NIC can serve. At each level a system is billed for its
# cheapest configuration that meets the SLO. So every system has the same ideal autoscaler, and scaling itself is free.
name: E9
duration: 17s
warmup: 14s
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
  - {mix: ycsb-b, rate: 10/s, value: 8KiB, keys: {distribution: uniform, count: 1000}}
  - {from: 12s, rate: 250/s}
sweep:
  design:
    raft: {clients.read_from: leader}
    follower-reads: {}
    learners-2: {faults: [{at: 2s, add: eu-central-1, as: learner, market: spot}]}
    secretaries: {system: geo-raft, fleet.secretaries: {us-west-2: 1}}
    geo-raft-2: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}}
    multi-raft-2: {system: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 2}}
    geo-raft-paper-2: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}, "workload[0].read": local}
    multi-raft-paper-2: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 2}}
    multi-raft-paper-3: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 3}}
    larger-machines: {resources: t3.medium}
    local-quorum: {group.voters: {us-east-1: 3, us-west-2: 1, eu-central-1: 1}}
    three-voters: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, faults: [{at: 2s, add: us-east-1, as: learner, market: spot}]}
    multi-raft-paper-4: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 4}}
    multi-raft-paper-5: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 5}}
    multi-raft-paper-6: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 6}}
    secretaries-paper: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, "workload[0].read": local}
    follower-reads-paper: {"workload[0].read": local}
  rate:
    500: {"workload[1].rate": 500/s}
    1000: {"workload[1].rate": 1000/s}
    2000: {"workload[1].rate": 2000/s}
    2500: {"workload[1].rate": 2500/s}
  seed: 1..5
