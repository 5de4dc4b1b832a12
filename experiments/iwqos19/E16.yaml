# E16, writes over a distance: 3 or 9 voters whose leader is 0 or 50 ms away from all others, one way, and up to
# some 25 ms more at random, as the prototype slept before each call.
#
# geo-raft has a secretary beside the followers, and what it is sent takes as long as anything else (fair). The
# prototype slept before calls to followers alone, not before those to the secretary and not before those of the
# secretary: geo-raft-paper has the secretary at a place of its own, next to both sides.
name: E16
duration: 16s
warmup: 8s
sites: [us-east-1, us-west-2, us-west-1]
links:
  matrix: {us-east-1: {us-west-2: 0ms, us-west-1: 0ms}, us-west-1: {us-west-2: 0ms}}
group: {voters: {us-east-1: 1, us-west-2: 2}, relay: {reach: group}}
fleet: {market: on-demand}
spot: {start_up: 0s}
costs: none
faults: [{at: 2s, transfer: us-east-1.0}]
workload:
  - {sites: us-east-1, mix: write-only, rate: 50/s, value: 128B, keys: {count: 100}}
record: {latency: none, history: false}
sweep:
  delay:
    0: {links.overrides: [{from: us-east-1, to: us-west-2, delay: 0ms}]}
    50: {links.overrides: [{from: us-east-1, to: us-west-2, delay: 50ms, jitter: {model: normal, deviation: 15ms}}]}
  system:
    raft: {}
    geo-raft: {system: geo-raft, fleet.secretaries: {us-west-2: 1}}
    geo-raft-paper: {system: geo-raft, fleet.secretaries: {us-west-1: 1}}
  voters:
    3: {group.voters: {us-east-1: 1, us-west-2: 2}}
    9: {group.voters: {us-east-1: 1, us-west-2: 8}}
  seed: 1..5
