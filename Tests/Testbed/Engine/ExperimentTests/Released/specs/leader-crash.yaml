# The leader crashes every 20 s: how long is the group without one, and what do clients in each region notice?
name: leader-crash
duration: 120s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: gamma, shape: 2, scale: 200us}}
group:
  voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
workload:
  - {mix: ycsb-a, rate: 600/s}      # half of it writes: outages of writes show at once
faults:
  - {every: 20s, crash: leader, restart_after: 8s}
slo: {read: 150ms, write: 400ms}
