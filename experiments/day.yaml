# What a day at real size costs to simulate: the service of weights.yaml under a load that follows the sun, and the same
# with ten times the operations. `eraft sweep day` runs both.
name: day
duration: 24h
warmup: 5min                   # until the first observers have the state
sampling: auto
system: geo-raft
sites: [us-east-1, us-west-2, eu-central-1]
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  leader: us-east-1
resources: m5.large
fleet: {instance: m5.large}
spot: {boot: 30s, revocation: {model: exponential, mean: 4h}}
policy: {name: target-tracking, epoch: 15s}
clients: {read_from: nearest}
workload:
  - mix: {read: 99, update: 1}
    rate: 60000/s
    diurnal: {amplitude: 0.6, peak: {us-east-1: 17h, us-west-2: 20h, eu-central-1: 11h}}    # local noon
    value: 4KiB
    keys: {count: 250000}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 10min}
sweep:
  scale:
    base:
      "workload[0].rate": 60000/s
    tenfold:                   # about the same bytes, and so the same fleet
      "workload[0].rate": 600000/s
      "workload[0].value": 400B
      "workload[0].keys.count": 2500000
      group.max_inflight: 2048 # with the default, these writes cannot be weighted
