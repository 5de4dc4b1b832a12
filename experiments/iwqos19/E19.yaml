# E19, observer scaling: closed-loop reads that saturate all servers, and linearizable reads at two rates.
# All nodes are at one site, so NICs are the bottleneck. Local reads show capacity; linearizable ones the leader's load.
name: E19
duration: 1200ms
start: cold
warmup: 1s
sites: [us-east-1]
links: {matrix: aws-2020-06}
system: geo-raft
group: {voters: {us-east-1: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms], relay: {timeout: 45ms}}
fleet: {market: on-demand, instance: t3.micro}
spot: {start_up: 0s}
resources: t3.micro
clients: {read_from: nearest}
workload:
  - {mix: ycsb-c, rate: 100/s, value: 128B, keys: {count: 10}}
  - {from: 900ms, rate: 100/s}
record: {latency: none, history: false, windows: 200ms}
sweep:
  load:
    saturating: {"workload[1]": {from: 900ms, clients: 400, read: local}, "workload[0].value": 8KiB}
    # Only observers serve these. The leader's own replies would double with the rate, however it batches.
    single: {"workload[1].rate": 60000/s, clients.read_from: leader}
    double: {"workload[1].rate": 120000/s, clients.read_from: leader}
  observers:
    8: {fleet.observers: {us-east-1: 8}}
    16: {fleet.observers: {us-east-1: 16}}
    32: {fleet.observers: {us-east-1: 32}}
  seed: 1..5
