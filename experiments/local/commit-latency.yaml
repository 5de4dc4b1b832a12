# Commit latency compared with the round trip to the quorum, which is 10 ms at first and 100 ms after 15 s.
name: commit-latency
duration: 25s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links:
  matrix:
    us-east-1: {us-east-1: 0us, us-west-2: 10ms, eu-central-1: 100ms}
    us-west-2: {us-west-2: 0us, eu-central-1: 100ms}
    eu-central-1: {eu-central-1: 0us}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
workload:
  - {sites: [us-east-1], mix: {update: 1}, rate: 200/s, keys: {distribution: uniform, count: 1000}, value: 128B}
faults:
  - {at: 3s, transfer: us-east-1.0}
  - {at: 15s, crash: us-west-2.0}
