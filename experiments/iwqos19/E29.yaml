# E29, the paper's motivation: one site runs out of capacity, and each system scales with its own policy and the default thresholds. That
# site's load grows to eight machines' worth. A policy that adds groups rules out weighted operations, so the run is scaled down: a machine
# serves 250 operations per second, and epochs and start-up take seconds. docs/results/reproduction.md has the results.
name: E29
duration: 5min
start: cold
warmup: 5s
policy: {epoch: 5s, instances: 160, instances_per_site: 64}
sites: [us-east-1, us-west-2, eu-central-1]
instance_types: [{name: machine, preset: m5.large, on_demand: 0.096, cpu_per_operation: 4ms}]
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
resources: machine
fleet: {instance: machine}
spot: {price: {model: constant, usd_per_hour: 0.0096}, start_up: 2s}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 1s, write: 1s}     # wide, since a hop through such slow machines takes tens of ms; the figure shows the p95
record: {latency: none, history: false, windows: 5s}
workload:
  - mix: ycsb-b
    trace:
      us-east-1: [[0s, 50/s]]
      us-west-2: [[0s, 50/s]]
      eu-central-1:            # a quarter more every 15 s
        [[0s, 172/s], [15s, 215/s], [30s, 268/s], [45s, 336/s], [60s, 419/s], [75s, 524/s],
         [90s, 655/s], [105s, 819/s], [120s, 1024/s], [135s, 1280/s], [150s, 1600/s], [165s, 2000/s]]
    value: 1KiB
    keys: {distribution: uniform, count: 2000}
sweep:
  case:                        # of the growing site
    one voter: {}
    two voters: {group.voters: {us-east-1: 2, us-west-2: 1, eu-central-1: 2}}
  design:
    geo-raft: {system: geo-raft, policy.name: reactive, group.leader: us-east-1}
    multi-raft: {system: multi-raft, policy.name: multi-raft, policy.groups: 32}
    spot learners: {policy.name: reactive, policy.learners: spot, group.relay.followers: true, group.leader: us-east-1}
  seed: 1..5
