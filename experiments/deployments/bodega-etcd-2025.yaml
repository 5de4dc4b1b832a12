# etcd under YCSB A on five CloudLab sites.
# Hu, Arpaci-Dusseau and Arpaci-Dusseau, "Bodega", arXiv 2509.07158, figure 19a. Both values average over the sites.
# This is a weak check of writes: the authors do not place etcd's leader, and the result depends on it.
name: bodega-etcd-2025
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
  leader: wi                        # assumed
  heartbeat: 120ms
clients: {read_from: nearest}
workload:
  - mix: ycsb-a
    clients: 5
    keys: {count: 10000, distribution: uniform}
