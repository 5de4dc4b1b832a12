# Five voters in three regions, two secretaries and three observers, each with its own kernel TCP stack.
# The links are verified from a packet capture.
name: netns-elastic
duration: 60s
warmup: 5s
world: netns
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
fleet:
  secretaries: {us-west-2: 1, eu-central-1: 1}
  observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
costs: none
resources: measured
workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # The first leader is random, so transfer leadership to the voter that is alone at its site.
  - {at: 3500ms, transfer: us-east-1.0}
record: {pcap: true}
