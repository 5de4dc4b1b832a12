# E26 and E28, where the claims on cost and goodput can hold. For each service and share of writes, `eraft reproduce` measures the capacity of
# both systems at several sizes, without faults; `eraft sweep` runs only these voters. docs/results/reproduction.md has the rules.
name: E26
start: cold
sites: [us-east-1, us-west-2, eu-central-1]
instance_types: [{name: machine, preset: m5.large, on_demand: 0.096}]    # one price for all sites, as in the closed form
group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
resources: machine
spot: {price: {model: constant, usd_per_hour: 0.0096}}
costs: {transfer: true}
clients: {deadline: 2s}
slo: {read: 400ms, write: 400ms}
record: {latency: none, history: false}
workload:
  - {mix: ycsb-b, rate: 1000/s, value: 1KiB, keys: {distribution: uniform, count: 65536}}
sweep:
  service:
    CPU-bound: {"instance_types[0].cpu_per_operation": 100us}    # BW-Raft's Raft peaks at 10,000 reads/s
    NIC-bound: {"workload[0].value": 8KiB}
  writes:                      # in percent
    "0": {"workload[0].mix": {read: 1}}
    "0.1": {"workload[0].mix": {read: 999, update: 1}}
    "0.3": {"workload[0].mix": {read: 997, update: 3}}
    "1": {"workload[0].mix": {read: 99, update: 1}}
    "5": {"workload[0].mix": {read: 95, update: 5}}
    "50": {"workload[0].mix": {read: 50, update: 50}}
