# E10, footprint increments: a day of load in one region that each system grows for by its own policy, step by step.
# Multi-Raft adds a group with a voter in each of the five regions; ours hires an observer where the load is. The
# published 5 to 7 is the number of sites (paper.md 3.2 infers it), and five are what is here. Plain Raft has no policy
# that grows it, so that its step is not shown.
#
# Both policies grow above a busy ratio of 0.45 and practically never shrink, so that there are several steps to see;
# Multi-Raft's clients read from the leaders, ours from whoever is nearest. Values are of 32 KiB,
# so that the network card is scarce: a t3.medium sends some 970 of them per second. Sessions are for 1500 reads per
# second that take half a second each, as they do where the leader is far from the load (seed 2).
name: E10
duration: 24h
warmup: 2h
sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1]
links: {matrix: aws-2020-06}
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1, eu-west-1: 1, ap-northeast-1: 1}}
resources: t3.medium
fleet: {instance: t3.medium}
sampling: {epoch: 1h, window: 2s}
clients: {read_from: nearest, deadline: 1s, sessions: 4000}
workload:
  - {sites: [us-east-1], mix: {read: 995, update: 5}, rate: 300/s, value: 32KiB, keys: {count: 100}, read: linearizable}
  - {from: 5h, rate: 600/s}
  - {from: 9h, rate: 900/s}
  - {from: 13h, rate: 1200/s}
  - {from: 17h, rate: 1500/s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 1h}
sweep:
  system:
    multi-raft:
      system: multi-raft
      clients.read_from: leader
      policy.name: multi-raft
      policy.high: 0.45
      policy.low: 0.01
    geo-raft: {system: geo-raft, policy.name: reactive, policy.high: 0.45, policy.low: 0.01}
  seed: 1..3
