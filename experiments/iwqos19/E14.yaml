# E14, the YCSB mixes without scans: throughput of 100 closed-loop clients per site. The reference set-up is in docs/results/reproduction.md.
# The paper used YCSB; its mixes and results were not available.
name: E14
duration: 10s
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
  - {mix: ycsb-b, clients: 1, value: 8KiB, keys: {count: 1000}}
  - {from: 6s, clients: 100}
sweep:
  design:
    raft-paper: {clients.read_from: leader}
    learners: {faults: [{at: 2s, add: eu-central-1, as: learner, market: spot}]}
    geo-raft: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}}
    geo-raft-paper: {system: geo-raft, fleet.secretaries: {us-west-2: 1}, fleet.observers: {eu-central-1: 1}, "workload[0].read": local}
  mix:
    A: {"workload[0].mix": ycsb-a}
    B: {"workload[0].mix": ycsb-b}
    C: {"workload[0].mix": ycsb-c}
    D: {"workload[0].mix": ycsb-d}
    F: {"workload[0].mix": ycsb-f}
  seed: 1..5
