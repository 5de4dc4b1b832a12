# Three voters, a steady load of small writes at the leader's site, and random loss between the sites.
# Reno is the algorithm that an unmodified kernel allows in a network namespace. Run by scripts/measurements/validate_links.py.
name: lossy-links
duration: 36s
start: cold
warmup: 10s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, loss: 1%, congestion: reno}
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
resources: measured
workload:
  - {sites: [us-east-1], mix: write-only, rate: 5/s, value: 128B, keys: {count: 20}}
  - {from: 6s, rate: 200/s}
faults: [{at: 4500ms, transfer: us-east-1.0}]
record: {history: false}
