# E11, goodput against the objective: the members, the network and the mix of E7 (size M), at seven rates. Operations that
# end within the objective are goodput. The published objective is unknown, so that all are shown. What has not ended
# after 10 s has failed.
#
# raft, multi-raft and geo-raft differ in their members alone (fair): reads are linearizable in all. In geo-raft-paper
# observers answer reads from what they have, as the published prototype did while its baseline confirmed them.
#
# Raft's leader and ours is in us-east-1 for all seeds, Multi-Raft has one in each region. The load comes when the fleet
# is at work: one that comes before it fills the links with the leader's own copies, and what the secretaries are sent
# is then so late that they count as lost and the leader sends more: at 700/s geo-raft then serves next to nothing.
name: E11
duration: 25s
warmup: 10s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, bandwidth: 20Mbps}
group: {voters: {us-east-1: 3, us-west-2: 2, eu-central-1: 2}}
fleet: {market: on-demand}
spot: {start_up: 0s}
workload:
  - {mix: ycsb-a, rate: 50/s, value: 4KiB, keys: {count: 1000}, read: linearizable}
  - {from: 5s, rate: 300/s}
clients: {sessions: 4000}       # enough for 1500/s from three sites until each gives up
record: {history: false, windows: 5s}
sweep:
  system:
    raft: {system: raft, faults: [{at: 3s, transfer: us-east-1.0}]}
    multi-raft: {system: multi-raft, group.count: 3}    # a group led from each region
    geo-raft:
      system: geo-raft
      faults: [{at: 3s, transfer: us-east-1.0}]
      clients.read_from: nearest
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
    geo-raft-paper:
      system: geo-raft
      faults: [{at: 3s, transfer: us-east-1.0}]
      clients.read_from: nearest
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      "workload[0].read": local
  rate:
    100: {"workload[1].rate": 100/s}
    200: {"workload[1].rate": 200/s}
    300: {"workload[1].rate": 300/s}
    450: {"workload[1].rate": 450/s}
    700: {"workload[1].rate": 700/s}
    1000: {"workload[1].rate": 1000/s}
    1500: {"workload[1].rate": 1500/s}
  seed: 1..3
