# E15, leader offload: what the leader sends to F followers, with secretaries at 0 to 4 of the four sites.
# The published formula: (followers that no secretary serves + secretaries) x the bytes of the log. It leaves framing
# out, of which a relayed batch has some 45 bytes for each target; the entries are large so that the log prevails.
name: E15
duration: 15s
warmup: 5s
sites: [us-east-1, us-west-2, eu-central-1, ap-northeast-1]
links: {matrix: aws-2020-06, bandwidth: 10Gbps}
system: geo-raft
group:
  voters: {us-east-1: 2}
  relay: {reach: site}          # a secretary serves its own site only, as the formula assumes
fleet: {market: on-demand}
spot: {start_up: 0s}            # at work before the warm-up ends
workload:
  - {sites: us-east-1, mix: write-only, rate: 50/s, arrival: constant, value: 16KiB}
record: {latency: none, history: false}
sweep:
  followers:
    4: {group.voters: {us-east-1: 2, us-west-2: 1, eu-central-1: 1, ap-northeast-1: 1}}
    8: {group.voters: {us-east-1: 3, us-west-2: 2, eu-central-1: 2, ap-northeast-1: 2}}
    14: {group.voters: {us-east-1: 3, us-west-2: 4, eu-central-1: 4, ap-northeast-1: 4}}
    22: {group.voters: {us-east-1: 5, us-west-2: 6, eu-central-1: 6, ap-northeast-1: 6}}
    30: {group.voters: {us-east-1: 7, us-west-2: 8, eu-central-1: 8, ap-northeast-1: 8}}
  secretaries:
    0: {fleet.secretaries: {}}
    1: {fleet.secretaries: {us-west-2: 1}}
    2: {fleet.secretaries: {us-west-2: 1, eu-central-1: 1}}
    3: {fleet.secretaries: {us-west-2: 1, eu-central-1: 1, ap-northeast-1: 1}}
    4: {fleet.secretaries: {us-west-2: 1, eu-central-1: 1, ap-northeast-1: 1, us-east-1: 1}}
  seed: 1..3
