# The leader crashes every 20 s, to measure the failover time and the client latency in each region.
name: leader-crash
duration: 120s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: gamma, shape: 2, scale: 200us}}
group:
  voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
workload:
  - {mix: ycsb-a, rate: 600/s}      # 50 % writes, so write outages show immediately
faults:
  - {every: 20s, crash: leader, restart_after: 8s}
slo: {read: 150ms, write: 400ms}
