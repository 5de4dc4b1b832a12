# Five voters in three regions, a secretary where two followers are, observers where clients read; spot machines that
# are taken back now and then, and a policy that keeps the fleet up.
name: geo-raft
seed: 1
duration: 120s
warmup: 10s
system: geo-raft
sites: [us-east-1, us-west-2, eu-central-1]
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
  relay: {timeout: 450ms}
fleet:
  secretaries: {us-west-2: 1, eu-central-1: 1}
  observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  instance: c5.large
  market: spot
spot:
  price: {model: catalog}
  revocation: {model: exponential, mean: 60s}
  notice: 5s
  start_up: 2s
policy: {name: static, epoch: 5s}
workload:
  - {mix: ycsb-b, rate: 1000/s, arrival: poisson, value: 128B, read: linearizable}
faults:
  - {at: 40s, revoke: secretary@us-west-2, notice: 0s}
  - {at: 70s, revoke: observer@eu-central-1, notice: 5s}
  - {at: 90s, crash: leader, restart_after: 10s}
slo: {read: 150ms, write: 400ms}
