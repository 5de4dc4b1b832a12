# The load doubles every 10 s until the leader's CPU is the bottleneck; watch cpu_busy_ratio in traffic.csv.
name: saturation
duration: 60s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
resources: m5.large
workload:                           # a phase takes what it leaves out from the one before it
  - {mix: ycsb-a, rate: 1000/s, value: 1KiB}
  - {from: 10s, rate: 2000/s}
  - {from: 20s, rate: 4000/s}
  - {from: 30s, rate: 8000/s}
  - {from: 40s, rate: 16000/s}
  - {from: 50s, rate: 32000/s}
slo: {read: 200ms, write: 400ms}
record: {latency: 10%, history: false}
