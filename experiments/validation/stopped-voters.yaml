# Spot voters that lose their disks at a revocation, against ones that stop and are started again.
# The mean lifetime is assumed, and swept. See docs/reference/spot-markets.md#instances-that-stop.
name: stopped-voters
duration: 24h
start: cold
warmup: 10s
sites: [us-east1, us-central1, us-west1]    # Google: 30 s of notice, and the policy starts a stopped instance
links: {matrix: gcp-2020-06}
group:
  voters: {us-east1: 1, us-central1: 1, us-west1: 1}
  market: spot
spot: {start_up: 30s, boot: 30s}
policy: {name: static, epoch: 1min}
sampling: {epoch: 1h, window: 1s}
workload: [{mix: ycsb-a, rate: 100/s, keys: {count: 1000000}, value: 1KiB}]
slo: {read: 500ms, write: 500ms}
record: {latency: 1%, history: false, windows: 60s}
sweep:
  spot.on_revocation: [terminate, stop]
  lifetime:
    24h: {spot.revocation: {model: exponential, mean: 24h}}
    8h: {spot.revocation: {model: exponential, mean: 8h}}
    3h: {spot.revocation: {model: exponential, mean: 3h}}
    1h: {spot.revocation: {model: exponential, mean: 1h}}
  seed: 1..5
