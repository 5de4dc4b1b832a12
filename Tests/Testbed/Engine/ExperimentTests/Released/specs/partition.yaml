# Four ways for the network to fail, one after the other: a region cut off, a one-way cut, a slow and lossy link, and a
# node that stands still.
name: partition
duration: 120s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  pre_vote: true                    # try false: the region that was cut off comes back with a higher term
workload:
  - {mix: ycsb-b, rate: 600/s}
faults:
  - {at: 15s, partition: [[eu-central-1], [us-east-1, us-west-2]], for: 15s}
  - {at: 45s, partition: {from: [leader], to: [follower]}, for: 10s}   # the leader's words to one follower are lost
  - {at: 70s, link: {from: us-east-1, to: us-west-2, both_ways: true, delay_factor: 3, loss: 2%}, for: 15s}
  - {at: 95s, pause: leader, for: 5s}
slo: {read: 150ms, write: 400ms}
