# The test of iwqos19/headline.yaml on real processes, scaled down to nine machines: `eraft sweep remote/verdict`.
# For AWS, add --set 'hosts.provider={name: ec2, max_usd: 2}'. docs/results/paper-claims.md has the results.
name: verdict
world: remote
hosts: {provider: local}
duration: 135s
start: cold
warmup: 15s                    # the test is the two minutes from the crash on
sites: [us-east-1, us-west-2, eu-central-1]

# This NIC sends about 230 values a second, so that two CPU cores can load every machine.
resources: {preset: m5.large, egress: 8Mbps}
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
spot: {start_up: 0s, boot: 0s, notice: none, revocation: {model: exponential, mean: 10min}}
costs: {billing: prorated}
clients: {read_from: nearest, deadline: 2s}
slo: {read: 400ms, write: 400ms}
workload:
  - {mix: {read: 999, update: 1}, rate: 30/s, value: 4KiB, keys: {distribution: uniform, count: 50}}
  - {from: 10s, rate: 1200/s}
faults: [{at: 15s, crash: leader, restart_after: 2s}]
sweep:
  design:
    geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}}
      policy: {name: static, epoch: 5s}
    # Remote runs have one group. Three of these, each with a third of the keys, are a Multi-Raft of nine machines.
    one-of-three-groups:
      group.leader: us-east-1
      "workload[1].rate": 400/s
