# One group and load for `scripts/compare-worlds`, which runs it in all four worlds. The links match those that
# `scripts/remote-demo` emulates, and clients run on separate machines, as in the other worlds.
name: worlds
world: remote
duration: 20s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links:
  matrix:
    us-east-1: {us-east-1: 200us, us-west-2: 20200us, eu-central-1: 40200us}
    us-west-2: {us-west-2: 200us, eu-central-1: 20200us}
    eu-central-1: {eu-central-1: 200us}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}

hosts:
  - {address: east-1, site: us-east-1, roles: [voter]}
  - {address: east-2, site: us-east-1, roles: [clients]}
  - {address: west-1, site: us-west-2, roles: [voter]}
  - {address: west-2, site: us-west-2, roles: [clients]}
  - {address: central-1, site: eu-central-1, roles: [voter]}
  - {address: central-2, site: eu-central-1, roles: [clients]}

workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # The first leader is random, so transfer leadership to the same site in every world.
  - {at: 3500ms, transfer: us-east-1.0}
