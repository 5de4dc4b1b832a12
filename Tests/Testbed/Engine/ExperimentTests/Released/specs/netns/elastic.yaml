# Five voters in three regions with two secretaries and three observers, each with a TCP stack of its own; all packets are
# captured, and the links are verified by them.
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
spot: {start_up: 0s, boot: 0s}
costs: none
resources: measured
workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 1000}, value: 128B}
faults:
  # Who wins the first election is a matter of chance; the leader shall be the voter without others at its site.
  - {at: 3500ms, transfer: us-east-1.0}
record: {pcap: true}
