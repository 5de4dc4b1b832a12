# E18, leader change with live secretaries: the leader crashes and restarts twice, while its secretaries keep relaying.
name: E18
duration: 60s
start: cold
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
system: geo-raft
group:
  voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
  relay: {reach: group}
fleet: {market: on-demand}
spot: {start_up: 0s}            # the fleet starts before the first crash
workload:
  - {mix: ycsb-a, rate: 200/s, value: 128B}
faults:
  - {at: 15s, crash: leader, restart_after: 10s}
  - {at: 40s, crash: leader, restart_after: 10s}
slo: {read: 200ms, write: 400ms}
record: {checks: every-step}
sweep:
  fleet:
    without: {fleet.secretaries: {}}
    with: {fleet.secretaries: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
  seed: 1..5
