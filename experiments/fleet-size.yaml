# How reads and the leader's work grow with the fleet. Each observer is offered 850 reads/s, which nearly fills its NIC,
# while the write rate stays at 80/s. Then the leader crashes. `eraft sweep fleet-size` takes about 2 CPU minutes.
name: fleet-size
duration: 16s
start: cold
warmup: 8s
resolution: auto
system: geo-raft
sites: [us-east-1, us-west-2, eu-central-1]
group:
  voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}
  leader: us-east-1
resources: t3.micro
fleet: {instance: t3.micro, observers: {us-east-1: 4, us-west-2: 3, eu-central-1: 3}}
spot: {start_up: 0s}
workload:
  - {mix: write-only, rate: 80/s, value: 8KiB, keys: {distribution: uniform, count: 20}}
  - {from: 4s, mix: {read: 8420, update: 80}, rate: 8500/s}
faults: [{at: 11s, crash: leader}]
slo: {read: 1s, write: 1s}
record: {latency: none, history: false}
sweep:
  observers:
    "10":
      fleet.observers: {us-east-1: 4, us-west-2: 3, eu-central-1: 3}
      "workload[1].mix": {read: 8420, update: 80}
      "workload[1].rate": {us-east-1: 3400/s, us-west-2: 2550/s, eu-central-1: 2550/s}
    "30":
      fleet.observers: {us-east-1: 10, us-west-2: 10, eu-central-1: 10}
      "workload[1].mix": {read: 25420, update: 80}
      "workload[1].rate": {us-east-1: 8500/s, us-west-2: 8500/s, eu-central-1: 8500/s}
    "100":
      fleet.observers: {us-east-1: 34, us-west-2: 33, eu-central-1: 33}
      "workload[1].mix": {read: 84920, update: 80}
      "workload[1].rate": {us-east-1: 28900/s, us-west-2: 28050/s, eu-central-1: 28050/s}
    "300":
      fleet.observers: {us-east-1: 100, us-west-2: 100, eu-central-1: 100}
      "workload[1].mix": {read: 254920, update: 80}
      "workload[1].rate": {us-east-1: 85000/s, us-west-2: 85000/s, eu-central-1: 85000/s}
    "1000":
      fleet.observers: {us-east-1: 334, us-west-2: 333, eu-central-1: 333}
      "workload[1].mix": {read: 849920, update: 80}
      "workload[1].rate": {us-east-1: 283900/s, us-west-2: 283050/s, eu-central-1: 283050/s}
