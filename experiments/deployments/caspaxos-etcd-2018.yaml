# etcd 3.2.13 in three Azure regions.
# Rystsov, "CASPaxos: Replicated State Machines without logs", arXiv 1802.07000, which prints the values.
# One client at each member reads a key and then writes it, so the mean read and the mean write are added.
# Assumed: no CPU or disk time, and no delay within a site.
name: caspaxos-etcd-2018
duration: 65s
start: cold
warmup: 5s
sites: [southeastasia, westus2, westcentralus]
links:
  matrix:
    southeastasia: {southeastasia: 0ms}
    westus2: {southeastasia: 169ms, westus2: 0ms}
    westcentralus: {southeastasia: 189.2ms, westus2: 21.8ms, westcentralus: 0ms}
resources: {preset: ideal}
group:
  voters: {southeastasia: 1, westus2: 1, westcentralus: 1}
  leader: southeastasia
  heartbeat: 200ms
  election_timeout: [2s, 4s]
workload: [{mix: ycsb-a, clients: 1, value: 4B}]
