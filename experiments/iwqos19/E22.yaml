# E22, an early prototype's benchmark: a leader, four followers, zero or two secretaries, and four clients that write
# and read 1 KiB values. The prototype timed 2,000 writes and 2,000 reads per client; here that time is derived
# from the throughput. The NIC is that of a c5.large, or limited to 50 Mbps.
name: E22
duration: 6s
start: cold
warmup: 3s
sites: [us-east-1]
links: {matrix: aws-2020-06}
system: geo-raft
group: {voters: {us-east-1: 5}}
fleet: {market: on-demand}
spot: {start_up: 0s}
costs: none
resources: {preset: c5.large}
workload:
  - {mix: ycsb-a, clients: 4, value: 1KiB, keys: {count: 1000}, read: linearizable}
record: {latency: none, history: false}
sweep:
  card:
    free: {}
    narrow: {resources.egress: 50Mbps}
  secretaries:
    0: {}
    2: {fleet.secretaries: {us-east-1: 2}}
  seed: 1..5
