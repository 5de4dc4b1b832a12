# E13, the most nodes with which the SLO is met at 500 operations per second. The reference set-up is in docs/reproduction.md. Raft grows
# by learners, with or without follower relays (fair), or by voters (paper). geo-raft grows by observers, with a secretary per 30 nodes:
# a NIC carries 39 copies of this log. The state is one key, so that start-up does not dominate the run.
name: E13
duration: 11s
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
    learners-11: {group.learners: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}}
    learners-17: {group.learners: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}}
    learners-23: {group.learners: {us-east-1: 6, us-west-2: 6, eu-central-1: 6}}
    learners-29: {group.learners: {us-east-1: 8, us-west-2: 8, eu-central-1: 8}}
    learners-35: {group.learners: {us-east-1: 10, us-west-2: 10, eu-central-1: 10}}
    learners-47: {group.learners: {us-east-1: 14, us-west-2: 14, eu-central-1: 14}}
    learners-65: {group.learners: {us-east-1: 20, us-west-2: 20, eu-central-1: 20}}
    relays-35: {group.relay.followers: true, group.learners: {us-east-1: 10, us-west-2: 10, eu-central-1: 10}}
    relays-65: {group.relay.followers: true, group.learners: {us-east-1: 20, us-west-2: 20, eu-central-1: 20}}
    relays-95: {group.relay.followers: true, group.learners: {us-east-1: 30, us-west-2: 30, eu-central-1: 30}}
    relays-125: {group.relay.followers: true, group.learners: {us-east-1: 40, us-west-2: 40, eu-central-1: 40}}
    relays-185: {group.relay.followers: true, group.learners: {us-east-1: 60, us-west-2: 60, eu-central-1: 60}}
    raft-paper-5: {group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, clients.read_from: leader}
    raft-paper-11: {group.voters: {us-east-1: 4, us-west-2: 4, eu-central-1: 3}, clients.read_from: leader}
    raft-paper-17: {group.voters: {us-east-1: 6, us-west-2: 6, eu-central-1: 5}, clients.read_from: leader}
    raft-paper-23: {group.voters: {us-east-1: 8, us-west-2: 8, eu-central-1: 7}, clients.read_from: leader}
    raft-paper-29: {group.voters: {us-east-1: 10, us-west-2: 10, eu-central-1: 9}, clients.read_from: leader}
    raft-paper-35: {group.voters: {us-east-1: 12, us-west-2: 12, eu-central-1: 11}, clients.read_from: leader}
    geo-raft-65:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 19, us-west-2: 19, eu-central-1: 19}
    geo-raft-95:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 29, us-west-2: 29, eu-central-1: 29}
    geo-raft-125:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      fleet.observers: {us-east-1: 38, us-west-2: 38, eu-central-1: 38}
    geo-raft-185:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      fleet.observers: {us-east-1: 58, us-west-2: 58, eu-central-1: 58}
    geo-raft-250:
      system: geo-raft
      fleet.secretaries: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      fleet.observers: {us-east-1: 78, us-west-2: 79, eu-central-1: 79}
    geo-raft-500:
      system: geo-raft
      fleet.secretaries: {us-east-1: 6, us-west-2: 6, eu-central-1: 6}
      fleet.observers: {us-east-1: 159, us-west-2: 159, eu-central-1: 159}
    geo-raft-1000:
      system: geo-raft
      fleet.secretaries: {us-east-1: 11, us-west-2: 11, eu-central-1: 11}
      fleet.observers: {us-east-1: 321, us-west-2: 321, eu-central-1: 320}
    geo-raft-2000:
      system: geo-raft
      fleet.secretaries: {us-east-1: 21, us-west-2: 21, eu-central-1: 21}
      fleet.observers: {us-east-1: 644, us-west-2: 644, eu-central-1: 644}
    geo-raft-paper-65:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 19, us-west-2: 19, eu-central-1: 19}
      "workload[0].read": local
    geo-raft-paper-95:
      system: geo-raft
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 29, us-west-2: 29, eu-central-1: 29}
      "workload[0].read": local
    geo-raft-paper-125:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      fleet.observers: {us-east-1: 38, us-west-2: 38, eu-central-1: 38}
      "workload[0].read": local
    geo-raft-paper-185:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      fleet.observers: {us-east-1: 58, us-west-2: 58, eu-central-1: 58}
      "workload[0].read": local
    geo-raft-paper-250:
      system: geo-raft
      fleet.secretaries: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      fleet.observers: {us-east-1: 78, us-west-2: 79, eu-central-1: 79}
      "workload[0].read": local
    geo-raft-paper-500:
      system: geo-raft
      fleet.secretaries: {us-east-1: 6, us-west-2: 6, eu-central-1: 6}
      fleet.observers: {us-east-1: 159, us-west-2: 159, eu-central-1: 159}
      "workload[0].read": local
    geo-raft-paper-1000:
      system: geo-raft
      fleet.secretaries: {us-east-1: 11, us-west-2: 11, eu-central-1: 11}
      fleet.observers: {us-east-1: 321, us-west-2: 321, eu-central-1: 320}
      "workload[0].read": local
    geo-raft-paper-2000:
      system: geo-raft
      fleet.secretaries: {us-east-1: 21, us-west-2: 21, eu-central-1: 21}
      fleet.observers: {us-east-1: 644, us-west-2: 644, eu-central-1: 644}
      "workload[0].read": local
  seed: 1..5
