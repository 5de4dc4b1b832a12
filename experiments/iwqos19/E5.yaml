# E5, read throughput by number of clients. One site, the reference machine, and the prototypes' small values and two secretaries.
#
# Raft has two learners for geo-raft's two observers. As in the prototypes, raft-paper sends reads through the log, so they are run as
# writes, and geo-raft-paper reads local state.
name: E5
duration: 4200ms
start: cold
warmup: 4s
sites: [us-east-1]
group: {voters: {us-east-1: 5}}
resources: t3.micro
fleet: {instance: t3.micro, market: on-demand}
spot: {start_up: 0s}
costs: none
clients: {read_from: nearest}
record: {latency: none, history: false}
workload:
  - {mix: ycsb-c, rate: 10/s, value: 128B, keys: {count: 100}}
  - {from: 3950ms, clients: 25}
sweep:
  system:
    raft: {group.learners: {us-east-1: 2}}
    geo-raft: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, fleet.observers: {us-east-1: 2}}
    raft-paper: {"workload[0].mix": write-only}
    geo-raft-paper: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, fleet.observers: {us-east-1: 2}, "workload[0].read": local}
  clients:
    25: {"workload[1].clients": 25}
    100: {"workload[1].clients": 100}
    200: {"workload[1].clients": 200}
    250: {"workload[1].clients": 250}
  seed: 1..5
