# E20, feed source: eight observers at a remote site, fed by the leader, a secretary at their site, or a follower.
# The leader is in us-east-1, and the observers serve the reads of eu-central-1.
name: E20
duration: 10s
start: cold
warmup: 5s
sites: [us-east-1, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group: {voters: {us-east-1: 3}}
fleet: {observers: {eu-central-1: 8}, market: on-demand}
spot: {start_up: 0s}            # the fleet starts before the warm-up ends
clients: {read_from: nearest}
workload:
  - {mix: ycsb-a, rate: 800/s, value: 1KiB, read: linearizable}
faults:
  - {at: 3s, transfer: us-east-1.0}
record: {latency: none, history: false}
sweep:
  source:
    leader: {fleet.feed: leader}
    secretary: {fleet.secretaries: {eu-central-1: 1}}
    follower: {group.voters: {us-east-1: 2, eu-central-1: 1}}
  seed: 1..5
