# How write latency depends on the time for which a draw of the jitter holds, which is an assumption.
# See docs/results/model.md#jitter.
name: jitter-hold
duration: 10min
start: cold
sites: [us-east-1, us-west-2, eu-central-1]
group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
workload: [{sites: [us-east-1], mix: write-only, rate: 20/s}]
record: {history: false, latency: none}
sweep:
  workload[0].rate: [20/s, 2000/s]
  links.jitter_hold: [0s, 1ms, 10ms, 100ms, auto, 1s]
