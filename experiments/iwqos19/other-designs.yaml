# E31: every design that was tried for the verdict, in the test of headline.yaml. `eraft reproduce E31` finds the highest load that each
# one passes with, starting from its rate here; `eraft sweep other-designs` runs just these rates. docs/results/reproduction.md has the results.
name: other-designs
duration: 155s
warmup: 35s
sites: [us-east-1, us-west-2, eu-central-1]
instance_types:
  - name: small
    preset: m5.large
    cpu_per_operation: 100us
    on_demand: {us-east-1: 0.096, us-west-2: 0.096, eu-central-1: 0.115}
    spot: {us-east-1: 0.03118, us-west-2: 0.03642, eu-central-1: 0.04043}
  - name: large                # eight times the speed and the price, and the NIC of m5.4xlarge
    preset: m5.large
    cpu_per_operation: 12500ns
    cpu_per_kib: 125ns
    egress: 5Gbps
    memory: 64GiB
    on_demand: {us-east-1: 0.768, us-west-2: 0.768, eu-central-1: 0.92}
    spot: {us-east-1: 0.24944, us-west-2: 0.29136, eu-central-1: 0.32344}
resources: small
resolution: 20ms
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, max_inflight: 1024}
spot: {start_up: 0s, boot: 5s, notice: none, revocation: {model: exponential, mean: 10min}}
costs: {billing: prorated}
clients: {read_from: nearest, deadline: 2s, sessions: 4194304, queue_limit: 4194304}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
workload:
  - {mix: {read: 999, update: 1}, rate: 3/s, value: 1KiB, keys: {distribution: uniform, count: 65536}}
  - {from: 30s, rate: 1000/s}
faults: [{at: 35s, crash: leader, restart_after: 2s}]
sweep:
  design:
    large/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, secretaries: {us-west-2: 1}, observers: {us-east-1: 72, us-west-2: 72, eu-central-1: 72}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[1].rate": 1250000/s
    large/geo-raft, larger machines:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: large, observers: {us-east-1: 9, us-west-2: 9, eu-central-1: 9}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[1].rate": 1250000/s
    large/spot learners:
      group.leader: us-east-1
      group.learners: {us-east-1: 72, us-west-2: 72, eu-central-1: 72}
      group.learner_market: spot
      group.relay.followers: true
      policy: {name: static, epoch: 5s}
      clients.read_from: followers
      "workload[1].rate": 634000/s
    large/spot learners, larger machines:
      resources: large
      group.overrides: [{nodes: [us-east-1.0, us-east-1.1, us-west-2.0, us-west-2.1, eu-central-1.0], instance: small}]
      group.leader: us-east-1
      group.learners: {us-east-1: 9, us-west-2: 9, eu-central-1: 9}
      group.learner_market: spot
      group.relay.followers: true
      policy: {name: static, epoch: 5s}
      clients.read_from: followers
      "workload[1].rate": 714000/s
    large/multi-raft:
      system: multi-raft
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      "workload[1].rate": 321000/s
    large/multi-raft, larger machines:
      system: multi-raft
      resources: large
      group.count: 18
      policy.groups: 18
      group.machines: {us-east-1: 6, us-west-2: 6, eu-central-1: 6}
      "workload[1].rate": 1080000/s
    large/multi-raft on spot:
      system: multi-raft
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      group.count: 6
      group.market: spot
      spot.on_revocation: stop
      "workload[1].rate": 261000/s
    large/multi-raft on spot, larger machines:
      system: multi-raft
      resources: large
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      group.count: 4
      group.market: spot
      spot.on_revocation: stop
      "workload[1].rate": 758000/s
    large, no writes/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, observers: {us-east-1: 108, us-west-2: 108, eu-central-1: 108}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[0].mix": {read: 1}
      "workload[1].rate": 2130000/s
    large, no writes/geo-raft, larger machines:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: large, observers: {us-east-1: 14, us-west-2: 14, eu-central-1: 14}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[0].mix": {read: 1}
      "workload[1].rate": 2010000/s
    large, no writes/multi-raft:
      system: multi-raft
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 321000/s
    large, no writes/multi-raft, larger machines:
      system: multi-raft
      resources: large
      group.count: 6
      group.machines: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 351000/s
    small/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 3}}
      policy: {name: static, epoch: 5s}
      "workload[1].rate": 61400/s
    small/multi-raft:
      system: multi-raft
      group.count: 9
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      "workload[1].rate": 82500/s
    small, no writes/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 3}}
      policy: {name: static, epoch: 5s}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 67100/s
    small, no writes/multi-raft:
      system: multi-raft
      group.count: 9
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 82500/s
  seed: 1..5
