# Spot markets as files have them: prices in the JSON of `aws ec2 describe-spot-price-history`, and how many instances a
# fleet once had in the CSV of Bamboo's and Parcae's traces; shocks come on top. The files here are small and made up, to
# show the formats. Their content goes into the spec of the run directory, which needs no other file.
name: recorded-spot
seed: 1
duration: 120s
warmup: 10s
system: geo-raft
sites: [us-east-1, us-west-2]
group: {voters: {us-east-1: 2, us-west-2: 1}}
fleet:
  observers: {us-east-1: 2, us-west-2: 2}
spot:
  price:
    model: recorded
    file: spot/prices.json
    instance: c5.large
    zones: {us-east-1: us-east-1b, us-west-2: us-west-2a}
  revocation:
    model: correlated
    base: {model: trace, replays: capacity, file: spot/capacity.csv, unit: seconds}
    shocks: {region: {interval: 60s, share: 0.5}}
  notice: 5s
  start_up: 2s
policy: {name: static, epoch: 5s}
workload:
  - {mix: ycsb-b, rate: 300/s, value: 128B}
slo: {read: 150ms, write: 400ms}
