# The cheapest zone costs twice the on-demand price from 65 min on.
# A node's NIC is scaled down to 21 reads per second, so that capacity binds at loads that are cheap to simulate.
name: price-spike
duration: 2h
start: cold
warmup: 1min
system: geo-raft
sites: [us-east-1]
zones: 3
group:
  voters: {us-east-1: 3}
  heartbeat: 500ms
  election_timeout: [2s, 4s]
  relay: {timeout: 950ms}
  snapshot_chunk: 4KiB
  max_batch_bytes: 8KiB
  max_inflight_bytes: 32KiB
  snapshot_every: 20
  keep_entries: 20
resources: {preset: m5.large, egress: 700kbps}
fleet: {instance: c5.large, drain: 5s}
spot:
  start_up: 30s
  boot: 60s
  revocation: {model: preset, name: bathtub-gcp-2019}
  pools:
    - zone: us-east-1a
      instance: c5.large
      price: {model: recorded, steps: [[0s, 0.033], [65min, 0.17]]}
    - {zone: us-east-1b, instance: c5.large, price: {model: recorded, steps: [[0s, 0.036]]}}
    - {zone: us-east-1c, instance: c5.large, price: {model: recorded, steps: [[0s, 0.038]]}}
costs: {provider: gcp, on_demand: 0.085}
budget: {total: 1000}    # never reached; with a budget, voters must be on demand
policy: {epoch: 10min}
sampling: {epoch: 10min, window: 300ms}
clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
workload:
  - mix: {read: 999, update: 1}
    trace: [[0s, 45/s], [600s, 55/s], [1200s, 65/s], [1800s, 75/s], [2400s, 85/s], [3000s, 95/s], [3600s, 105/s]]
    value: 4KiB
    keys: {count: 20}
slo: {read: 1s, write: 2s}
record: {latency: none, history: false, windows: 10min}
