# etcd 3.4 with its default settings in three regions. `make etcd` runs the real one on the same links, and sets the workloads,
# the bandwidth, the crashes and the measured fsync time. No value comes from a measurement of etcd.
name: etcd
start: cold
sites: [us-east-1, us-west-2, eu-central-1]
links:
  congestion: reno                  # every kernel allows it in a network namespace
  matrix:                           # aws-2020-06, rounded
    us-east-1: {us-east-1: 0.3ms, us-west-2: 72.5ms, eu-central-1: 85.6ms}
    us-west-2: {us-west-2: 0.3ms, eu-central-1: 157.5ms}
    eu-central-1: {eu-central-1: 0.1ms}
group:
  voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
  leader: us-east-1
  heartbeat: 100ms                  # --heartbeat-interval
  election_timeout: [1s, 2s]        # --election-timeout, randomised up to twice that
  pre_vote: false                   # --pre-vote
  snapshot_every: 100000            # --snapshot-count
  check_quorum: true                # this and the next two are constants in etcdserver/raft.go
  max_inflight: 512
  max_batch_bytes: 1MiB
  max_queueing: none                # etcd has no admission control by delay
clients: {timeout: 5s, max_queueing: none}
resources: {preset: ideal}          # no CPU costs: those of the other presets are eraft's
workload: [{mix: write-only, rate: 60/s}]
record: {history: false}
