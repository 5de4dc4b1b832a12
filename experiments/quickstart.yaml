# An elastic Raft group in two AWS regions, with clients in a third. A policy hires an observer there, and a read lease makes their
# reads local. The load rises and falls, a spot instance is revoked, and the leader crashes. Times are compressed so that the same
# spec runs in a minute with real processes.
# To see what the policy gains, run it with `--set 'policy={name: none}'`.
# `eraft validate quickstart` prints the plan; docs/reference/spec.md explains every key.

name: quickstart             # names the run directory: runs/quickstart-simulated-1/
seed: 1                      # the same spec and seed give the same bytes; try --seed 2
duration: 60s

sites: [us-east-1, us-west-2, eu-central-1]
links:
  matrix: aws-2020-06        # round-trip times measured between AWS regions in June 2020
  jitter: {model: gamma, shape: 2, scale: 200us}

system: geo-raft             # Raft with secretaries and observers
group:
  voters: {us-east-1: 2, us-west-2: 1}
  leader: us-east-1          # the site of the first leader
  read_leases: {drift: 200ppm}   # replicas serve linearizable reads locally, and writes wait for them
resources: {preset: m5.large, egress: 4Mbps}   # a narrow NIC, which about 220 reads/s fill

fleet: {instance: m5.large, market: spot}      # no observers at first: the policy adds them
spot:
  start_up: 1s               # from the request until the instance exists
  boot: 1s                   # from then until its node starts and fetches the state
costs: {on_demand: 0.096}    # USD per hour of a voter; spot prices come from the catalog
policy: {name: reactive, epoch: 2s, high: 0.5, low: 0.2, patience: 2}   # thresholds on CPU and NIC utilisation

workload:                    # open-loop clients in all three regions
  - mix: {read: 99, update: 1}
    # The peak is timed to follow the second observer at eu-central-1. Starting it at 16, 18, 20, 22 or 24 s leaves 84, 90, 96, 96
    # or 95 % of the operations within the SLO.
    trace: [[0s, 150/s], [4s, 375/s], [22s, 750/s], [42s, 375/s], [45s, 120/s]]
    keys: {distribution: zipfian, count: 400}   # a state of 820 kB, which a half-busy NIC sends in 4 s
    value: 2KiB
    read: linearizable
clients: {read_from: nearest}   # reads spread over the replicas at the clients' site

faults:
  - {at: 26s, revoke: observer@us-west-2, notice: 14s}   # long enough for a replacement to catch up
  - {at: 52s, crash: leader, restart_after: 4s}

slo: {read: 50ms, write: 400ms}
record: {windows: 1s}
