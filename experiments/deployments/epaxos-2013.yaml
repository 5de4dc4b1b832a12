# Multi-Paxos in five EC2 regions.
# Moraru, Andersen and Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013, section 7.2.
# The published values are read from the bars and whiskers of figure 4, to about 0.5 ms.
# Assumed: closed loops, the value size of section 7.3, and no CPU time. Nothing was written to disk.
name: epaxos-2013
duration: 65s
start: cold
warmup: 5s
sites: [ca, or, va, jp, eu]         # California, Oregon, Virginia, Japan, Ireland
links:
  matrix:                           # or-va, va-jp and or-eu are from quorum-leases-2014; no operation uses them
    ca: {ca: 0.4ms}
    or: {ca: 21ms, or: 0.4ms}
    va: {ca: 85ms, or: 75ms, va: 0.4ms}
    jp: {ca: 118ms, or: 127ms, va: 180ms, jp: 0.4ms}
    eu: {ca: 156ms, or: 170ms, va: 90ms, jp: 278ms, eu: 0.4ms}
resources: {preset: ideal}
group:
  voters: {ca: 1, or: 1, va: 1, jp: 1, eu: 1}
  leader: ca
workload: [{mix: write-only, clients: 10, value: 16B}]
