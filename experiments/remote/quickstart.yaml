# Three voters on two machines over ssh, with a light load and a leader crash.
# `scripts/remote-demo` creates the machines as network namespaces, each with its own sshd. To use your own machines,
# put their ssh addresses in `hosts`, or pass `--hosts FILE`.
name: remote-quickstart
world: remote
duration: 20s
warmup: 3s
sites: [us-east-1, us-west-2]

hosts:
  - {address: eraft-1, site: us-east-1}
  - {address: eraft-2, site: us-west-2}

group:
  voters: {us-east-1: 2, us-west-2: 1}

workload:
  - {mix: ycsb-a, rate: 100/s, keys: {count: 500}, value: 128B}

faults:
  - {at: 8s, crash: leader, restart_after: 3s}
