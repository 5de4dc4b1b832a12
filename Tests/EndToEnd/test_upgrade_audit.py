"""Stops a real group of OLD while clients write and read, and starts it with ERAFT.

The group has three voters, a secretary and an observer. Checks that the new nodes start from the old ones' data, that
no acknowledged write is lost, and that the history is linearizable. If the protocols differ, it also checks that a new
node and the old ones say so. Takes a quarter of a minute.
"""

import json
import os
import time
from pathlib import Path

from harness.history import Recorder, Workload
from harness.options import Parser
from harness.processes import ERAFT, capture, wait_until

SECONDS = 15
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


def expect_rejection(cluster):
    """Node 1 of the new version dials the old ones, which dial it too."""
    cluster.start(1)

    def is_explained():
        return "all nodes and tools must be of one release" in (cluster.directory / "node-1.log").read_text()

    wait_until(is_explained, "the new node does not say why it cannot join")
    print("a new node among old ones says that the protocols differ")
    cluster.stop(1)


def test_upgrade(cluster, options):
    old = options.old.resolve()
    members, fleet = (1, 2, 3), (4, 5)
    cluster.create("--voters", 3, "--secretaries", 1, "--observers", 1, "--snapshot-every", 2000, program=old)
    if options.power_loss:
        cluster.configure(*members, unsynced="torn")
    cluster.start(*members, create=True, program=old)
    cluster.start(*fleet, program=old)
    leader = cluster.wait_for_leader()
    print(f"five old nodes run, node {leader} is the leader; {CLIENTS} clients (seed {options.seed})")
    recorder = Recorder(cluster, Workload("upgrade-audit", [1, 2, 3, 5], options.seed, CLIENTS, SECONDS))
    end = cluster.kill if options.power_loss else cluster.stop

    time.sleep(4)
    end(1)
    if capture(old, "--version") != capture(ERAFT, "--version"):
        expect_rejection(cluster)
    end(2, 3, *fleet)
    cluster.start(*members, *fleet)

    leader = cluster.wait_for_leader()
    audit = recorder.audit()
    print(json.dumps(audit.counts))
    audit.assert_passed()
    print(f"\nPassed: no acknowledged write is lost, and the history is linearizable (node {leader} is the leader).")
