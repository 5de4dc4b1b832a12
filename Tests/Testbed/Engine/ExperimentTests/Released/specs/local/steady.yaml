# Steady load, nothing breaks: how near is the simulation to real processes?
name: local-steady
duration: 20s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
resources: measured             # by `eraft calibrate`, so that the simulated machine is like the real one
workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # Who wins the first election is a matter of chance; both worlds shall be led from one place.
  - {at: 3500ms, transfer: us-east-1.0}
