# The leader's NIC is the bottleneck: 20 Mbit/s for four followers.
# Reno is the algorithm that an unmodified kernel allows in a network namespace. Run by scripts/measurements/validate_links.py.
name: saturated-nic
duration: 20s
start: cold
warmup: 10s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, congestion: reno}
group: {voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}}
resources: {preset: measured, egress: 20Mbps}
workload:
  - {sites: [us-east-1], mix: write-only, clients: 1, value: 4KiB, keys: {count: 20}}
  - {from: 6s, clients: 48}
faults: [{at: 4s, transfer: us-east-1.0}]
record: {history: false}
