# The leader crashes at 8 s and restarts. Compare the failover time in the local and simulated worlds.
name: local-leader-crash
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
  - {at: 8s, crash: leader, restart_after: 5s}
