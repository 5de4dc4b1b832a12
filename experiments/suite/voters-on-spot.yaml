# The voters start on spot instances of a scarce type. A group that loses two of them together is down permanently;
# reads have bounded staleness, so they then fail too.
name: voters-on-spot
duration: 4h
start: cold
warmup: 1min
system: geo-raft
sites: [us-east-1]
zones: 3
group:
  voters: {us-east-1: 3}
  market: spot
  bounded_age: 10s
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
  price: {model: generated, usd_per_hour: 0.036}
  revocation: {model: preset, name: lognormal-aws-r5-2023}
costs: {provider: gcp, on_demand: 0.085}
policy: {epoch: 10min}
sampling: {epoch: 10min, window: 300ms}
clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
workload:
  - mix: {read: 999, update: 1}
    trace: loads/plateau.csv
    value: 4KiB
    keys: {count: 20}
    read: bounded
slo: {read: 1s, write: 2s}
record: {latency: none, history: false, windows: 10min}
