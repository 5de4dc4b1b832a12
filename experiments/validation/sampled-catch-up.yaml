# Sampled against full runs in which new observers fetch a long log through a busy NIC: the state is 32 MB, the log since a
# snapshot up to 320 MB, and one node serves about 2,800 reads/s. docs/results/model.md has the results.
name: sampled-catch-up
duration: 20min
start: cold
warmup: 1min
system: geo-raft
sites: [us-east-1]
group: {voters: {us-east-1: 3}}
workload:
  - mix: ycsb-b
    value: 32KiB
    keys: {count: 1000}
    trace: [[0s, 1000/s], [4min, 2000/s], [8min, 3900/s], [12min, 1000/s], [16min, 3000/s]]
slo: {read: 100ms, write: 100ms}
policy: {name: target-tracking, epoch: 15s}
resolution: none
record: {latency: none, history: false, windows: 10s}
sweep:
  policy.name: [target-tracking, reactive, predictive]
  sampling: [none, auto]
  seed: [1, 2, 3]
