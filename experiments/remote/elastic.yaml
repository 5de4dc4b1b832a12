# Five voters, two secretaries and three observers on nine machines over ssh, with a crash, a partition and a
# revocation. `scripts/remote-demo experiments/remote/elastic.yaml` creates the machines as network namespaces.
name: remote-elastic
world: remote
duration: 60s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1]
system: geo-raft

hosts:
  - {address: east-1, site: us-east-1}
  - {address: east-2, site: us-east-1, roles: [observer]}
  - {address: west-1, site: us-west-2, roles: [voter, clients]}
  - {address: west-2, site: us-west-2, roles: [voter]}
  - {address: west-3, site: us-west-2, roles: [secretary, observer]}
  - {address: central-1, site: eu-central-1, roles: [voter, clients]}
  - {address: central-2, site: eu-central-1, roles: [voter]}
  - {address: central-3, site: eu-central-1, roles: [secretary]}
  - {address: central-4, site: eu-central-1, roles: [observer]}

group:
  voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}
fleet:
  secretaries: {us-west-2: 1, eu-central-1: 1}
  observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
costs: none
resources: measured

workload:
  - {mix: ycsb-a, rate: 120/s, keys: {distribution: zipfian, count: 500}, value: 128B}

faults:
  - {at: 15s, crash: leader, restart_after: 5s}
  - {at: 30s, partition: [[us-east-1], [us-west-2, eu-central-1]], for: 5s}
  - {at: 45s, revoke: secretary, notice: 2s}
