# E22, the benchmark of an early prototype: a leader and four followers, with no secretary or two, and four clients that
# write and read values of 1 KiB in turns. There it was 2,000 writes and 2,000 reads a client; here the time for as many
# follows from the throughput. Once with the network card of a c5.large, once with one that sends 50 Mbps at most.
name: E22
duration: 6s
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
