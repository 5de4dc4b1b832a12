# Every key that a member's file could have.
cluster: 00112233445566778899aabbccddeeff
node: 2
role: voter
sites: [us-east-1, eu-west-1]
site: eu-west-1
listen: 10.0.0.2:7102
clients: 10.0.0.2:6379
status: 127.0.0.1:9102
data: node-2
unsynced: kept
store: memory
life: 7
nodes:
  - {node: 1, role: voter, site: us-east-1, address: 10.0.0.1:7101, clients: 10.0.0.1:6379}
  - {node: 2, role: voter, site: eu-west-1, address: 10.0.0.2:7102}
  - {node: 3, role: learner, site: eu-west-1, address: 10.0.0.3:7102}
  - {node: 8, role: secretary, site: us-east-1, address: 10.0.0.8:7108}
  - {node: 9, role: observer, site: us-east-1, address: example.org:7109}
writes: redirect
feed: nearest
follower_reads: false
tls: {certificate: node-2.pem, key: node-2.key, authority: authority.pem}
isolated: false
interruption: {metadata: "http://127.0.0.1:8080", interval: 5s}
links: {matrix: aws-2020-06, jitter: {model: gamma, shape: 2, scale: 100us}}
group:
  heartbeat: 50ms
  election_timeout: [500ms, 1s]
  pre_vote: true
  check_quorum: true
  max_inflight: 128
  max_batch: 512
  max_batch_bytes: 512KiB
  max_uncommitted: 32MiB
  read_confirmation: {lease: 1000ppm}
  read_batch: 0ms
  snapshot_every: 500
  keep_entries: 100
  snapshot_chunk: 64KiB
  promotion_lag: 100
  leader_home_after: never
  bounded_age: 2s
  relay: {reach: group, timeout: 200ms, acknowledgements: carried}
