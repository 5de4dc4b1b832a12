# E2, time to consensus by group size: the write latency of one client. One site, the reference machine, and the prototypes' small values and two secretaries.
name: E2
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
  - {from: 3800ms, clients: 1}
sweep:
  cluster:
    raft-5: {group.voters: {us-east-1: 5}}
    raft-11: {group.voters: {us-east-1: 11}}
    raft-21: {group.voters: {us-east-1: 21}}
    raft-31: {group.voters: {us-east-1: 31}}
    geo-raft-5: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, group.voters: {us-east-1: 5}}
    geo-raft-11: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, group.voters: {us-east-1: 11}}
    geo-raft-21: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, group.voters: {us-east-1: 21}}
    geo-raft-31: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, group.voters: {us-east-1: 31}}
  seed: 1..5
