# Six months of nine voters in three regions with a fleet that a policy sizes hour by hour: each epoch is an hour, of
# which a second is simulated in full detail; markets, prices and revocations go through all of it (experiment E12).
name: six-months
seed: 1
duration: 4320h
warmup: 24h
system: bw-raft
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
  snapshot_every: 20000
fleet:
  secretaries: {us-west-2: 1, eu-central-1: 1}
  observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
spot:
  price: {model: generated}
  revocation: {model: preset, name: weibull-aws-r5-2023}    # scarce, large types of 2023: a worst case
  shocks: {region: {interval: 240h}, pool: {interval: 120h, drought: 2h}}
  notice: 120s
  notice_lost: 0.05
  start_up: 60s
policy: {name: spot-diversified, instances_per_site: 16, instances: 49, reads_per_server: 20/s, target: 0.7}
sampling: {epoch: 1h, window: 1s}
workload:
  - {mix: ycsb-b, rate: 300/s, keys: {distribution: zipfian, count: 10000}, value: 128B}
slo: {read: 400ms, write: 400ms}
record: {latency: 1%, history: true, windows: 60s}
