name: tiny
seed: 1
world: simulated
system: raft
duration: 6s
warmup: 500ms
sites: [us-east-1]
zones: 1
links:
  matrix: aws-2020-06
  jitter: measured
  jitter_hold: auto
  bandwidth: unlimited
  loss: 0
  duplication: 0
  ordering: ordered
  congestion: cubic
  queue_limit: 16MiB
  routes: none
  overrides: []
group:
  voters: {us-east-1: 3}
  count: 1
  learners: {}
  market: on-demand
  heartbeat: 20ms
  election_timeout: [100ms, 200ms]
  pre_vote: true
  check_quorum: true
  max_inflight: 256
  max_inflight_bytes: 16MiB
  max_batch: 1024
  max_batch_bytes: 1MiB
  max_uncommitted: 64MiB
  max_queueing: 1s
  read_confirmation: round
  read_batch: 1ms
  read_index_interval: 5ms
  write_batch: 0s
  thrift: 0s
  busy_poll: 0s
  snapshot_every: 10000
  keep_entries: 5000
  max_retained: 256MiB
  snapshot_chunk: 256KiB
  max_transfers: 2
  promotion_lag: 1024
  leader_home_after: 5s
  bounded_age: 1s
  relay: {reach: site, timeout: 450ms, acknowledgements: direct}
fleet:
  secretaries: {}
  observers: {}
  instance: c5.large
  market: spot
  capacity: 64
  feed: nearest
  read_index: leader
spot:
  price: {model: catalog}
  revocation: {model: none}
  shocks: none
  on_revocation: terminate
  notice: 120s
  notice_lost: 0
  rebalance: none
  start_up: 30s
  boot: 0s
  capacity: unlimited
  pools: []
policy:
  name: none
  epoch: 60s
  groups: 16
budget:
  per_epoch: none
  total: none
costs: none
sampling: none
resources: m5.large
workload:
  - {from: 0s, sites: [us-east-1], mix: ycsb-a, arrival: poisson, trace: inputs/load-ce8568ee197cc144.csv, think: 0s, think_jitter: 0s, keys: {distribution: zipfian, count: 10000, theta: 0.99}, value: 128B, read: linearizable}
clients:
  timeout: 1s
  deadline: 10s
  max_attempts: 64
  backoff: 10ms
  max_backoff: 500ms
  read_from: leader
  avoid_silent: 2s
  sessions: 100000
  queue_limit: 100000
  max_queueing: 100ms
  longest_scan: 100
faults: []
slo:
  read: none
  write: none
record:
  latency: none
  history: false
  windows: 1s
  checks: end
  pcap: false
