# One day in three regions, whose peaks are 8 h apart: 28 - 20 cos(2 pi t / 24 h + phase) operations/s each.
name: follow-the-sun
duration: 24h
start: cold
warmup: 5min
system: geo-raft
sites: [us-west-2, eu-central-1, ap-southeast-1]
zones: 3
group:
  voters: {us-west-2: 1, eu-central-1: 1, ap-southeast-1: 1}
  leader: us-west-2
  heartbeat: 500ms
  election_timeout: [2s, 4s]
  relay: {timeout: 950ms}
  snapshot_chunk: 4KiB
  max_batch_bytes: 8KiB
  max_inflight_bytes: 32KiB
  snapshot_every: 20
  keep_entries: 20
resources: {preset: m5.large, egress: 700kbps}
fleet: {instance: c5.large, drain: 5s, observers: {eu-central-1: 2, ap-southeast-1: 2}}
spot:
  start_up: 30s
  boot: 60s
  price: {model: generated}
  revocation: {model: preset, name: bathtub-gcp-2019}
costs: {provider: gcp, on_demand: 0.085}
budget: {total: 1000}    # never reached; with a budget, voters must be on demand
policy: {epoch: 30min}
sampling: {epoch: 30min, window: 300ms}
clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
workload:
  - mix: {read: 999, update: 1}
    trace:
      us-west-2: loads/sun-us-west-2.csv
      eu-central-1: loads/sun-eu-central-1.csv
      ap-southeast-1: loads/sun-ap-southeast-1.csv
    value: 4KiB
    keys: {count: 20}
    read: local
slo: {read: 1s, write: 2s}
record: {latency: none, history: false, windows: 30min}
