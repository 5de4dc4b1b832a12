# The leader crashes at 8 s and comes back: how long is the group without one in both worlds?
name: local-leader-crash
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
  - {at: 8s, crash: leader, restart_after: 5s}
