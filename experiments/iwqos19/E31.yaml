# E31: the designs that were searched for the verdict, in the test of headline.yaml. `eraft reproduce E31` finds the highest load that each
# one passes with, starting from its rate here; `eraft sweep E31` runs just these rates. docs/results/paper-claims.md has the results.
# The designs named `tuned`, `tiny voters`, `read leases` or `short queues` have one voter per region, short timeouts and leases.
# Those named `batched` confirm reads less often.
name: E31
duration: 155s
start: cold
warmup: 35s
sites: [us-east-1, us-west-2, eu-central-1]
instance_types:
  - name: small
    preset: m5.large
    cpu_per_operation: 100us
    on_demand: {us-east-1: 0.096, us-west-2: 0.096, eu-central-1: 0.115}
    spot: {us-east-1: 0.03118, us-west-2: 0.03642, eu-central-1: 0.04043}
  - name: large                # eight times the price and the speed of an operation, and the NIC of m5.4xlarge
    preset: m5.large
    cpu_per_operation: 12500ns
    cpu_per_kib: 125ns
    egress: 5Gbps
    memory: 64GiB
    on_demand: {us-east-1: 0.768, us-west-2: 0.768, eu-central-1: 0.92}
    spot: {us-east-1: 0.24944, us-west-2: 0.29136, eu-central-1: 0.32344}
  - name: double
    preset: m5.large
    cpu_per_operation: 50us
    cpu_per_kib: 500ns
    egress: 1250Mbps
    memory: 16GiB
    on_demand: {us-east-1: 0.192, us-west-2: 0.192, eu-central-1: 0.23}
    spot: {us-east-1: 0.06236, us-west-2: 0.07284, eu-central-1: 0.08086}
  - name: quad
    preset: m5.large
    cpu_per_operation: 25us
    cpu_per_kib: 250ns
    egress: 2500Mbps
    memory: 32GiB
    on_demand: {us-east-1: 0.384, us-west-2: 0.384, eu-central-1: 0.46}
    spot: {us-east-1: 0.12472, us-west-2: 0.14568, eu-central-1: 0.16172}
  - name: tiny                 # a sixteenth of the price, the CPU, the NIC and the memory: about a t3.nano
    preset: m5.large
    cpu_per_turn: 1696us
    cpu_per_message: 5us
    cpu_per_kib: 16us
    cpu_per_operation: 1600us
    egress: 47Mbps
    memory: 512MiB
    on_demand: {us-east-1: 0.006, us-west-2: 0.006, eu-central-1: 0.0071875}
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
      "workload[1].rate": 1290000/s
    large/geo-raft, larger machines:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: large, observers: {us-east-1: 9, us-west-2: 9, eu-central-1: 9}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[1].rate": 1250000/s
    large/geo-raft, tuned:
      system: geo-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 150ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: quad, observers: {us-east-1: 16, us-west-2: 16, eu-central-1: 16}}
      clients.read_from: leader
      group.read_confirmation: {lease: 500ppm}
      "workload[1].rate": 1500000/s
    large/spot learners, double:
      resources: double
      group.leader: us-east-1
      policy: {name: static, epoch: 5s}
      group.learners: {us-east-1: 36, us-west-2: 36, eu-central-1: 36}
      group.learner_market: spot
      group.relay.followers: true
      group.read_index_interval: 20ms
      clients.read_from: followers
      "workload[1].rate": 1410000/s
    large/spot learners, tuned:
      resources: double
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 150ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      group.learners: {us-east-1: 36, us-west-2: 36, eu-central-1: 36}
      group.learner_market: spot
      group.relay.followers: true
      group.read_confirmation: {lease: 500ppm}
      clients.read_from: followers
      "workload[1].rate": 1450000/s
    large/multi-raft, larger machines:
      system: multi-raft
      resources: large
      group.count: 18
      policy.groups: 18
      group.machines: {us-east-1: 6, us-west-2: 6, eu-central-1: 6}
      "workload[1].rate": 1080000/s
    large/multi-raft, batched:
      system: multi-raft
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      group.read_index_interval: 40ms
      group.read_batch: 20ms
      group.relay.followers: true
      "workload[1].rate": 321000/s
    large/multi-raft on spot, larger machines:
      system: multi-raft
      resources: large
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      group.count: 4
      group.market: spot
      spot.on_revocation: stop
      "workload[1].rate": 989000/s
    large/multi-raft on spot, batched:
      system: multi-raft
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      group.count: 6
      group.market: spot
      spot.on_revocation: stop
      group.read_index_interval: 40ms
      group.read_batch: 20ms
      group.relay.followers: true
      "workload[1].rate": 269000/s
    large, no writes/geo-raft, larger machines:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: large, observers: {us-east-1: 14, us-west-2: 14, eu-central-1: 14}}
      policy: {name: static, epoch: 5s}
      clients.read_from: leader
      "workload[0].mix": {read: 1}
      "workload[1].rate": 2010000/s
    large, no writes/geo-raft, tuned:
      system: geo-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: large, observers: {us-east-1: 20, us-west-2: 20, eu-central-1: 20}}
      group.read_leases: {drift: 500ppm}
      clients.read_from: leader
      "workload[0].mix": {read: 1}
      "workload[1].rate": 3970000/s
    large, no writes/multi-raft, larger machines:
      system: multi-raft
      resources: large
      group.count: 6
      group.machines: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 351000/s
    large, no writes/multi-raft, batched:
      system: multi-raft
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      group.read_index_interval: 40ms
      group.read_batch: 20ms
      group.relay.followers: true
      "workload[0].mix": {read: 1}
      "workload[1].rate": 321000/s
    small/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 3}}
      policy: {name: static, epoch: 5s}
      "workload[1].rate": 73300/s
    small/geo-raft, tuned:
      system: geo-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: small, observers: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}}
      group.read_confirmation: {lease: 500ppm}
      "workload[1].rate": 73300/s
    small/geo-raft, tiny voters:
      system: geo-raft
      resources: tiny
      duration: 185s           # the same test, 30 s later: the voters' NICs need that long to give the fleet its state
      warmup: 65s
      "workload[1].from": 60s
      "faults[0].at": 65s
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 1s]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 20ms
      clients.max_queueing: 25ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: small, observers: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}}
      clients.read_from: leader
      group.read_confirmation: {lease: 500ppm}
      "workload[1].rate": 92900/s
    small/geo-raft, tiny voters and shorter queues:
      system: geo-raft
      resources: tiny
      duration: 185s           # the same test, 30 s later: the voters' NICs need that long to give the fleet its state
      warmup: 65s
      "workload[1].from": 60s
      "faults[0].at": 65s
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 1s]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 20ms
      clients.max_queueing: 10ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: small, observers: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}}
      clients.read_from: leader
      group.read_confirmation: {lease: 500ppm}
      "workload[1].rate": 85000/s
    small/geo-raft, tiny voters and a preferred leader:
      system: geo-raft
      resources: tiny
      duration: 185s           # the same test, 30 s later: the voters' NICs need that long to give the fleet its state
      warmup: 65s
      "workload[1].from": 60s
      "faults[0].at": 65s
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 150ms
      group.overrides: [{nodes: us-east-1, priority: 2}]
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: small, observers: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}}
      clients.read_from: leader
      group.read_confirmation: {lease: 500ppm}
      "workload[1].rate": 69100/s
    small/spot learners, tuned:
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      group.learners: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}
      group.learner_market: spot
      group.relay.followers: true
      group.read_confirmation: {lease: 500ppm}
      clients.read_from: followers
      "workload[1].rate": 105000/s
    small/multi-raft:
      system: multi-raft
      group.count: 9
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      "workload[1].rate": 82500/s
    small/multi-raft, tuned:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.count: 3
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      group.read_confirmation: {lease: 500ppm}
      group.read_index_interval: 40ms
      group.read_batch: 20ms
      "workload[1].rate": 80100/s
    small/multi-raft, read leases:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 150ms
      group.count: 3
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      group.read_leases: {drift: 500ppm}
      "workload[1].rate": 87600/s
    small/multi-raft, short queues:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 20ms
      clients.max_queueing: 10ms
      group.count: 3
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      group.read_leases: {drift: 500ppm}
      "workload[1].rate": 87600/s
    small/multi-raft on spot, batched:
      system: multi-raft
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      group.count: 2
      group.market: spot
      spot.on_revocation: stop
      group.read_index_interval: 40ms
      group.read_batch: 20ms
      group.relay.followers: true
      "workload[1].rate": 67100/s
    small/multi-raft on spot, read leases:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 150ms
      group.count: 3
      group.market: spot
      spot.on_revocation: stop
      group.read_leases: {drift: 500ppm}
      "workload[1].rate": 82500/s
    small/multi-raft on spot, short queues:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 20ms
      clients.max_queueing: 10ms
      group.count: 3
      group.market: spot
      spot.on_revocation: stop
      group.read_leases: {drift: 500ppm}
      "workload[1].rate": 87600/s
    small, no writes/geo-raft:
      system: geo-raft
      group.leader: us-east-1
      fleet: {instance: small, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 3}}
      policy: {name: static, epoch: 5s}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 75500/s
    small, no writes/geo-raft, tuned:
      system: geo-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: small, observers: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}}
      group.read_leases: {drift: 500ppm}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 75500/s
    small, no writes/geo-raft, tiny voters:
      system: geo-raft
      resources: tiny
      duration: 185s           # the same test, 30 s later: the voters' NICs need that long to give the fleet its state
      warmup: 65s
      "workload[1].from": 60s
      "faults[0].at": 65s
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 150ms
      clients.max_queueing: 10ms
      group.leader: us-east-1
      policy: {name: static, epoch: 1s}
      fleet: {instance: small, observers: {us-east-1: 4, us-west-2: 4, eu-central-1: 4}}
      clients.read_from: leader
      group.read_leases: {drift: 500ppm}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 108000/s
    small, no writes/multi-raft:
      system: multi-raft
      group.count: 9
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 82500/s
    small, no writes/multi-raft, tuned:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.count: 3
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      group.read_leases: {drift: 500ppm}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 87600/s
    small, no writes/multi-raft, short queues:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.max_queueing: 20ms
      clients.max_queueing: 10ms
      group.count: 3
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      group.read_leases: {drift: 500ppm}
      "workload[0].mix": {read: 1}
      "workload[1].rate": 87600/s
    small, no writes/multi-raft, batched:
      system: multi-raft
      group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      group.election_timeout: [500ms, 800ms]
      group.heartbeat: 50ms
      group.relay.timeout: 190ms
      clients.max_backoff: 50ms
      group.count: 3
      group.machines: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}
      group.read_confirmation: {lease: 500ppm}
      group.read_index_interval: 40ms
      group.read_batch: 20ms
      "workload[0].mix": {read: 1}
      "workload[1].rate": 80100/s
  seed: 1..5
