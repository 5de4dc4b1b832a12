# E15, leader offload: the leader's egress to F followers, with secretaries at 0 to 4 of the four sites.
# The published formula is (directly served followers + secretaries) x log bytes. It omits framing, about 45 bytes per
# target of a relayed batch, so the entries are large enough to dominate.
name: E15
duration: 7s
start: cold
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1, ap-northeast-1]
links: {matrix: aws-2020-06, bandwidth: 10Gbps}
system: geo-raft
group:
  voters: {us-east-1: 2}
  leader: us-east-1             # so that every seed has the same followers at each site
  relay: {reach: site}          # a secretary serves its own site only, as the formula assumes
fleet: {market: on-demand}
spot: {start_up: 0s}            # the fleet starts before the warm-up ends
workload:
  - {sites: us-east-1, mix: write-only, rate: 50/s, arrival: constant, value: 16KiB}
record: {latency: none, history: false}
sweep:
  followers:
    4: {group.voters: {us-east-1: 2, us-west-2: 1, eu-central-1: 1, ap-northeast-1: 1}}
    14: {group.voters: {us-east-1: 3, us-west-2: 4, eu-central-1: 4, ap-northeast-1: 4}}
    30: {group.voters: {us-east-1: 7, us-west-2: 8, eu-central-1: 8, ap-northeast-1: 8}}
  secretaries:
    0: {fleet.secretaries: {}}
    2: {fleet.secretaries: {us-west-2: 1, eu-central-1: 1}}
    4: {fleet.secretaries: {us-west-2: 1, eu-central-1: 1, ap-northeast-1: 1, us-east-1: 1}}
  seed: 1..5
