# E12, six months: nine voters and a fleet of up to 40 for 180 days, voters that crash, and spot machines that
# live a day on average; two seconds of each hour are simulated in full detail.
name: E12
duration: 180d
warmup: 1h
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group: {voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}}
fleet:
  secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  observers: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
  instance: c5.large
spot: {revocation: {model: exponential, mean: 24h}, notice: 120s, notice_lost: 10%, start_up: 30s}
policy: {name: static}
sampling: {epoch: 1h, window: 2s}
workload:
  - {mix: ycsb-a, rate: 60/s, value: 128B, keys: {count: 1000}}
faults:
  - {every: 36h, from: 12h, crash: any, restart_after: 1s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, windows: 1h}
sweep:
  seed: 1..3
