# The latency cost of write batching within one site: the rate rises every 2 s; watch p50_ms and p99_ms in latency_windows.csv.
# Compare with --set group.write_batch=0s.
name: steady-writes
duration: 12s
warmup: 4s
sites: [us-east-1]
links: {matrix: {us-east-1: {us-east-1: 400us}}}
group: {voters: {us-east-1: 3}, write_batch: 2ms, thrift: 10ms}
resources: ideal
workload:
  - {mix: {update: 1}, rate: 200/s, arrival: poisson, keys: {distribution: uniform, count: 1000}, value: 128B}
  - {from: 4s, rate: 13000/s}
  - {from: 6s, rate: 20000/s}
  - {from: 8s, rate: 30000/s}
  - {from: 10s, rate: 50000/s}
record: {history: false, latency: none, windows: 2s}
