"""Upgrades a real group from OLD to ERAFT one node at a time, and rolls one node back, while clients write and read.

The group has three voters, a secretary and an observer. Checks that each version starts from the other's data, that no
acknowledged write is lost, and that the history is linearizable. Takes half a minute.
"""

import json
import os
import time
from pathlib import Path

from harness import leases
from harness.history import Recorder, Workload
from harness.options import Parser
from harness.processes import ERAFT, capture, wait_until

SECONDS = 30
CLIENTS = 8


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_argument("old", metavar="OLD", type=Path, help="the executable that the group starts with")
    parser.add_integer("--seed", 1, "selects the operations")
    parser.add_argument(
        "--power-loss",
        action="store_true",
        help="kill nodes and keep only some sectors of their unsynced writes, instead of stopping them gracefully",
    )
    parser.add_argument(
        "--read-leases",
        action="store_true",
        help="turn read leases on in upgraded nodes, and keep one voter of OLD (0.3.0) as follower and as leader",
    )
    parser.add_argument(
        "--follower-relays",
        action="store_true",
        help="replace the secretary with a learner, and require that a member relays after every step (OLD from 0.4.0)",
    )
    options = parser.parse_args(arguments)
    if options.follower_relays and options.read_leases:
        parser.error("found --follower-relays with --read-leases, expected one of them")
    if not (options.old.is_file() and os.access(options.old, os.X_OK)):
        parser.error(f"OLD: found '{options.old}', expected an executable")
    return options


def under_leader(cluster, leader, observe):
    """The result of `observe` within one term of the given leader. Repeats it if an election intervenes."""

    def attempt():
        before = cluster.status(leader)
        if before.get("part") != "leader":
            capture(ERAFT, "admin", "transfer", "--config", cluster.node_file(1), leader)
            return None
        result = observe()
        return [result] if cluster.status(leader).get("term") == before["term"] else None

    return wait_until(attempt, f"node {leader} does not stay the leader", leases.TIMEOUT)[0]


def upgrade_to_leases(cluster, replace):
    """Leases are used only while the leader and a quorum have the setting. Voter 3 is upgraded last."""
    upgraded = []

    def upgrade(*nodes):
        for node in nodes:
            leases.enable(cluster, node)
            replace(node, "new")
            upgraded.append(node)

    def count_lease_reads():
        time.sleep(2 * leases.DURATION_MS / 1000)
        before = {node: leases.reads(cluster, node) for node in upgraded if node in cluster.nodes and node != 4}
        time.sleep(1)
        value = str(time.monotonic_ns())
        cluster.set(1, value, value)
        for node in before:
            cluster.expect(node, value, value)
        return {node: leases.reads(cluster, node) - count for node, count in before.items()}

    def expect(case, leader, holders):
        problems = []

        def matches():
            counts = under_leader(cluster, leader, count_lease_reads)
            problems.append(f"{case}: lease reads by node are {counts}, expected some only at {holders}")
            serving = {node for node, count in counts.items() if count}
            assert serving <= set(holders), problems[-1]
            return serving == set(holders) and leases.holders(cluster) == holders and counts

        counts = wait_until(matches, lambda: problems[-1], leases.TIMEOUT)
        print(f"{case}: lease_holders {holders}, lease reads by node {counts}")

    upgrade(4, 5, 1)
    expect("a new leader and two old followers", 1, [])
    upgrade(2)
    expect("one old follower", 1, [2, 5])
    for node in (5, 2, 1):
        leases.pause_beyond_lease(cluster, node, f"pause-{node}")
        expect(f"one old follower, after a pause of node {node}", 1, [2, 5])
    cluster.kill(2)
    expect("a quorum that needs the old follower", 1, [])
    cluster.start(2)
    expect("one old follower again", 1, [2, 5])
    expect("an old leader", 3, [])
    leases.pause_beyond_lease(cluster, 3, "pause-3")
    expect("after a pause of the old leader", 2, [1, 5])
    upgrade(3)
    expect("no old node", 2, [1, 3, 5])


def test_rolling_upgrade(cluster, options):
    programs = {"old": options.old.resolve(), "new": ERAFT}
    roles = ["--voters", 3, "--learners" if options.follower_relays else "--secretaries", 1, "--observers", 1]
    cluster.create(*roles, "--heartbeat", 30, "--snapshot-every", 2000, program=programs["old"])
    members, fleet = ((1, 2, 3, 4), (5,)) if options.follower_relays else ((1, 2, 3), (4, 5))
    if options.follower_relays:
        cluster.configure(relay="{timeout: 90ms, followers: true}")
    if options.power_loss:
        cluster.configure(*members, unsynced="torn")
    cluster.start(*members, create=True, program=programs["old"])
    cluster.start(*fleet, program=programs["old"])
    first = cluster.wait_for_leader()
    print(f"five old nodes run, node {first} is the leader; {CLIENTS} clients (seed {options.seed})")
    seconds = None if options.read_leases else SECONDS
    recorder = Recorder(cluster, Workload("upgrade-audit", [1, 2, 3, 5], options.seed, CLIENTS, seconds))

    replacements = []

    def replace(node, version):
        time.sleep(2)
        role = cluster.status(node).get("part")
        (cluster.kill if options.power_loss else cluster.stop)(node)
        cluster.start(node, program=programs[version])
        cluster.wait_for_leader()
        replacements.append(node)
        print(f"node {node} ({role}) runs the {version} version")
        if options.follower_relays:
            relays = wait_until(lambda: cluster.status(cluster.wait_for_leader()).get("relays"), "no member relays")
            print(f"  relays: {relays}")

    if options.read_leases:
        upgrade_to_leases(cluster, replace)
    else:
        for node in (4, 1, 5, 2, 3):
            replace(node, "new")
        replace(first, "old")
        replace(first, "new")

    leader = cluster.wait_for_leader()
    audit = recorder.audit()
    print(json.dumps(audit.counts))
    audit.assert_passed()
    print(
        f"\nPassed: {len(replacements)} replacements, no acknowledged write is lost, "
        f"and the history is linearizable (node {leader} is the leader)."
    )
