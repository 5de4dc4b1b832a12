# E3 and E4, read and write latency by group size, with ten clients. One site, the reference machine, and the prototypes' small values and two secretaries.
#
# geo-raft-paper copies the prototype: it reads local state, and acknowledges a write before replicating it, which one voter with learners
# does too. The prototype's baseline (raft-paper) sent reads through the log, so its reads are measured as its writes.
name: E3
duration: 4300ms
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
  - {mix: ycsb-a, rate: 10/s, value: 128B, keys: {count: 100}}
  - {from: 3900ms, clients: 10}
sweep:
  cluster:
    raft-5: {group.voters: {us-east-1: 5}}
    raft-11: {group.voters: {us-east-1: 11}}
    raft-21: {group.voters: {us-east-1: 21}}
    raft-31: {group.voters: {us-east-1: 31}}
    geo-raft-5: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, fleet.observers: {us-east-1: 2}, group.voters: {us-east-1: 5}}
    geo-raft-11: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, fleet.observers: {us-east-1: 2}, group.voters: {us-east-1: 11}}
    geo-raft-21: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, fleet.observers: {us-east-1: 2}, group.voters: {us-east-1: 21}}
    geo-raft-31: {system: geo-raft, fleet.secretaries: {us-east-1: 2}, fleet.observers: {us-east-1: 2}, group.voters: {us-east-1: 31}}
    raft-paper-5: {group.voters: {us-east-1: 5}, "workload[0].mix": write-only}
    raft-paper-11: {group.voters: {us-east-1: 11}, "workload[0].mix": write-only}
    raft-paper-21: {group.voters: {us-east-1: 21}, "workload[0].mix": write-only}
    raft-paper-31: {group.voters: {us-east-1: 31}, "workload[0].mix": write-only}
    geo-raft-paper-5:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2}
      fleet.observers: {us-east-1: 2}
      group.voters: {us-east-1: 1}
      group.learners: {us-east-1: 4}
      "workload[0].read": local
    geo-raft-paper-11:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2}
      fleet.observers: {us-east-1: 2}
      group.voters: {us-east-1: 1}
      group.learners: {us-east-1: 10}
      "workload[0].read": local
    geo-raft-paper-21:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2}
      fleet.observers: {us-east-1: 2}
      group.voters: {us-east-1: 1}
      group.learners: {us-east-1: 20}
      "workload[0].read": local
    geo-raft-paper-31:
      system: geo-raft
      fleet.secretaries: {us-east-1: 2}
      fleet.observers: {us-east-1: 2}
      group.voters: {us-east-1: 1}
      group.learners: {us-east-1: 30}
      "workload[0].read": local
  seed: 1..5
