# Figure 16 of the Raft paper, as described in section 9.5 of Ongaro's thesis: five servers on a LAN, the leader crashed
# 1,000 times for each range of election timeouts. The downtime is `leaderless_ms` in elections.csv.
#
# Published: the timeout ranges, a heartbeat of half the shortest timeout, and a broadcast time of about 15 ms. The time to
# persist a vote is not given, so the sweep varies it up to 14 ms; scripts/manual/plot_election_fsync.py draws the curve.
# Different: all logs are equal here, while the paper made two of the four followers ineligible.
name: lan
duration: 3003s
start: cold
sites: [lan]
links: {matrix: {lan: {lan: 0.2ms}}}
group: {voters: {lan: 5}, heartbeat: 75ms, election_timeout: [150ms, 300ms], pre_vote: false, check_quorum: false}
resources: {preset: ideal, disk_sync: 14ms}
workload: [{mix: write-only, rate: 1/h, keys: {count: 1}}]
faults: [{every: 3s, crash: leader, restart_after: 2s}]
record: {history: false, windows: 1000s}
sweep:
  timeout:
    150-155ms: {group.election_timeout: [150ms, 155ms]}
    150-200ms: {group.election_timeout: [150ms, 200ms]}
    150-300ms: {group.election_timeout: [150ms, 300ms]}
    12-24ms: {group.election_timeout: [12ms, 24ms], group.heartbeat: 6ms}
  resources.disk_sync: [1ms, 2ms, 3ms, 4ms, 5ms, 7ms, 10ms, 14ms]
