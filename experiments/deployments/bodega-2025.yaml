# Multi-Paxos on five CloudLab sites.
# Hu, Arpaci-Dusseau and Arpaci-Dusseau, "Bodega", arXiv 2509.07158. The published values are the heights of the bars
# in figure 9d, accurate to about 0.1 ms. Its P99 marks are percentiles of 0.1 s averages, so they are not compared.
# The servers' batching of 1 ms is not modelled, and a quorum round stands in for a read through the log.
name: bodega-2025
duration: 35s
start: cold
warmup: 5s
sites: [wi, ma, sc, ut, apt]        # Wisconsin, Massachusetts, South Carolina, and two clusters in Utah
links:
  matrix:                           # figure 8a; no delay is assumed within a site
    wi: {wi: 0ms}
    ma: {wi: 23ms, ma: 0ms}
    sc: {wi: 32ms, ma: 28ms, sc: 0ms}
    ut: {wi: 40ms, ma: 52ms, sc: 59ms, ut: 0ms}
    apt: {wi: 39ms, ma: 51ms, sc: 60ms, ut: 2ms, apt: 0ms}
resources: {preset: ideal, egress: 1Gbps}   # the log was not synced; no CPU time is assumed
group:
  voters: {wi: 1, ma: 1, sc: 1, ut: 1, apt: 1}
  leader: wi
  heartbeat: 120ms
  election_timeout: [1200ms, 2400ms]
workload:
  - mix: {read: 90, update: 10}
    clients: 10
    value: 128B
    keys: {count: 1000, distribution: uniform}
