# After half an hour the load triples within 12 minutes, stays for 18, and falls back over 30.
# A node's NIC is scaled down to 21 reads per second, so that capacity binds at loads that are cheap to simulate.
name: flash-crowd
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
  price: {model: generated}
  revocation: {model: preset, name: lognormal-aws-r5-2023}
costs: {provider: gcp, on_demand: 0.085}
budget: {total: 1000}    # never reached; with a budget, voters must be on demand
policy: {epoch: 2min}
sampling: {epoch: 2min, window: 300ms}
clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
workload:
  - mix: {read: 999, update: 1}
    trace: [
      [0s, 45/s], [1920s, 60/s], [2040s, 75/s], [2160s, 90/s], [2280s, 105/s], [2400s, 120/s], [2520s, 135/s],
      [3720s, 129/s], [3840s, 123/s], [3960s, 117/s], [4080s, 111/s], [4200s, 105/s], [4320s, 99/s], [4440s, 93/s],
      [4560s, 87/s], [4680s, 81/s], [4800s, 75/s], [4920s, 69/s], [5040s, 63/s], [5160s, 57/s], [5280s, 51/s],
      [5400s, 45/s]]
    value: 4KiB
    keys: {count: 20}
    read: local
slo: {read: 1s, write: 2s}
record: {latency: none, history: false, windows: 2min}
