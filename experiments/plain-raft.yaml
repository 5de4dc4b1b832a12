# The fixed load of the simulator's benchmarks: a five-voter Raft group in three AWS regions, under a read-mostly load, with a leader crash and a partition.
# Every key is explained in the reference (docs/reference/spec.md).

name: plain-raft             # names the run directory: runs/plain-raft-simulated-1/
seed: 1                      # the same spec and seed give the same bytes; try --seed 2
world: simulated             # one process, virtual time: 60 s take a few seconds
duration: 60s                # how long the load runs, in virtual time
warmup: 5s                   # the first election and its aftermath do not count in the summary

sites: [us-east-1, us-west-2, eu-central-1]   # AWS regions, as the latency matrix names them

links:
  matrix: aws-2020-06        # round trips measured between AWS regions in June 2020
  jitter: {model: gamma, shape: 2, scale: 200us}   # each direction takes 0.4 ms longer on average, at times 2 ms
  bandwidth: 1Gbps           # from each region to each other, shared by all senders

system: raft                 # plain Raft
group:
  voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}   # three of these five make a majority
  heartbeat: 150ms           # the leader's heartbeat interval
  election_timeout: [1s, 2s] # randomised within this range

resources: m5.large          # each node's CPU, NIC and disk; use `ideal` for none of these limits

workload:                    # clients in all three regions
  - mix: ycsb-b              # 95 % reads, 5 % updates
    rate: 3000/s             # all regions together, whether or not earlier operations have ended (open loop)
    arrival: poisson         # exponential inter-arrival times
    keys: {distribution: zipfian, count: 10000, theta: 0.99}   # a few hot keys get most of the load
    value: 128B              # value size
    read: linearizable       # a read sees every write that ended before it began

clients:
  timeout: 1s                # per attempt; the client then retries on another server
  deadline: 10s              # per operation; the client then gives up

faults:
  - {at: 20s, crash: leader, restart_after: 10s}   # the current leader; it restarts as a follower
  - {at: 40s, partition: [[us-east-1], [us-west-2, eu-central-1]], for: 8s}   # the first region is cut off

slo: {read: 200ms, write: 400ms}   # latency limits for goodput

record:
  latency: all               # a row of latency.csv for every operation
  history: true              # history.jsonl, which is checked for linearizability at the end
  windows: 1s                # the resolution of latency_windows.csv, availability.csv and traffic.csv
