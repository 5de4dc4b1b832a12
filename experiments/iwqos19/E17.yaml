# E17, secretary revocation: the only secretary is revoked twice under load.
# The leader is alone in us-east-1 and the secretary serves the four other voters, so every write is affected.
name: E17
duration: 55s
start: cold
warmup: 10s
sites: [us-east-1, us-west-2]
links: {matrix: aws-2020-06}
system: geo-raft
group:
  voters: {us-east-1: 1, us-west-2: 4}
  heartbeat: 150ms
  election_timeout: [1s, 2s]
  relay: {reach: site, timeout: 450ms}
fleet: {secretaries: {us-west-2: 1}, market: spot}
spot: {revocation: {model: none}, start_up: 2s}
policy: {name: static, epoch: 5s}      # hires another secretary at the end of the epoch
workload:
  - {sites: us-east-1, mix: write-only, rate: 200/s, value: 128B}
faults:
  - {at: 3s, transfer: us-east-1.0}
  - {every: 25s, from: 20s, until: 50s, revoke: secretary@us-west-2, notice: 0s}
slo: {write: 400ms}
sweep:
  notice:
    without: {"faults[1].notice": 0s}
    with: {"faults[1].notice": 5s}
  seed: 1..5
