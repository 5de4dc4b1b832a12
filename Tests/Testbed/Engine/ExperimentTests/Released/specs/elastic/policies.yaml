# Which policy is worth its money: all that ship, and one that is a command, over the same two days of load and in the
# same spot markets; once with local and once with linearizable reads. `make policies` makes the table and the figure.
#
# Values are of 32 KiB, so that the network card is what is scarce: a t3.medium sends some 970 of them per second, and
# the noon of 1300 reads per second and site needs two machines that the night does not. A policy that hires too late
# or too little loses goodput; one that keeps what the night leaves idle pays for it. `static` keeps the fleet that all
# begin with, `static-peak` four observers per site, more than noon needs, and `follow-load` moves leadership alone.
# Multi-Raft has no fleet and adds whole groups. `external` is `reactive` written in Python, and does the same.
#
# Clients read from an observer when one is near and leave the voter idle, while policies average over both: so the busy
# ratios of 0.45 that they aim at, half of what they would aim at otherwise. Only machines are billed: data between
# regions would cost more than they do, by the size of the values alone. Budget's cap has room for some five observers
# beside the voters. Epochs are hours, of which two seconds are simulated.
#
# A linearizable read at a remote observer takes up to two round trips to the leader and its quorum, 170 to 350 ms, hence
# an objective of its own. It also occupies a session for as long: 1300 reads per second and site need 450 sessions; with
# fewer, operations wait for one until the deadline is nearly over. Where the leader is chosen and what its own clients
# ask of it matter more than with local reads: once its network card is behind with values, the read indices of all
# sites wait in the same queue, and no observer anywhere answers in time (seed 2 of most policies).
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
sampling: {epoch: 1h, window: 2s}
clients: {read_from: nearest, timeout: 1s, deadline: 1s, sessions: 2000}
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
      policy.command: [python3, experiments/policies/reactive.py, "0.45", "0.15"]
    spot-diversified: {policy.name: spot-diversified, policy.reads_per_server: 900/s, policy.target: 0.45}
  seed: 1..2
