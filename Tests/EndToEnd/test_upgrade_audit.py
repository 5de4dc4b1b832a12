"""Upgrades a real group from OLD to ERAFT one node at a time, and rolls one node back, while clients write and read.

The group has three voters, a secretary and an observer. Checks that each version starts from the other's data, that no
acknowledged write is lost, and that the history is linearizable. Takes half a minute.
"""

import json
import os
import time
from pathlib import Path

from harness.history import Recorder, Workload
from harness.options import Parser
from harness.processes import ERAFT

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
    options = parser.parse_args(arguments)
    if not (options.old.is_file() and os.access(options.old, os.X_OK)):
        parser.error(f"OLD: found '{options.old}', expected an executable")
    return options


def test_rolling_upgrade(cluster, options):
    programs = {"old": options.old.resolve(), "new": ERAFT}
    roles = ["--voters", 3, "--secretaries", 1, "--observers", 1]
    cluster.create(*roles, "--heartbeat", 30, "--snapshot-every", 2000, program=programs["old"])
    if options.power_loss:
        cluster.configure(1, 2, 3, unsynced="torn")
    cluster.start(1, 2, 3, create=True, program=programs["old"])
    cluster.start(4, 5, program=programs["old"])
    first = cluster.wait_for_leader()
    print(f"five old nodes run, node {first} is the leader; {CLIENTS} clients for {SECONDS} s (seed {options.seed})")
    recorder = Recorder(cluster, Workload("upgrade-audit", [1, 2, 3, 5], options.seed, CLIENTS, SECONDS))

    replacements = [*((node, "new") for node in (4, 1, 5, 2, 3)), (first, "old"), (first, "new")]
    for node, version in replacements:
        time.sleep(2)
        role = cluster.status(node).get("part")
        (cluster.kill if options.power_loss else cluster.stop)(node)
        cluster.start(node, program=programs[version])
        cluster.wait_for_leader()
        print(f"node {node} ({role}) runs the {version} version")

    leader = cluster.wait_for_leader()
    audit = recorder.audit()
    print(json.dumps(audit.counts))
    audit.assert_passed()
    print(
        f"\nPassed: {len(replacements)} replacements, no acknowledged write is lost, "
        f"and the history is linearizable (node {leader} is the leader)."
    )
