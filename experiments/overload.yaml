# Goodput against offered load, from below capacity to ten times it, with the leader's CPU, its NIC or its links as the bottleneck.
# `eraft sweep overload` makes the table. To see the collapse without overload control, add
# `--set group.max_queueing=none --set clients.max_queueing=none`.
name: overload
duration: 30s
start: cold
warmup: 15s                  # the steady state; the load steps up at 5 s
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06}
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
  leader: us-east-1
  read_batch: 10ms
spot: {start_up: 0s, boot: 0s}
costs: none
workload:
  - {mix: ycsb-a, rate: 30/s, value: 4KiB, keys: {count: 20}}
  - {from: 5s, rate: 250/s}
slo: {read: 1s, write: 1s}
record: {history: false, latency: none}
sweep:
  bottleneck:
    cpu: {resources: {cpu_per_message: 50us, cpu_per_operation: 1500us}}
    nic: {resources: {egress: 45Mbps}}
    link: {links.bandwidth: 20Mbps}
  helpers:
    none: {}
    fleet:
      system: geo-raft
      fleet:
        market: on-demand
        secretaries: {us-west-2: 1, eu-central-1: 1}
        observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  "workload[1].rate": [250/s, 500/s, 1250/s, 2500/s, 5000/s, 12500/s]
