"""Kills one of three real nodes with SIGKILL every second and restarts it, while clients write and read.

Checks that every restart recovers, that no acknowledged write is lost, and that the history is linearizable.
"""

import json
import random
import time

from harness import keys
from harness.history import Recorder, Workload
from harness.options import Parser

NODES = [1, 2, 3]
#: Shorter than the default, with which most of each second would pass without a leader.
HEARTBEAT_MS = 30
DOWNTIME = 0.3


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_integer("--seconds", 60, "the duration")
    parser.add_integer("--seed", 1, "selects the victims and the operations; timing still depends on the machine")
    parser.add_integer("--clients", 8, "closed-loop clients")
    parser.add_integer("--keys", 0, "extra keys of about 260 bytes; from 65000, snapshots stream to disk", least=0)
    parser.add_argument(
        "--writes",
        choices=["forward", "redirect"],
        default="forward",
        help="what a follower does with a write (default: forward)",
    )
    parser.add_argument(
        "--power-loss",
        action="store_true",
        help="a killed node keeps only random sectors of its unsynced writes, and every fifth kill hits all nodes",
    )
    parser.add_argument(
        "--mutant",
        choices=["ack-before-fsync"],
        help="run a mutant; with --power-loss all nodes lose all unsynced writes each time, so the audit must fail",
    )
    parser.add_json()
    return parser.parse_args(arguments)


def test_kills_lose_nothing(cluster, options):
    # The mutant gets no snapshots: it also deletes ones that its log needs, and a restart would detect that first.
    snapshot_every = 1_000_000 if options.mutant else 2000
    cluster.create("--voters", 3, "--heartbeat", HEARTBEAT_MS, "--snapshot-every", snapshot_every)
    cluster.configure(writes=options.writes)
    if options.power_loss:
        cluster.configure(unsynced="lost" if options.mutant else "torn")
    node_options = ("--mutant", options.mutant) if options.mutant else ()
    outage_every = 1 if options.mutant else 5
    cluster.start(*NODES, create=True, options=node_options)
    leader = cluster.wait_for_leader()
    keys.fill(cluster.client_port(leader), options.keys)
    recorder = Recorder(cluster, Workload("kill-audit", NODES, options.seed, options.clients, options.seconds))

    print(
        f"killing one of three nodes each second for {options.seconds} s (seed {options.seed}, {options.clients} "
        f"clients, node {leader} is the leader){', with power loss' if options.power_loss else ''}"
    )
    generator = random.Random(options.seed)
    rounds = kills = leader_kills = outages = slowest_start = 0
    began = time.monotonic()
    while time.monotonic() < began + options.seconds - 1:
        rounds += 1
        time.sleep(max(0, began + rounds - time.monotonic()))
        recorder.task.assert_running()
        victims = [generator.choice(NODES)]
        if options.power_loss and rounds % outage_every == 0:
            victims = NODES
            outages += 1
        leader_kills += sum(cluster.status(node).get("part") == "leader" for node in victims)
        cluster.kill(*victims)
        kills += len(victims)
        time.sleep(DOWNTIME)
        for node in victims:
            started = time.monotonic()
            cluster.start(node, options=node_options)
            slowest_start = max(slowest_start, time.monotonic() - started)

    leader = cluster.wait_for_leader()
    audit = recorder.audit()
    for node in NODES:
        keys.verify(cluster.client_port(node), options.keys)
    results = {
        "kills": kills,
        "kills_of_the_leader": leader_kills,
        "losses_of_all_at_once": outages,
        "slowest_start_ms": int(1000 * slowest_start),
        "check_code": audit.check_code,
        "seconds": options.seconds,
        "seed": options.seed,
        "restarts_recovered": kills,
    }
    report = json.dumps(results | audit.counts, indent=2)
    print(report)
    if options.json:
        options.json.write_text(report + "\n")
    audit.assert_passed()
    print(
        f"\nPassed: {kills} kills, every restart recovered, no acknowledged write is lost, "
        f"and the history is linearizable (node {leader} is the leader)."
    )
