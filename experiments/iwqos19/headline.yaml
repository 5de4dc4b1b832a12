# E30 and E27, the verdict on cost and goodput: `eraft reproduce --headline`. docs/results/paper-claims.md has the results.
#
# Every design faces one test. Its leader crashes under load, and its spot instances are revoked without notice. It passes if, over
# five seeds together, 95 % of each site's reads and of its writes are within the SLO. Designs are then compared by the operations
# within the SLO that they serve for a dollar.
#
# A design is named FLEET/SYSTEM, or FLEET/SYSTEM, DETAILS. Add your own: of those that pass, the verdict takes each system's best.
# Each rate is the highest that its design passes with, to 3 %. other-designs.yaml has that search, and the designs that did worse.
name: headline
duration: 155s
warmup: 35s                    # the test is the two minutes from the crash on
sites: [us-east-1, us-west-2, eu-central-1]
instance_types:                # m5.large's prices in the catalog; the paper's have spot at a tenth of on demand
  - name: small
    preset: m5.large
    cpu_per_operation: 100us   # BW-Raft's Raft peaks at 10,000 reads/s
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
# Revocations are far more frequent than in any market, so that such a short run has some.
spot: {start_up: 0s, boot: 5s, notice: none, revocation: {model: exponential, mean: 10min}}
costs: {billing: prorated}
# With fewer sessions, the clients would shed the crash's backlog, and a design would seem to recover sooner.
clients: {read_from: nearest, deadline: 2s, sessions: 4194304, queue_limit: 4194304}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
workload:                      # the fleet fetches the state before the load starts
  - {mix: {read: 999, update: 1}, rate: 3/s, value: 1KiB, keys: {distribution: uniform, count: 65536}}
  - {from: 30s, rate: 1000/s}
faults: [{at: 35s, crash: leader, restart_after: 2s}]
sweep:
  design:
    large/geo-raft, larger machines:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: large, observers: {us-east-1: 9, us-west-2: 9, eu-central-1: 9}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[1].rate": 1250000/s
    large/multi-raft:
      system: multi-raft
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      "workload[1].rate": 321000/s
    large/multi-raft on spot:
      system: multi-raft
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      group.count: 6
      group.market: spot
      spot.on_revocation: stop
      "workload[1].rate": 261000/s
    large, no writes/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, observers: {us-east-1: 108, us-west-2: 108, eu-central-1: 108}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[0].mix": {read: 1}
      "workload[1].rate": 2130000/s
    large, no writes/multi-raft:
      system: multi-raft
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 321000/s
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
