# A flash crowd in 100 s, to compare a policy's decisions in two worlds: run it as it is and with
# `--world simulated`, then compare `actions.csv`. The nodes are those of the benchmark suite.
name: policy
world: local
duration: 100s
warmup: 5s
system: geo-raft
sites: [us-east-1]
zones: 3
group: {voters: {us-east-1: 3}}
resources: {preset: m5.large, egress: 700kbps}
fleet: {instance: c5.large, drain: 1s}
spot: {start_up: 1s, boot: 1s, notice: 8s, revocation: {model: exponential, mean: 2min}}
costs: {provider: gcp, on_demand: 0.085}
budget: {total: 1000}
clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
workload:
  - {mix: {read: 999, update: 1}, rate: 35/s, arrival: constant, value: 4KiB, keys: {count: 5}, read: local}
  - {from: 20s, rate: 50/s}
  - {from: 30s, rate: 65/s}
  - {from: 40s, rate: 80/s}
  - {from: 70s, rate: 35/s}
slo: {read: 1s, write: 2s}
# The settings of the benchmark, with the delay scaled to this run.
policy: {name: spot-hedge, epoch: 5s, params: {target: 0.8, extra: 2, downscale_seconds: 10, fan_out: 8}}
