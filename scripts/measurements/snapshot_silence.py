"""Measures how long real voters stop responding during snapshots, snapshot transfer and a restart, under write load.

Also reports the peak memory of a node, and checks that no election occurs. The results include other stalls of the
machine; the first row, without a snapshot, shows how large those are.
"""

import json
import time
from pathlib import Path

from harness import keys, monitors
from harness.cluster import MAX_NODES
from harness.options import Parser
from harness.processes import memory_mb, step


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_integer("--keys", 1_000_000, "keys, with values of 100 to 400 bytes")
    parser.add_integer("--voters", 3, "voters", most=MAX_NODES)
    parser.add_integer("--clients", 8, "closed-loop writers")
    parser.add_argument("--store", choices=["memory", "rocksdb"], default="memory", help="the store (default: memory)")
    parser.add_json()
    return parser.parse_args(arguments)


def seconds_since(start):
    return round(time.monotonic() - start, 3)


class Measurement:
    """One row of the table."""

    def __init__(self, cluster, options, leader):
        self.cluster = cluster
        ports = {node: cluster.client_port(node) for node in range(1, options.voters + 1)}
        for process in cluster.nodes.values():
            # Resets the peak resident set size.
            Path(f"/proc/{process.pid}/clear_refs").write_text("5")
        self.monitor = cluster.background(
            lambda finish: monitors.response_stalls(ports, leader, options.keys, options.clients, finish)
        )
        self.began = time.monotonic()
        time.sleep(0.5)

    def finish(self, activity, seconds):
        found = self.monitor.finish()
        watched = seconds_since(self.began)
        memory = max(memory_mb(process.pid, "VmHWM") for process in self.cluster.nodes.values())
        return {"while": activity, "seconds": seconds, "watched": watched, "memory_mb": memory, "found": found}


def test_snapshots_cause_no_election(cluster, options):
    nodes = range(1, options.voters + 1)
    cluster.create("--voters", options.voters, "--store", options.store)
    # Only requested snapshots, and a short log, so that a lagging node needs a snapshot.
    cluster.configure(snapshot_every="never", max_retained="1MiB")
    cluster.start(*nodes, create=True)
    leader = cluster.wait_for_leader()
    term = cluster.status(leader)["term"]

    step(f"{options.keys} keys are written through node {leader}")
    began = time.monotonic()
    keys.fill(cluster.client_port(leader), options.keys)
    for node in nodes:
        cluster.wait_until_equal(leader, node)
    print(f"after {seconds_since(began)} s")

    step("The longest stall of each node, in milliseconds")
    measurement = Measurement(cluster, options, leader)
    time.sleep(5)
    rows = [measurement.finish("nothing else happens", 5)]
    for node in nodes:
        measurement = Measurement(cluster, options, leader)
        began = time.monotonic()
        cluster.snapshot(node)
        rows.append(measurement.finish(f"node {node} takes a snapshot", seconds_since(began)))

    if options.voters > 2:
        lagging = leader % options.voters + 1
        cluster.stop(lagging)
        measurement = Measurement(cluster, options, leader)
        # More entries than the log keeps behind a snapshot.
        cluster.wait_until_above(leader, "applied_index", cluster.status(leader)["applied_index"] + 6000)
        cluster.snapshot(leader)
        index = cluster.status(leader)["snapshot_index"]
        began = time.monotonic()
        cluster.start(lagging)
        activity = f"node {lagging} starts in {seconds_since(began):.3f} s and is given a snapshot"
        cluster.wait_until_above(lagging, "snapshot_index", index - 1)
        rows.append(measurement.finish(activity, seconds_since(began)))

    # Every election raises the term.
    elections = cluster.status(cluster.wait_for_leader())["term"] - term
    header = [f"{options.keys} keys, while", "for s", *(f"node {node}, ms" for node in nodes)]
    header += ["longest write, ms", "writes/s", "memory of a node, MB"]
    table = [header, ["---"] * len(header)]
    for row in rows:
        found = row["found"]
        latencies = [*found["longest_silence_ms"].values(), found["longest_write_ms"]]
        rate = round(found["writes"] / row["watched"])
        table.append([row["while"], row["seconds"], *latencies, rate, row["memory_mb"]])
    print("", *(f"| {' | '.join(map(str, cells))} |" for cells in table), f"\n{elections} elections", sep="\n")
    if options.json:
        options.json.write_text(
            json.dumps({"keys": options.keys, "elections": elections, "rows": rows}, indent=2) + "\n"
        )
    assert elections == 0, "an election was started"
