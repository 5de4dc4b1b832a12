# Two full voters near the writers, and a cheap tie-breaker that should not lead. The preferred leader crashes, and the
# tie-breaker loses its spot instance. docs/guides/members.md explains the results.
name: unequal-members
duration: 90s
warmup: 3s
sites: [us-east-1, us-east-2, us-west-2]
group:
  voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1}
  overrides:
    - {nodes: us-east-1, priority: 2}
    - {nodes: us-west-2, instance: t3.micro, market: spot, priority: 0}
policy: {name: static}              # replaces a voter that has lost its instance
spot: {start_up: 10s}
workload: [{sites: [us-east-1], mix: ycsb-a, rate: 200/s}]
faults:
  - {at: 20s, crash: leader, restart_after: 15s}
  - {at: 60s, revoke: us-west-2.0}
