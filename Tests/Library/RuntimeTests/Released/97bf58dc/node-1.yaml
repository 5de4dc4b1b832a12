cluster: 9ff15838586c2358880539be0eb46e6f
node: 1
role: voter
sites: [us-east-1]
site: us-east-1
listen: "127.0.0.1:21010"
clients: "127.0.0.1:21011"
status: "127.0.0.1:21012"
data: data-1
unsynced: kept
disk_reserve: 128MiB
store: memory
life: clock
nodes:
  - {node: 1, role: voter, site: us-east-1, address: "127.0.0.1:21010", clients: "127.0.0.1:21011"}
  - {node: 2, role: voter, site: us-east-1, address: "127.0.0.1:21020", clients: "127.0.0.1:21021"}
  - {node: 3, role: voter, site: us-east-1, address: "127.0.0.1:21030", clients: "127.0.0.1:21031", witness: true}
commit_quorum: 3
writes: forward
feed: nearest
follower_reads: true
group:
  heartbeat: 100ms
  election_timeout: [700ms, 1400ms]
  pre_vote: true
  check_quorum: true
  max_inflight: 256
  max_inflight_bytes: 16MiB
  max_batch: 1024
  max_batch_bytes: 1MiB
  max_uncommitted: 64MiB
  max_queueing: 1s
  read_confirmation: round
  read_batch: 50us
  read_index_interval: 5ms
  write_batch: 2ms
  thrift: 10ms
  busy_poll: 500us
  snapshot_every: 100000
  keep_entries: 5000
  max_retained: 256MiB
  snapshot_chunk: 256KiB
  max_transfers: 2
  promotion_lag: 1024
  bounded_age: 1s
  relay: {reach: site, timeout: 300ms, acknowledgements: direct}
tls: none
isolated: false
links: none
interruption: none
