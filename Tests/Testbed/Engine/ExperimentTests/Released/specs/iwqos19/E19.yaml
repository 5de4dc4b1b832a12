# E19, observer scaling: reads of a closed loop that keeps all servers busy, and linearizable reads at two rates.
# Everything is at one site, so that processors are the limit. Local reads show capacity; linearizable ones the leader's load.
name: E19
duration: 2s
warmup: 1s
sites: [us-east-1]
links: {matrix: aws-2020-06, bandwidth: 100Gbps}
system: geo-raft
group: {voters: {us-east-1: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms], relay: {timeout: 45ms}}
fleet: {market: on-demand, instance: c5.large}
spot: {start_up: 0s}
resources: c5.large
clients: {read_from: nearest}
workload:
  - {mix: ycsb-c, clients: 2000, value: 128B, read: local}
record: {latency: none, history: false, windows: 500ms}
sweep:
  load:
    saturating: {workload: [{mix: ycsb-c, clients: 4000, value: 128B, read: local}]}
    single: {workload: [{mix: ycsb-c, rate: 60000/s, value: 128B, read: linearizable}]}
    double: {workload: [{mix: ycsb-c, rate: 120000/s, value: 128B, read: linearizable}]}
  observers:
    8: {fleet.observers: {us-east-1: 8}}
    16: {fleet.observers: {us-east-1: 16}}
    24: {fleet.observers: {us-east-1: 24}}
    32: {fleet.observers: {us-east-1: 32}}
  seed: 1..3
