# E9, cost: a day of load that three systems serve within the same objective, and what their machines cost. Multi-Raft and
# ours grow by their own policies, with thresholds of 0.35 and 0.1: with those of E10 (0.45 and 0.01) our fleet lagged a
# rising load and served less than 95 % of what the others did. The leader of Raft and of ours is moved to the clients'
# region at the start, and an operation counts within 500 ms: above the longest round trip of the matrix. Nothing grows plain Raft, whose one leader serves all:
# its machines are large enough for the largest noon from the start, and it is compared at that noon alone. Voters, and
# all of Multi-Raft and Raft, are on demand. Ours hires observers on spot machines at a constant share of the on-demand
# price (0.0416 USD per hour for a t3.medium in us-east-1): the number behind geo-raft.
#
# The saving depends on the load, as ours pays for its five voters whatever it is. So three days are shown, with a noon
# of 1000, 2000 and 3000 operations per second in one region; none was chosen for what comes out.
#
# Values are of 32 KiB, so that the network card is scarce: a t3.medium sends some 970 of them per second. Only machines
# are billed: the paper says nothing of data between regions, of which Multi-Raft has the most here.
name: E9
duration: 24h
warmup: 2h
sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1]
links: {matrix: aws-2020-06}
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1, eu-west-1: 1, ap-northeast-1: 1}}
resources: t3.medium
fleet: {instance: t3.medium}
costs: {transfer: false}
sampling: {epoch: 1h, window: 2s}
clients: {read_from: nearest, deadline: 1s, sessions: 8000}
workload:
  - {sites: [us-east-1], mix: {read: 995, update: 5}, rate: 100/s, value: 32KiB, keys: {count: 100}, read: linearizable}
  - {from: 6h, rate: 200/s}
  - {from: 7h, rate: 300/s}
  - {from: 8h, rate: 400/s}
  - {from: 9h, rate: 500/s}
  - {from: 10h, rate: 600/s}
  - {from: 11h, rate: 700/s}
  - {from: 12h, rate: 800/s}
  - {from: 13h, rate: 900/s}
  - {from: 14h, rate: 1000/s}
  - {from: 17h, rate: 700/s}
  - {from: 19h, rate: 400/s}
  - {from: 21h, rate: 100/s}
policy: {instances: 128}
slo: {read: 500ms, write: 500ms}
record: {latency: none, history: false, windows: 1h}
sweep:
  noon:
    1000: {}
    2000:
      "workload[0].rate": 200/s
      "workload[1].rate": 400/s
      "workload[2].rate": 600/s
      "workload[3].rate": 800/s
      "workload[4].rate": 1000/s
      "workload[5].rate": 1200/s
      "workload[6].rate": 1400/s
      "workload[7].rate": 1600/s
      "workload[8].rate": 1800/s
      "workload[9].rate": 2000/s
      "workload[10].rate": 1400/s
      "workload[11].rate": 800/s
      "workload[12].rate": 200/s
    3000:
      "workload[0].rate": 300/s
      "workload[1].rate": 600/s
      "workload[2].rate": 900/s
      "workload[3].rate": 1200/s
      "workload[4].rate": 1500/s
      "workload[5].rate": 1800/s
      "workload[6].rate": 2100/s
      "workload[7].rate": 2400/s
      "workload[8].rate": 2700/s
      "workload[9].rate": 3000/s
      "workload[10].rate": 2100/s
      "workload[11].rate": 1200/s
      "workload[12].rate": 300/s
  system:
    raft: {system: raft, resources: m5.xlarge, costs.on_demand: 0.192, clients.read_from: leader, faults: [{at: 1h, transfer: us-east-1.0}]}
    multi-raft:
      system: multi-raft
      clients.read_from: leader
      policy.name: multi-raft
      policy.high: 0.35
      policy.low: 0.1
    geo-raft-0.1:
      system: geo-raft
      faults: [{at: 1h, transfer: us-east-1.0}]
      policy.name: reactive
      policy.high: 0.35
      policy.low: 0.1
      spot.price: {model: constant, usd_per_hour: 0.00416}
    geo-raft-0.3:
      system: geo-raft
      faults: [{at: 1h, transfer: us-east-1.0}]
      policy.name: reactive
      policy.high: 0.35
      policy.low: 0.1
      spot.price: {model: constant, usd_per_hour: 0.01248}
    geo-raft-0.6:
      system: geo-raft
      faults: [{at: 1h, transfer: us-east-1.0}]
      policy.name: reactive
      policy.high: 0.35
      policy.low: 0.1
      spot.price: {model: constant, usd_per_hour: 0.02496}
    geo-raft-1:
      system: geo-raft
      faults: [{at: 1h, transfer: us-east-1.0}]
      policy.name: reactive
      policy.high: 0.35
      policy.low: 0.1
      spot.price: {model: constant, usd_per_hour: 0.0416}
  seed: 1..3
