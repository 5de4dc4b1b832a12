# A fleet on spot instances with revocations, a policy with a budget, and billed data transfer.
name: check-elastic
duration: 60s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
system: bw-raft
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  relay: {timeout: 450ms}
fleet: {secretaries: {us-west-2: 1}, observers: {us-west-2: 1, eu-central-1: 1}}
spot:
  price: {model: recorded, steps: [[0s, 0.03], [25s, 0.05], [40500ms, 0.02]]}
  revocation: {model: exponential, mean: 30s}
  notice: 3s
  start_up: 2s
budget: {per_epoch: 0.02}
policy: {name: budget, epoch: 10s, reads_per_server: 200/s}
workload:
  - {mix: ycsb-b, rate: 300/s, keys: {count: 500}, value: 1KiB}
  - {from: 30s, rate: 900/s}
faults:
  - {at: 20s, revoke: observer@us-west-2, notice: 0s}
slo: {read: 150ms, write: 400ms}
