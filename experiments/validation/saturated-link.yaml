# The links out of the leader's site are the bottleneck: 10 Mbit/s to each other site, with two followers behind each.
# Reno is the algorithm that an unmodified kernel allows in a network namespace. Run by scripts/measurements/validate_links.py.
name: saturated-link
duration: 20s
start: cold
warmup: 10s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, bandwidth: 10Mbps, congestion: reno}
group: {voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}}
resources: measured
workload:
  - {sites: [us-east-1], mix: write-only, clients: 1, value: 4KiB, keys: {count: 20}}
  - {from: 6s, clients: 48}
faults: [{at: 4s, transfer: us-east-1.0}]
record: {history: false}
