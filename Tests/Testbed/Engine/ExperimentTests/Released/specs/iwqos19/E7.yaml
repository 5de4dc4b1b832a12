# E7 and E8, response times over 50 days: 1200 epochs of an hour, one second of each simulated in full detail. The load
# rises at hour 470 and at hour 850, as the published curves suggest. S, M and L are not defined in the material: here
# they are 5, 7 and 9 voters at the same load. What is scarce is the network between regions: 20 Mbps from each to each.
#
# Multi-Raft has a third of the keys in each of three groups, on three times the machines, each led from another region.
#
# raft and geo-raft differ in the fleet alone (fair): reads are linearizable in both. In geo-raft-paper observers answer
# reads from what they have, as the published prototype did while its baseline confirmed reads at the leader.
name: E7
duration: 1200h
warmup: 5h                    # five simulated seconds: the first election is over
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, bandwidth: 20Mbps}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
spot: {revocation: {model: exponential, mean: 24h}, notice: 120s, notice_lost: 10%, start_up: 30s}
sampling: {epoch: 1h, window: 1s}
workload:
  - {mix: ycsb-a, rate: 150/s, value: 4KiB, keys: {count: 1000}, read: linearizable}
  - {from: 470h, rate: 250/s}
  - {from: 850h, rate: 300/s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 1h}
sweep:
  system:
    raft: {system: raft}
    multi-raft: {system: multi-raft, group.count: 3}    # a group led from each region
    geo-raft:
      system: geo-raft
      clients.read_from: nearest
      policy.name: static
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
    geo-raft-paper:
      system: geo-raft
      clients.read_from: nearest
      policy.name: static
      fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      fleet.observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      "workload[0].read": local
  size:
    S: {group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
    M: {group.voters: {us-east-1: 3, us-west-2: 2, eu-central-1: 2}}
    L: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}}
  seed: 1..3
