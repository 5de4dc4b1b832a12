# Goodput at 70 to 300 % of capacity, from 10 s after an event, with the default overload control. Each design has the limit at which
# it carries about 500 operations/s. To see the collapse without overload control, add
# `--set group.max_queueing=none --set clients.max_queueing=none`.
name: overload
duration: 32s
warmup: 20s                  # every event is over at 10 s
sites: [us-east-1, us-west-2, eu-central-1]
group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
costs: none
workload:
  - {mix: ycsb-a, rate: 350/s, value: 4KiB, keys: {count: 300, distribution: uniform}}
  - {from: 7s}
  - {from: 10s, rate: 350/s}
slo: {read: 1s, write: 1s}
record: {history: false, latency: none}
sweep:
  design:
    Raft CPU: {resources.cpu_per_operation: 1850us, group.leader: us-east-1}
    Raft NIC: {resources.egress: 43Mbps, group.leader: us-east-1}
    Raft link: {links.bandwidth: 21Mbps, group.leader: us-east-1}
    Raft disk: {resources.disk_throughput: 8.4Mbps, group.leader: us-east-1}
    Multi-Raft CPU: {resources.cpu_per_operation: 2750us, system: multi-raft, group.count: 3, group.machines: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}}
    Multi-Raft NIC: {resources.egress: 17Mbps, system: multi-raft, group.count: 3, group.machines: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}}
    Multi-Raft link: {links.bandwidth: 9Mbps, system: multi-raft, group.count: 3, group.machines: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}}
    Multi-Raft disk: {resources.disk_throughput: 8.4Mbps, system: multi-raft, group.count: 3, group.machines: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}}
    geo-raft CPU:
      {resources.cpu_per_operation: 2900us, system: geo-raft, group.leader: us-east-1,
       fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}, observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}}
    geo-raft NIC:
      {resources.egress: 27Mbps, system: geo-raft, group.leader: us-east-1,
       fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}, observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}}
    geo-raft link:
      {links.bandwidth: 9.6Mbps, system: geo-raft, group.leader: us-east-1,
       fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}, observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}}
    geo-raft disk:
      {resources.disk_throughput: 8.4Mbps, system: geo-raft, group.leader: us-east-1,
       fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}, observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}}
  event:
    none: {}
    crash: {faults: [{at: 8s, crash: leader, restart_after: 2s}]}
    transfer: {faults: [{at: 1s, transfer: us-west-2.0}, {at: 10s, transfer: us-east-1.0}]}
    burst: {"workload[1].rate": 2500/s}
  load:
    350/s: {}
    475/s: {"workload[0].rate": 475/s, "workload[2].rate": 475/s}
    600/s: {"workload[0].rate": 600/s, "workload[2].rate": 600/s}
    1500/s: {"workload[0].rate": 1500/s, "workload[2].rate": 1500/s}
  seed: 1..5
