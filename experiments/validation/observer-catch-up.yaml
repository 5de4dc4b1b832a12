# An observer starts at 5 s and fetches 10 MB of state over a round trip of 200 ms.
# Reno is the algorithm that an unmodified kernel allows in a network namespace. Run by scripts/measurements/validate_links.py.
name: observer-catch-up
duration: 15s
start: cold
system: geo-raft
sites: [near, far]
links: {matrix: {near: {near: 0.4ms, far: 200ms}, far: {far: 0.4ms}}, congestion: reno}
group: {voters: {near: 3}}
fleet: {market: on-demand, observers: {far: 1}}
spot: {start_up: 5s}
costs: none
resources: measured
workload:
  - {sites: [near], mix: write-only, rate: 10/s, value: 1KiB, keys: {count: 10000}}
record: {history: false, windows: 100ms}
