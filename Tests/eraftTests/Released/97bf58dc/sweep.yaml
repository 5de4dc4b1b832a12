name: tiny
duration: 6s
warmup: 500ms
sites: [us-east-1]
group: {voters: {us-east-1: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms]}
workload: [{trace: load.csv, mix: ycsb-a}]
record: {latency: none, history: false}
sweep: {group.heartbeat: [20ms, 30ms], seed: 1..2}
