# E16, wide-area writes: 3 or 9 voters, with a one-way delay of 0 or 50 ms from the leader to all others, plus up to
# about 25 ms of jitter. The prototype emulated this by sleeping before each RPC.
#
# In geo-raft (fair), the secretary is at the followers' site and has the same delay. The prototype delayed only the leader's
# RPCs to followers, not those to or from the secretary, so geo-raft-paper puts it at a site with no delay to either side.
name: E16
duration: 16s
start: cold
warmup: 8s
sites: [us-east-1, us-west-2, us-west-1]
links:
  matrix: {us-east-1: {us-west-2: 0ms, us-west-1: 0ms}, us-west-1: {us-west-2: 0ms}}
  jitter_hold: 0s                   # each RPC drew its own sleep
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
