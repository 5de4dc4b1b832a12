# E12, six months of E9's service, with 1 GB of state and six observers; the load is lighter. A node crashes every week. Every
# transient is simulated and checked; steady states are skipped. CPU time grows with the number of revocations and crashes.
name: E12
duration: 180d
start: cold
warmup: 1h
sampling: {epoch: 24h, window: 250ms}
resolution: auto
sites: [us-east-1, us-west-2, eu-central-1]
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
resources: m5.large
system: geo-raft
fleet: {instance: m5.large, secretaries: {us-west-2: 1}, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}}
policy: {name: static, epoch: 6h}
spot: {price: {model: constant, usd_per_hour: 0.0096}, revocation: {model: exponential, mean: 30d}, start_up: 30s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, windows: 24h}
workload:
  - {mix: ycsb-b, rate: 2000/s, value: 4KiB, keys: {distribution: uniform, count: 250000}}
faults:
  - {every: 7d, from: 30h, crash: any, restart_after: 5s}
sweep:
  seed: 1..5
