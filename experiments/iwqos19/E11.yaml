# E11 and E24, goodput at equal cost: every design at every offered rate. The reference set-up is in docs/reproduction.md.
#
# Each design that scales has two sizes: 2 or 3 replicas per site, or 2 or 3 groups. Only us-west-2 has two remote followers, so
# only there does a secretary save a copy of the log. The load starts when every replica has the state.
#
# The last four designs are plain Raft with follower reads, configured to beat geo-raft. local-quorum does not survive the loss of
# us-east-1, and three-voters survives the loss of any site but not of two voters.
name: E11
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
    learners-3:
      faults:
        - {at: 2s, add: us-east-1, as: learner, market: spot}
        - {at: 4s, add: us-west-2, as: learner, market: spot}
        - {at: 6s, add: eu-central-1, as: learner, market: spot}
        - {at: 8s, add: eu-central-1, as: learner, market: spot}
    secretaries: {system: geo-raft, fleet.secretaries: {us-west-2: 1}}
    observers-2: {system: geo-raft, fleet.observers: {eu-central-1: 1}}
    observers-3: {system: geo-raft, fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 2}}
    geo-raft-2: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}}
    geo-raft-3: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 2}}
    multi-raft-2: {system: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 2}}
    multi-raft-3: {system: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 3}}
    geo-raft-paper-2: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}, "workload[0].read": local}
    geo-raft-paper-3:
      system: geo-raft
      fleet.secretaries: {us-west-2: 1}
      fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 2}
      "workload[0].read": local
    multi-raft-paper-2: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 2}}
    multi-raft-paper-3: {system: multi-raft, clients.read_from: leader, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 3}}
    larger-machines: {resources: t3.medium}
    local-quorum: {group.voters: {us-east-1: 3, us-west-2: 1, eu-central-1: 1}}
    local-quorum-larger: {resources: t3.medium, group.voters: {us-east-1: 3, us-west-2: 1, eu-central-1: 1}}
    three-voters: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, faults: [{at: 2s, add: us-east-1, as: learner, market: spot}]}
  rate:
    250: {"workload[1].rate": 250/s}
    500: {"workload[1].rate": 500/s}
    1000: {"workload[1].rate": 1000/s}
    1500: {"workload[1].rate": 1500/s}
    2000: {"workload[1].rate": 2000/s}
    2500: {"workload[1].rate": 2500/s}
    3200: {"workload[1].rate": 3200/s}
    4000: {"workload[1].rate": 4000/s}
    5000: {"workload[1].rate": 5000/s}
  seed: 1..5
