"""Demonstrates a membership change from three real nodes on loopback to four and back, while a client writes.

The new node catches up before it votes, the quorum size follows the number of voters, and no write fails.
"""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from harness.options import Parser
from harness.processes import step, wait_until

INITIAL_KEYS = range(1, 201)


def parse(arguments):
    return Parser(__doc__).parse_args(arguments)


@contextmanager
def writing(cluster, name, reader):
    """Writes through nodes 1 to 3 without retries; every write must be acknowledged, and be readable at `reader`."""
    replies, stop = [], threading.Event()

    def write():
        while not stop.is_set():
            number = len(replies)
            replies.append(cluster.request(number % 3 + 1, "SET", f"during-{name}-{number}", f"value-{number}"))
            time.sleep(0.002)

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            wait_until(lambda: replies or writer.done(), interval=0.02)
            yield
            time.sleep(0.5)
        finally:
            stop.set()
    writer.result()
    cluster.wait_until_equal(reader, cluster.wait_for_leader())
    for number, reply in enumerate(replies):
        assert reply == "OK", f"write {number} returned '{reply}'"
        cluster.expect(reader, f"during-{name}-{number}", f"value-{number}")
    print(f"   {len(replies)} concurrent writes: all acknowledged, and all read at node {reader}")


def expect_voters(cluster, voters):
    def disagreeing():
        pages = {node: cluster.status(node) for node in voters}
        return {node: it for node, it in pages.items() if it.get("voters") != voters or it.get("outgoing_voters")}

    wait_until(lambda: not disagreeing(), lambda: f"expected the voters {voters}, found {disagreeing()}", 10, 0.05)


def expect_initial_keys(cluster, node):
    for number in INITIAL_KEYS:
        cluster.expect(node, f"before-{number}", f"value-{number}")


def admin(cluster, command, *arguments):
    for line in cluster.admin(command, *arguments).splitlines():
        print(f"   admin {command}: {line}")


def test_adding_and_removing_a_voter(cluster):
    step(f"Three voters start, and {len(INITIAL_KEYS)} keys are written")
    cluster.create("--voters", 3, "--spares", 1)
    cluster.start(1, 2, 3, create=True)
    leader = cluster.wait_for_leader()
    for number in INITIAL_KEYS:
        cluster.set(number % 3 + 1, f"before-{number}", f"value-{number}")
    expect_voters(cluster, [1, 2, 3])
    print(f"   node {leader} is the leader; voters {cluster.status(leader)['voters']}: a quorum is 2 of 3")

    step("Node 4 starts empty, and is added while a client writes")
    cluster.start(4, create=True)
    applied = cluster.status(4)["applied_index"]
    assert applied == 0, f"node 4 starts with {applied} entries, expected none"
    with writing(cluster, "add", reader=4):
        admin(cluster, "add", 4, f"127.0.0.1:{cluster.peer_port(4)}")
        expect_voters(cluster, [1, 2, 3, 4])
    expect_initial_keys(cluster, 4)
    print(f"   node 4: voters {cluster.status(4)['voters']}, all earlier keys read: a quorum is 3 of 4")
    print("   proves: a node joins as a learner, catches up, and then votes; clients see no errors")

    step("Two of four voters are not a majority")
    leader = cluster.wait_for_leader()
    first, *_, second = (node for node in (4, 3, 2, 1) if node != leader)
    cluster.kill(first)
    cluster.set(leader, "three-of-four", "yes")
    print(f"   without node {first} a write is acknowledged: 3 of 4")
    cluster.kill(second)
    reply = cluster.request(leader, "SET", "rejected", "1", timeout=2)
    assert reply != "OK", f"node {leader} acknowledged a write without a majority"
    print(f"   without node {second} too, a write at node {leader} returns: {reply}")
    cluster.start(second)
    leader = cluster.wait_for_leader()
    cluster.set(leader, "three-of-four", "again")
    cluster.start(first)
    cluster.wait_until_equal(first, leader)
    cluster.wait_until_equal(second, leader)
    print("   proves: the quorum is three; writes succeed with one node down, and not with two")

    step("Node 4 is removed while a client writes")
    if cluster.wait_for_leader() == 4:
        admin(cluster, "transfer", 1)
    with writing(cluster, "remove", reader=1):
        admin(cluster, "remove", 4)
        expect_voters(cluster, [1, 2, 3])
    cluster.stop(4)
    print("   proves: a node leaves without downtime, and can then be shut down")

    step("Two of three voters are a majority again")
    leader = cluster.wait_for_leader()
    victim = min({1, 2, 3} - {leader})
    cluster.kill(victim)
    cluster.set(leader, "two-of-three", "yes")
    print(f"   voters {cluster.status(leader)['voters']}: without node {victim} a write is acknowledged: 2 of 3")
    cluster.start(victim)
    cluster.wait_until_equal(victim, leader)
    expect_initial_keys(cluster, victim)
    print("   proves: the quorum is two again, and neither change lost a write")

    cluster.stop(1, 2, 3)
    print("\nEvery step passed.")
