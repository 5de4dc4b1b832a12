# A steady load without faults, to compare the simulator with real processes.
name: local-steady
duration: 20s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
resources: measured             # CPU and disk costs from `eraft calibrate`
workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # The first leader is random, so transfer leadership to the same site in every world.
  - {at: 3500ms, transfer: us-east-1.0}
