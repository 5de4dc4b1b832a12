# E9 and E24, the cost of a day at real size: the service of day.yaml with the paper's five voters and YCSB B.
# `eraft reproduce` searches each family's cheapest design for every case; `eraft sweep` runs only these voters, which are too few.
# docs/results/reproduction.md gives the origin of each value.
name: E9
duration: 24h
start: cold
sampling: {epoch: 3h, window: 3s}
resolution: 20ms
sites: [us-east-1, us-west-2, eu-central-1]
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, max_inflight: 1024}
resources: m5.large
spot: {price: {model: constant, usd_per_hour: 0.0096}, revocation: {model: exponential, mean: 24h}, boot: 30s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false, windows: 1h}
workload:
  - mix: ycsb-b
    rate: 60000/s
    diurnal: {amplitude: 0.6, steps: 8, peak: {us-east-1: 17h, us-west-2: 20h, eu-central-1: 11h}}    # local noon
    value: 4KiB
    keys: {distribution: uniform, count: 250000}
sweep:
  case:
    reference: {}
    value-1KiB: {"workload[0].value": 1KiB}
