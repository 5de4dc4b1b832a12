# A secretary is revoked with notice, another without: what do clients notice in both worlds?
name: local-revocation
duration: 20s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
fleet: {secretaries: {us-west-2: 1, eu-central-1: 1}}
spot: {start_up: 0s, boot: 0s}
costs: none
resources: measured             # by `eraft calibrate`, so that the simulated machine is like the real one
workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # Who wins the first election is a matter of chance; both worlds shall be led from one place.
  - {at: 3500ms, transfer: us-east-1.0}
  - {at: 8s, revoke: secretary@us-west-2, notice: 2s}
  - {at: 14s, revoke: secretary@eu-central-1, notice: 0s}
