# Deprecated: iwqos19/E31.yaml has the designs behind the verdict. Each design here was chosen to favour one system. Spot instances are
# revoked and the leader crashes under load, but the results are from 15 s later, so they leave out the crash's backlog.
name: other-designs
duration: 50s
start: cold
warmup: 47s
sites: [us-east-1, us-west-2, eu-central-1]
instance_types:
  - {name: machine, preset: m5.large, on_demand: 0.096, cpu_per_operation: 100us}
  - {name: eighth, preset: m5.large, on_demand: 0.012, cpu_per_operation: 800us}
resources: machine
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, max_inflight: 1024}
spot:
  price: {model: constant, usd_per_hour: 0.0096}
  start_up: 0s
  boot: 5s
  notice: none
  revocation: {model: exponential, mean: 10min}
costs: {transfer: true}
clients: {read_from: nearest, deadline: 2s, sessions: 1048576}    # enough for the whole backlog of the crash
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
workload:                      # the fleet fetches the state before the load starts
  - {mix: {read: 999, update: 1}, rate: 3/s, value: 1KiB, keys: {distribution: uniform, count: 65536}}
  - {from: 30s, rate: 158400/s}
faults: [{at: 32s, crash: leader, restart_after: 2s}]
sweep:
  design:
    small voters, geo-raft:
      system: geo-raft
      policy: {name: static, epoch: 5s}
      resources: eighth
      group.leader: us-east-1
      fleet: {instance: machine, observers: {us-east-1: 8, us-west-2: 8, eu-central-1: 8}}
      clients.read_from: leader
      resolution: 20ms
    small voters, multi-raft:
      system: multi-raft
      group.count: 21
      policy.groups: 21
      group.machines: {us-east-1: 7, us-west-2: 7, eu-central-1: 7}
    no writes, geo-raft:
      system: geo-raft
      policy: {name: static, epoch: 5s}
      resources: eighth
      group.leader: us-east-1
      fleet: {instance: machine, observers: {us-east-1: 19, us-west-2: 19, eu-central-1: 19}}
      clients.read_from: leader
      resolution: 20ms
      "workload[0].mix": {read: 1}
      "workload[1].rate": 437400/s
    no writes, multi-raft:     # a ninth of that load, at about the same cost
      system: multi-raft
      group.count: 6
      group.machines: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}
      resolution: 20ms
      "workload[0].mix": {read: 1}
      "workload[1].rate": 48600/s
    scans, geo-raft:
      system: geo-raft
      policy: {name: static, epoch: 5s}
      group.leader: us-east-1
      fleet: {instance: machine, observers: {us-east-1: 11, us-west-2: 11, eu-central-1: 11}}
      "workload[0].mix": {scan: 95, update: 5}
      "workload[1].rate": 4500/s
    leases, geo-raft:
      system: geo-raft
      policy: {name: static, epoch: 5s}
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
      group.leader: us-east-1
      group.read_confirmation: {lease: 200ppm}
      fleet: {instance: machine, secretaries: {us-west-2: 1}, observers: {us-east-1: 65, us-west-2: 65, eu-central-1: 65}}
      clients.read_from: leader
      resolution: 20ms
      "workload[1].rate": 1267200/s
    leases, multi-raft:        # one of four deployments, each with a quarter of the load
      system: multi-raft
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
      group.count: 36
      policy.groups: 36
      group.machines: {us-east-1: 12, us-west-2: 12, eu-central-1: 12}
      group.read_confirmation: {lease: 200ppm}
      group.max_queueing: 200ms
      resolution: 20ms
      "workload[1].rate": 316800/s
    one busy site, geo-raft:   # the machines, the final load and the SLO of E29
      system: geo-raft
      policy: {name: static, epoch: 5s}
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
      group.leader: us-east-1
      fleet: {instance: machine, observers: {eu-central-1: 17}}
      "instance_types[0].cpu_per_operation": 4ms
      "workload[0].mix": ycsb-b
      "workload[1].rate": {us-east-1: 50/s, us-west-2: 50/s, eu-central-1: 2000/s}
      slo: {read: 1s, write: 1s}
    one busy site, multi-raft:
      system: multi-raft
      group.voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
      group.count: 10
      group.machines: {us-east-1: 2, us-west-2: 2, eu-central-1: 10}
      "instance_types[0].cpu_per_operation": 4ms
      "workload[0].mix": ycsb-b
      "workload[1].rate": {us-east-1: 50/s, us-west-2: 50/s, eu-central-1: 2000/s}
      slo: {read: 1s, write: 1s}
  seed: 1..5
