# One saturated TCP connection with a round trip of 70 ms and loss on the data path, to compare with the formula of Mathis
# et al. Goodput in Mbit/s is `goodput_per_s` times 0.131, the size of a value in Mbit.
name: tcp-loss
duration: 610s
start: cold
warmup: 10s
sites: [near, far]
links:
  matrix: {near: {near: 0ms, far: 70ms}, far: {far: 0ms}}
  overrides: [{from: [near], to: [far], loss: 1%}]
group: {voters: {near: 1, far: 1}, leader: near}
resources: ideal
clients: {timeout: 10s}        # a retry would send a value twice
workload: [{sites: [near], mix: write-only, clients: 8, value: 16KiB, keys: {count: 20}}]
record: {latency: none, history: false}
sweep:
  "links.overrides[0].loss": [0.3%, 1%, 3%]
  links.congestion: [reno, cubic]
