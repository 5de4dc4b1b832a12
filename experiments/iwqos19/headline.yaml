# E30 and E27, the verdict on cost and goodput: `eraft reproduce --headline`. docs/results/paper-claims.md has the results.
#
# Every design faces one test. Its leader crashes under load, and its spot instances are revoked without notice. It passes if, over
# five seeds together, 95 % of each site's reads and of its writes are within the SLO. Designs are then compared by the operations
# within the SLO that they serve for a dollar. They must use the machines of instance_types, and their voters must survive the loss
# of any one region. Each region must also have the replicas for its own reads, which eraft does not check.
#
# A design is named FLEET/SYSTEM, or FLEET/SYSTEM, DETAILS. Add your own: of those that pass, the verdict takes each system's best.
# Each rate is the highest that its design passes with, to 3 %. E31.yaml has that search, and designs that did worse.
# A small Multi-Raft also competes in the large fleet, which can be several copies of it.
# All these designs have one voter per region, short timeouts and leases.
name: headline
duration: 155s
start: cold
warmup: 35s                    # the test is the two minutes from the crash on
sites: [us-east-1, us-west-2, eu-central-1]
instance_types:                # m5.large's prices in the catalog; the paper's have spot at a tenth of on demand
  - name: small
    preset: m5.large
    cpu_per_operation: 100us   # BW-Raft's Raft peaks at 10,000 reads/s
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
  seed: 1..5
