# E1, election time by group size: from candidacy to majority, in elections of one round. The timeouts are the prototype's.
# One site, the reference machine, and the prototypes' small values and two secretaries.
name: E1
duration: 20s
start: cold
warmup: 2s
sites: [us-east-1]
group: {voters: {us-east-1: 5}, election_timeout: [500ms, 850ms], relay: {timeout: 200ms}}
resources: t3.micro
fleet: {instance: t3.micro, market: on-demand}
spot: {start_up: 0s}
costs: none
record: {latency: none, history: false}
workload:
  - {mix: write-only, rate: 20/s, value: 128B, keys: {count: 100}}
faults:
  - {every: 3s, from: 3s, crash: leader, restart_after: 1s}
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
