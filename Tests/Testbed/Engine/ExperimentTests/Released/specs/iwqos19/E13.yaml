# E13, node scale: nodes that hold the state, added to five voters, as learners (raft) or observers (geo-raft)
# and a secretary at each site.
# The limit is the network between regions: 20 Mbps from each to each, shared by all.
name: E13
duration: 20s
warmup: 8s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, bandwidth: 20Mbps}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
fleet: {market: on-demand}
spot: {start_up: 0s}
policy: {instances_per_site: 256, instances: 512}
workload:
  - {mix: write-only, rate: 50/s, value: 1KiB, keys: {count: 1000}}
record: {latency: none, history: false}
sweep:
  nodes:
    raft-5: {system: raft}
    raft-10: {system: raft, group.learners: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
    raft-25: {system: raft, group.learners: {us-east-1: 7, us-west-2: 7, eu-central-1: 6}}
    raft-50: {system: raft, group.learners: {us-east-1: 15, us-west-2: 15, eu-central-1: 15}}
    raft-75: {system: raft, group.learners: {us-east-1: 24, us-west-2: 23, eu-central-1: 23}}
    raft-100: {system: raft, group.learners: {us-east-1: 32, us-west-2: 32, eu-central-1: 31}}
    geo-raft-8: {system: geo-raft, fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, fleet.observers: {}}
    geo-raft-25: {system: geo-raft, fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, fleet.observers: {us-east-1: 6, us-west-2: 6, eu-central-1: 5}}
    geo-raft-100: {system: geo-raft, fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, fleet.observers: {us-east-1: 31, us-west-2: 31, eu-central-1: 30}}
    geo-raft-250: {system: geo-raft, fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, fleet.observers: {us-east-1: 81, us-west-2: 81, eu-central-1: 80}}
    geo-raft-1000: {system: geo-raft, fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, fleet.observers: {us-east-1: 331, us-west-2: 331, eu-central-1: 330}}
    geo-raft-2500: {system: geo-raft, fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, fleet.observers: {us-east-1: 831, us-west-2: 831, eu-central-1: 830}}
  seed: 1..3
