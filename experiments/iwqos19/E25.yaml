# E25, the map. `eraft reproduce` searches each family's cheapest design for every cell; `eraft sweep` runs only these voters.
# The cells `leases-*` have clients in two more regions, and every family may use leases there. Their write SLO is 1 s: with a
# lease in Tokyo, its writes take two round trips of 150 ms, and a third when TCP's window has shrunk. The reference set-up is in
# docs/results/reproduction.md.
name: E25
start: cold
sites: [us-east-1, us-west-2, eu-central-1]
links: {matrix: aws-2020-06, jitter: {model: lognormal, median: 1ms, sigma: 0.5}}
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
resources: t3.micro
spot: {price: {model: constant, usd_per_hour: 0.00104}}
costs: {transfer: true}
clients: {deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
workload:
  - {mix: ycsb-b, rate: 500/s, value: 8KiB, keys: {distribution: uniform, count: 1000}}
sweep:
  cell:
    writes-5-128B: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 128B}
    writes-5-1KiB: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 1KiB}
    writes-5-8KiB: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 8KiB}
    writes-5-32KiB: {"workload[0].mix": {read: 95, update: 5}, "workload[0].value": 32KiB}
    writes-20-128B: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 128B}
    writes-20-1KiB: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 1KiB}
    writes-20-8KiB: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 8KiB}
    writes-20-32KiB: {"workload[0].mix": {read: 80, update: 20}, "workload[0].value": 32KiB}
    writes-50-128B: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 128B}
    writes-50-1KiB: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 1KiB}
    writes-50-8KiB: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 8KiB}
    writes-50-32KiB: {"workload[0].mix": {read: 50, update: 50}, "workload[0].value": 32KiB}
    replicas-1-3Mbps: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, links.bandwidth: 3Mbps}
    replicas-1-10Mbps: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, links.bandwidth: 10Mbps}
    replicas-1-100Mbps: {group.voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, links.bandwidth: 100Mbps}
    replicas-3-3Mbps: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}, links.bandwidth: 3Mbps}
    replicas-3-10Mbps: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}, links.bandwidth: 10Mbps}
    replicas-3-100Mbps: {group.voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 3}, links.bandwidth: 100Mbps}
    replicas-5-3Mbps: {group.voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, links.bandwidth: 3Mbps}
    replicas-5-10Mbps: {group.voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, links.bandwidth: 10Mbps}
    replicas-5-100Mbps: {group.voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, links.bandwidth: 100Mbps}
    leases-1-10ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 10ms, write: 1s}, "workload[0].mix": {read: 99, update: 1}}
    leases-1-100ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 100ms, write: 1s}, "workload[0].mix": {read: 99, update: 1}}
    leases-1-200ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 200ms, write: 1s}, "workload[0].mix": {read: 99, update: 1}}
    leases-5-10ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 10ms, write: 1s}, "workload[0].mix": {read: 95, update: 5}}
    leases-5-100ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 100ms, write: 1s}, "workload[0].mix": {read: 95, update: 5}}
    leases-5-200ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 200ms, write: 1s}, "workload[0].mix": {read: 95, update: 5}}
    leases-20-10ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 10ms, write: 1s}, "workload[0].mix": {read: 80, update: 20}}
    leases-20-100ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 100ms, write: 1s}, "workload[0].mix": {read: 80, update: 20}}
    leases-20-200ms: {sites: [us-east-1, us-west-2, eu-central-1, eu-west-1, ap-northeast-1], slo: {read: 200ms, write: 1s}, "workload[0].mix": {read: 80, update: 20}}
