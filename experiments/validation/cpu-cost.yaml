# A closed loop against three voters at one site, so that the leader's CPU is the bottleneck. Run by scripts/measurements/validate_cpu.py.
name: cpu-cost
duration: 12s
start: cold
warmup: 6s
sites: [here]
links: {matrix: {here: {here: 0ms}}}
group: {voters: {here: 3}}
resources: measured
workload: [{mix: write-only, clients: 16, value: 16B, keys: {count: 1000}}]
record: {latency: none, history: false}
