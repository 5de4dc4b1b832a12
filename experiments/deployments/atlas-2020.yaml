# Paxos in three Google regions, after the replica in Taiwan has failed.
# Enes, Baquero, Rezende, Gotsman, Perrin and Sutra, "State-Machine Replication for Planet-Scale Systems", EuroSys 2020,
# figure 8. A published value is a site's 128 clients divided by its mean throughput in seconds 45 to 100, from
# fantoch_plot/eurosys20_data/recovery/fpaxos.dat in github.com/vitorenesduarte/fantoch (aea6e324, Apache-2.0 or MIT).
# Assumed: no CPU or disk time, and round trips that the authors measured after the experiment.
# The outage is not compared, because it follows from their failure detector.
name: atlas-2020
duration: 45s
start: cold
warmup: 15s
sites: [us-east1, europe-north1, asia-east1]
links: {matrix: gcp-2020-06}
resources: {preset: ideal}
group:
  voters: {us-east1: 1, europe-north1: 1, asia-east1: 1}
  overrides:                        # the real group's leaders, before and after the failure
    - {nodes: asia-east1, priority: 3}
    - {nodes: us-east1, priority: 2}
workload: [{mix: write-only, clients: 128, value: 100B}]
faults: [{at: 5s, crash: asia-east1.0}]
