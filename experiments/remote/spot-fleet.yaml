# The paper's kind of experiment on machines that come and go: a policy grows a fleet of observers for a wave of reads
# and shrinks it again, while two observers and the leader are revoked. See docs/guides/providers.md.
name: spot-fleet
world: remote
hosts: {provider: local}
system: geo-raft
duration: 75s
start: cold
warmup: 3s
sites: [us-east-1, us-west-2, eu-central-1]

# A narrow NIC lets a load that two CPU cores can generate saturate a node.
resources: {preset: m5.large, egress: 8Mbps}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  leader: us-east-1
clients: {read_from: nearest}
spot: {start_up: 1s, boot: 2s}      # shortened to fit the run
costs: {billing: prorated}
policy: {name: target-tracking, epoch: 2s, params: {target: 0.35, stabilization_seconds: 6}}
slo: {read: 500ms, write: 500ms}

workload:
  - {mix: {read: 99, update: 1}, rate: 30/s, keys: {count: 50}, value: 4KiB}
  - {from: 8s, mix: {read: 99, update: 1}, rate: 330/s, keys: {count: 50}, value: 4KiB}
  - {from: 16s, mix: {read: 99, update: 1}, rate: 570/s, keys: {count: 50}, value: 4KiB}
  - {from: 60s, mix: {read: 99, update: 1}, rate: 30/s, keys: {count: 50}, value: 4KiB}

faults:
  - {at: 30s, revoke: observer, notice: 6s}
  - {at: 40s, revoke: observer}
  - {at: 48s, revoke: leader}
