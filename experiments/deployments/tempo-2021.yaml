# Paxos with five replicas in one cluster, with injected AWS delays. It is not a real wide-area network.
# Enes, Baquero, Gotsman and Sutra, "Efficient Replication via Timestamp Stability", EuroSys 2021. The published value is
# the first point of "FPaxos f = 2" in plot.png of github.com/vitorenesduarte/fantoch (aea6e324), read to about 2 %.
# Assumed: no CPU or disk time.
name: tempo-2021
duration: 35s
start: cold
warmup: 5s
sites: [eu-west-1, ca-central-1, us-west-1, sa-east-1, ap-southeast-1]
links: {matrix: aws-2020-06, jitter: none}  # the injected delays were constant
resources: {preset: ideal}
group:
  voters: {eu-west-1: 1, ca-central-1: 1, us-west-1: 1, sa-east-1: 1, ap-southeast-1: 1}
  leader: eu-west-1
workload: [{mix: write-only, clients: 32, value: 4KiB}]
