cluster: 9171d11117714f2f9995d8f16f73810c
node: 1
role: voter
sites: [local]
site: local
listen: "127.0.0.1:21010"
clients: "127.0.0.1:21011"
status: "127.0.0.1:21012"
data: data-1
unsynced: kept
store: memory
life: clock
nodes:
  - {node: 1, role: voter, site: local, address: "127.0.0.1:21010", clients: "127.0.0.1:21011"}
writes: forward
feed: nearest
follower_reads: true
group:
  heartbeat: 50ms
  election_timeout: [350ms, 700ms]
  pre_vote: true
  check_quorum: true
  max_inflight: 256
  max_batch: 1024
  max_batch_bytes: 1MiB
  max_uncommitted: 64MiB
  read_confirmation: round
  read_batch: 50us
  snapshot_every: 40
  keep_entries: 5000
  snapshot_chunk: 256KiB
  promotion_lag: 1024
  leader_home_after: 5s
  bounded_age: 1s
  relay: {reach: site, timeout: 150ms, acknowledgements: direct}
tls: none
isolated: false
links: none
interruption: none
