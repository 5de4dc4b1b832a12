# Four ways to serve linearizable reads at an observer in each of three regions, by write share and key skew.
# `eraft sweep read-leases` makes the table in docs/internals/library/leases.md.
name: read-leases
duration: 40s
start: cold
warmup: 10s
system: geo-raft
sites: [us-east-1, us-west-2, eu-central-1]
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  leader: us-east-1
resources: m5.large
fleet:
  observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
spot: {start_up: 0s}
workload:
  - {mix: {read: 99, update: 1}, rate: 1500/s, value: 100B, keys: {count: 10000}}
sweep:
  reads:
    read-index: {fleet.read_index: leader}
    leader-lease: {group.read_confirmation: {lease: 200ppm}}
    quorum: {fleet.read_index: quorum}
    read-leases: {group.read_leases: {duration: 1s, drift: 200ppm}}
  writes:
    1-percent: {"workload[0].mix": {read: 99, update: 1}}
    10-percent: {"workload[0].mix": {read: 9, update: 1}}
    50-percent: {"workload[0].mix": {read: 1, update: 1}}
    90-percent: {"workload[0].mix": {read: 1, update: 9}}
  keys:
    uniform: {"workload[0].keys.distribution": uniform}
    zipfian: {"workload[0].keys.distribution": zipfian}
    single: {"workload[0].keys.count": 1}
