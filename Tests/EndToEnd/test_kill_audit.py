"""Kills one of three real nodes with SIGKILL every second and restarts it, while clients write and read.

Checks that every restart recovers, that no acknowledged write is lost, and that the history is linearizable.
"""

import itertools
import json
import random
import time
from collections import Counter

from harness import keys, leases
from harness.history import Recorder, Workload
from harness.options import Parser

NODES = [1, 2, 3]
OBSERVER = 4
#: Shorter than the default, with which most of each second would pass without a leader.
HEARTBEAT_MS = 30
DOWNTIME = 0.3
#: Seconds between faults with read leases.
UPTIME = 0.5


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
    parser.add_argument(
        "--read-leases",
        action="store_true",
        help="add read leases and an observer; kill holders and the leader, and pause them beyond the lease (SIGSTOP)",
    )
    parser.add_json()
    options = parser.parse_args(arguments)
    if options.read_leases and (options.power_loss or options.mutant or options.writes == "redirect"):
        parser.error("--read-leases cannot be combined with --power-loss, --mutant or --writes redirect")
    return options


def kill_every_second(cluster, options, recorder, leader, node_options):
    outage_every = 1 if options.mutant else 5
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
    return {
        "kills": kills,
        "kills_of_the_leader": leader_kills,
        "losses_of_all_at_once": outages,
        "slowest_start_ms": int(1000 * slowest_start),
    }


def kill_and_pause_under_leases(cluster, options, recorder):
    """Injects each fault into each role at least once, however slow the machine is, and only while a lease is used."""
    print(
        f"killing and pausing lease holders and the leader for at least {options.seconds} s "
        f"(seed {options.seed}, {options.clients} clients)"
    )
    generator = random.Random(options.seed)
    faults = list(itertools.product(["kills", "pauses"], ["leader", "follower", "observer"]))
    counts = Counter()
    end = time.monotonic() + options.seconds
    while not counts or time.monotonic() < end:
        for fault, role in generator.sample(faults, len(faults)):
            time.sleep(UPTIME)
            recorder.task.assert_running()
            candidates = generator.sample(NODES, len(NODES)) if role == "follower" else [OBSERVER]
            holder = leases.wait_for_holder(cluster, *candidates)
            victim = cluster.wait_for_leader(leases.TIMEOUT) if role == "leader" else holder
            counts.update([fault, f"{fault}_of_the_{role}"])
            if fault == "pauses":
                counts["reads_after_pauses"] += leases.pause_beyond_lease(cluster, victim, f"pause-{counts[fault]}")
            else:
                counts["lease_reads"] += leases.reads(cluster, victim)
                cluster.kill(victim)
                # Some restarts fall within the leases of the killed process.
                time.sleep(generator.choice([0, DOWNTIME]))
                cluster.start(victim)
    leases.wait_for_holder(cluster, *NODES)
    leases.wait_for_holder(cluster, OBSERVER)
    counts["lease_reads"] += sum(leases.reads(cluster, node) for node in cluster.nodes)
    return dict(sorted(counts.items()))


def test_kills_lose_nothing(cluster, options):
    # The mutant gets no snapshots: it also deletes ones that its log needs, and a restart would detect that first.
    snapshot_every = 1_000_000 if options.mutant else 2000
    observers = [OBSERVER] if options.read_leases else []
    roles = ["--voters", 3, "--observers", len(observers)]
    cluster.create(*roles, "--heartbeat", HEARTBEAT_MS, "--snapshot-every", snapshot_every)
    if options.read_leases:
        leases.enable(cluster, *NODES, OBSERVER)
    cluster.configure(writes=options.writes)
    if options.power_loss:
        cluster.configure(unsynced="lost" if options.mutant else "torn")
    node_options = ("--mutant", options.mutant) if options.mutant else ()
    cluster.start(*NODES, create=True, options=node_options)
    cluster.start(*observers)
    leader = cluster.wait_for_leader()
    keys.fill(cluster.client_port(leader), options.keys)
    seconds = None if options.read_leases else options.seconds
    recorder = Recorder(cluster, Workload("kill-audit", NODES + observers, options.seed, options.clients, seconds))

    if options.read_leases:
        faults = kill_and_pause_under_leases(cluster, options, recorder)
    else:
        faults = kill_every_second(cluster, options, recorder, leader, node_options)

    leader = cluster.wait_for_leader()
    audit = recorder.audit()
    for node in NODES:
        keys.verify(cluster.client_port(node), options.keys)
    results = faults | {
        "check_code": audit.check_code,
        "seconds": options.seconds,
        "seed": options.seed,
        "restarts_recovered": faults["kills"],
    }
    report = json.dumps(results | audit.counts, indent=2)
    print(report)
    if options.json:
        options.json.write_text(report + "\n")
    audit.assert_passed()
    print(
        f"\nPassed: {faults['kills']} kills, every restart recovered, no acknowledged write is lost, "
        f"and the history is linearizable (node {leader} is the leader)."
    )
