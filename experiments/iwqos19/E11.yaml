# E11, goodput at equal cost. For every case and family, `eraft reproduce` searches the highest rate whose cheapest design is within
# the budget; `eraft sweep` runs only these voters. The reference set-up is in docs/results/reproduction.md.
name: E11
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
  case:                        # cases with high rates have no jitter, so that operations can be weighted
    reference: {}
    m5.large: {resources: m5.large, spot.price.usd_per_hour: 0.0096, links.jitter: none}
    value-1KiB: {"workload[0].value": 1KiB, links.jitter: none}
    value-32KiB: {"workload[0].value": 32KiB}
