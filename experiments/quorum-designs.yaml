# Three full voters, two and a witness, and five voters, on demand and on spot instances that lose their disks.
# The mean lifetime of a spot instance is assumed, and swept, with AWS's notice and without any.
# See docs/guides/members.md.
name: quorum-designs
duration: 12h
start: cold
warmup: 10s
sites: [us-east-1, us-east-2, us-west-2, ca-central-1, eu-west-1]
resources: m5.large
group: {voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1}, overrides: [{nodes: us-east-1, priority: 2}]}
spot: {start_up: 30s, boot: 30s}
costs: {}
policy: {name: static, epoch: 1min}
sampling: {epoch: 1h, window: 1s}
workload: [{sites: [us-east-1], mix: ycsb-a, rate: 100/s, keys: {count: 1000000}, value: 1KiB}]
slo: {read: 500ms, write: 500ms}
record: {latency: 1%, history: false, windows: 60s}
sweep:
  design:
    three: {group.voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1}}
    two and a witness:
      group.voters: {us-east-1: 1, us-east-2: 1}
      group.witnesses: {us-west-2: 1}
      group.overrides: [{nodes: us-east-1, priority: 2}, {nodes: us-west-2, instance: t3.micro}]
    five: {group.voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1, ca-central-1: 1, eu-west-1: 1}}
    two of five:
      group.voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1, ca-central-1: 1, eu-west-1: 1}
      group.commit_quorum: 2
  market:
    on demand: {group.market: on-demand}
    spot 3h: {group.market: spot, spot.revocation: {model: exponential, mean: 3h}}
    abrupt 3h: {group.market: spot, spot.revocation: {model: exponential, mean: 3h}, spot.notice: 0s}
    abrupt 1h: {group.market: spot, spot.revocation: {model: exponential, mean: 1h}, spot.notice: 0s}
  seed: 1..10
