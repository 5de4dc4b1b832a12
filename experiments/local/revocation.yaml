# One secretary is revoked with notice and one without. Compare client latency in the local and simulated worlds.
name: local-revocation
duration: 20s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
fleet: {secretaries: {us-west-2: 1, eu-central-1: 1}}
costs: none
resources: measured             # CPU and disk costs from `eraft calibrate`
workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # The first leader is random, so transfer leadership to the same site in every world.
  - {at: 3500ms, transfer: us-east-1.0}
  - {at: 8s, revoke: secretary@us-west-2, notice: 2s}
  - {at: 14s, revoke: secretary@eu-central-1, notice: 0s}
