# E25, the cheapest design that meets the SLO at 500 operations per second: by write share and value size, and by voters per site
# and bandwidth between sites. The reference set-up is in docs/reproduction.md. Every design has one size, and the state is 100 keys.
name: E25
duration: 14s
warmup: 11s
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
  - {mix: ycsb-b, rate: 10/s, value: 8KiB, keys: {distribution: uniform, count: 100}}
  - {from: 9s, rate: 500/s}
sweep:
  design:
    raft: {clients.read_from: leader}
    follower-reads: {}
    learners:
      faults:
        - {at: 2s, add: us-east-1, as: learner, market: spot}
        - {at: 4s, add: us-west-2, as: learner, market: spot}
        - {at: 6s, add: eu-central-1, as: learner, market: spot}
    secretaries: {system: geo-raft, fleet.secretaries: {us-west-2: 1, eu-central-1: 1}}
    observers: {system: geo-raft, fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
    geo-raft: {system: geo-raft, fleet.secretaries: {us-west-2: 1, eu-central-1: 1}, fleet.observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
    multi-raft: {system: multi-raft, group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, count: 3}}
  cell:
    writes-5-128B: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 128B}
    writes-5-1KiB: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 1KiB}
    writes-5-8KiB: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 8KiB}
    writes-5-32KiB: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 32KiB}
    writes-20-128B: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 128B}
    writes-20-1KiB: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 1KiB}
    writes-20-8KiB: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 8KiB}
    writes-20-32KiB: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 32KiB}
    writes-50-128B: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 128B}
    writes-50-1KiB: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 1KiB}
    writes-50-8KiB: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 8KiB}
    writes-50-32KiB: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 32KiB}
    replicas-1-3Mbps: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, links.bandwidth: 3Mbps}
    replicas-1-10Mbps: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, links.bandwidth: 10Mbps}
    replicas-1-100Mbps: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, links.bandwidth: 100Mbps}
    replicas-3-3Mbps: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}, links.bandwidth: 3Mbps}
    replicas-3-10Mbps: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}, links.bandwidth: 10Mbps}
    replicas-3-100Mbps: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}, links.bandwidth: 100Mbps}
    replicas-5-3Mbps: {group.voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, links.bandwidth: 3Mbps}
    replicas-5-10Mbps: {group.voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, links.bandwidth: 10Mbps}
    replicas-5-100Mbps: {group.voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, links.bandwidth: 100Mbps}
  seed: 1..5
