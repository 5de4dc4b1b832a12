# Three policies on spot voters in three regions: simulated, on eraft's nodes and on etcd. Needs root and half an hour.
# The market is assumed, and compressed so that a minute has about two revocations. See docs/results/model.md.
name: spot-voters
duration: 55s
start: cold
warmup: 3s
sites: [us-east-1, us-west-2, eu-central-1]
links: {congestion: reno}           # every kernel allows it in a network namespace
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  leader: us-east-1
  market: spot
spot:
  revocation: {model: exponential, mean: 90s}
  notice: 10s
  notice_lost: 50%
  start_up: 3s
policy: {epoch: 2s}
costs: {billing: prorated}          # a minimum of 60 s, and any refund, would outlast these lifetimes
workload: [{mix: ycsb-a, rate: 60/s, keys: {count: 1000}}]
slo: {read: 500ms, write: 500ms}
sweep:
  policy.name: [static, autopilot, reflex]
  nodes:
    simulated: {world: simulated}
    eraft: {world: netns}
    etcd: {world: netns, implementation: etcd, start: ready}
  seed: 1..5
