# E6, write throughput by number of clients. One site, the reference machine, and the prototypes' small values and two secretaries.
#
# As in the prototype, geo-raft-paper acknowledges a write before replicating it: it has one voter and four learners.
name: E6
duration: 4500ms
start: cold
warmup: 4s
sites: [us-east-1]
group: {voters: {us-east-1: 5}}
resources: t3.micro
fleet: {instance: t3.micro, market: on-demand}
spot: {start_up: 0s}
costs: none
record: {latency: none, history: false}
workload:
  - {mix: write-only, rate: 10/s, value: 128B, keys: {count: 100}}
  - {from: 3800ms, clients: 25}
sweep:
  system:
    raft: {}
    geo-raft: {system: geo-raft, fleet.secretaries: {us-east-1: 2}}
    geo-raft-paper: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, group.voters: {us-east-1: 1}, group.learners: {us-east-1: 4}}
  clients:
    25: {"workload[1].clients": 25}
    100: {"workload[1].clients": 100}
    200: {"workload[1].clients": 200}
    250: {"workload[1].clients": 250}
  seed: 1..5
