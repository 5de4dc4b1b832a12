# Multi-Paxos with a leader lease in five EC2 regions.
# Moraru, Andersen and Kaminsky, "Paxos Quorum Leases", SoCC 2014. The published values are read from the curves LL of
# figure 6: medians to about 1 %, and the p99 to a few percent. Writes are compared only at the leader's site, because
# the authors' followers learn of a commit from each other, which Raft's do not.
# Assumed: no CPU or disk time, and the bound on clock drift.
name: quorum-leases-2014
duration: 65s
start: cold
warmup: 5s
sites: [ca, or, va, jp, irl]        # California, Oregon, Virginia, Japan, Ireland
links:
  matrix:                           # table 1, which the paper calls approximate
    ca: {ca: 0.4ms}
    or: {ca: 20ms, or: 0.4ms}
    va: {ca: 85ms, or: 75ms, va: 0.4ms}
    jp: {ca: 120ms, or: 120ms, va: 180ms, jp: 0.4ms}
    irl: {ca: 150ms, or: 170ms, va: 92ms, jp: 270ms, irl: 0.4ms}
resources: {preset: ideal}
group:
  voters: {ca: 1, or: 1, va: 1, jp: 1, irl: 1}
  leader: ca
  read_confirmation: {lease: 500ppm}
workload: [{mix: ycsb-a, clients: 10, keys: {count: 100000, distribution: zipfian}}]
