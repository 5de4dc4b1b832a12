# E21, ack routes: the same load with acks sent directly to the leader, or carried by secretaries.
name: E21
duration: 10s
start: cold
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
  relay: {reach: site}
fleet: {secretaries: {us-west-2: 1, eu-central-1: 1}, market: on-demand}
spot: {start_up: 0s}            # the fleet starts before the warm-up ends
workload:
  - {sites: us-east-1, mix: write-only, rate: 200/s, value: 128B}
faults:
  - {at: 3s, transfer: us-east-1.0}
record: {latency: none}
sweep:
  acknowledgements:
    direct: {group.relay.acknowledgements: direct}
    carried: {group.relay.acknowledgements: carried}
  seed: 1..5
