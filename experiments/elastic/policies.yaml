# Built-in policies and an external one under the same two days of load and the same spot markets, with local and with
# linearizable reads. To rank policies, use `eraft evaluate`.
#
# Values of 32 KiB make the NIC the bottleneck: a t3.medium sends about 970 per second, so the peak of 1,300 reads/s per
# site needs two machines that are idle at night. Scaling out too late loses goodput, and never scaling in costs money.
# `static` keeps the initial fleet, `static-peak` overprovisions with four observers per site, and `follow-load` only
# transfers leadership. Multi-Raft has no fleet and adds whole groups. `external` is `reactive` written in Python.
#
# Policies target a utilisation of 0.45. Only instances are billed: with such values, data transfer would dominate.
# The budget covers the voters and about five observers. Epochs last an hour, and steady states are fast-forwarded.
#
# A linearizable read at a remote observer takes up to two round trips to the leader and its quorum, 170 to 350 ms, so it
# has its own SLO. The leader's site and its local load also matter more: once its NIC has a backlog of values, ReadIndex
# responses wait behind them, and observers at all sites can miss the SLO.
name: policies
duration: 48h
warmup: 3h
system: geo-raft
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
resources: t3.medium
fleet:
  observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  instance: t3.medium
spot:
  price: {model: generated, deviation: 0.3, reversion: 12h}
  revocation: {model: exponential, mean: 48h}
  notice: 120s
  start_up: 60s
costs: {transfer: false}
policy: {epoch: 1h}
sampling: {epoch: 1h, window: 2s}
clients: {read_from: nearest, timeout: 1s, deadline: 1s}
workload:
  - {mix: {read: 995, update: 5}, rate: 600/s, value: 32KiB, keys: {count: 50}, read: local}
  - {from: 5h, rate: 900/s}
  - {from: 6h, rate: 1500/s}
  - {from: 7h, rate: 2100/s}
  - {from: 8h, rate: 2700/s}
  - {from: 9h, rate: 3300/s}
  - {from: 11h, rate: 3900/s}
  - {from: 14h, rate: 3300/s}
  - {from: 16h, rate: 2400/s}
  - {from: 19h, rate: 1500/s}
  - {from: 21h, rate: 600/s}
  - {from: 29h, rate: 900/s}
  - {from: 30h, rate: 1500/s}
  - {from: 31h, rate: 2100/s}
  - {from: 32h, rate: 2700/s}
  - {from: 33h, rate: 3300/s}
  - {from: 35h, rate: 3900/s}
  - {from: 38h, rate: 3300/s}
  - {from: 40h, rate: 2400/s}
  - {from: 43h, rate: 1500/s}
  - {from: 45h, rate: 600/s}
slo: {read: 50ms, write: 400ms}
record: {latency: none, history: false, windows: 1h}
sweep:
  read:
    local: {}
    linearizable: {"workload[0].read": linearizable, slo.read: 400ms}
  policy:
    static: {policy.name: static}
    static-peak:
      policy.name: static
      fleet.observers: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}
    reactive: {policy.name: reactive, policy.high: 0.45, policy.low: 0.15}
    budget:
      system: bw-raft
      budget.per_epoch: 0.22
      policy.name: budget
      policy.reads_per_server: 900/s
      policy.target: 0.45
    peek: {policy.name: peek, policy.horizon: 1, policy.reads_per_server: 900/s, policy.target: 0.45}
    predictive: {policy.name: predictive, policy.season: 24, policy.reads_per_server: 900/s, policy.target: 0.45}
    follow-load: {policy.name: follow-load}
    multi-raft:
      system: multi-raft
      clients.read_from: leader
      fleet.observers: {}
      policy.name: multi-raft
      policy.high: 0.45
      policy.low: 0.15
    external:
      policy.name: external
      policy.command: [python3, ../policies/reactive.py, "0.45", "0.15"]
    spot-diversified: {policy.name: spot-diversified, policy.reads_per_server: 900/s, policy.target: 0.45}
  seed: 1..3
