# Two regions. One loses all its spot instances at 105 min, and has none to offer for 80 min.
name: regional-drought
duration: 4h
start: cold
warmup: 1min
system: geo-raft
sites: [us-east-1, us-west-2]
zones: 3
group:
  voters: {us-east-1: 2, us-west-2: 1}
  leader: us-east-1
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
  price: {model: generated}
  revocation: {model: preset, name: bathtub-gcp-2019}
  pools:
    - site: us-west-2
      revocation: {model: trace, replays: availability, steps: [[0s, 1], [105min, 0], [185min, 1]]}
costs: {provider: gcp, on_demand: 0.085}
budget: {total: 1000}    # never reached; with a budget, voters must be on demand
policy: {epoch: 10min}
sampling: {epoch: 10min, window: 300ms}
clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
workload:
  - mix: {read: 999, update: 1}
    trace: {us-east-1: loads/half-plateau.csv, us-west-2: loads/half-plateau.csv}
    value: 4KiB
    keys: {count: 20}
    read: local
slo: {read: 1s, write: 2s}
record: {latency: none, history: false, windows: 10min}
