# A group moves from the United States to Europe while it serves: learners join, catch up, become voters; old members
# leave; the leadership follows.
name: membership
duration: 90s
warmup: 5s
sites: [us-east-1, us-east-2, eu-west-1, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 200us, sigma: 0.8}}
group:
  voters: {us-east-1: 2, us-east-2: 1}
  snapshot_every: 2000              # so that newcomers start from a snapshot
  keep_entries: 500
workload:
  - {mix: ycsb-a, clients: 40, think: 20ms, keys: {distribution: uniform, count: 5000}}
faults:
  - {at: 20s, add: eu-west-1, as: learner}
  - {at: 21s, add: eu-central-1, as: learner}
  - {at: 35s, promote: eu-west-1.0}
  - {at: 40s, promote: eu-central-1.0}
  - {at: 50s, transfer: eu-west-1.0}
  - {at: 60s, remove: us-east-1.0}
  - {at: 65s, remove: us-east-2.0}
slo: {read: 200ms, write: 400ms}
