"""Demonstrates leader election and log replication with three real nodes on loopback.

Writes through every node, kills the leader with SIGKILL, reads the acknowledged writes from the next leader, and lets
the old leader catch up.
"""

import time

from harness.options import Parser
from harness.processes import step

NODES = (1, 2, 3)
WRITES = range(1, 31)


def parse(arguments):
    return Parser(__doc__).parse_args(arguments)


def expect_keys(cluster, node, prefix):
    for number in WRITES:
        cluster.expect(node, f"{prefix}-{number}", f"value-{number}")


def test_election_and_replication(cluster):
    step("Three voters start, each with its own data directory")
    cluster.create("--voters", 3)
    cluster.start(*NODES, create=True)
    first = cluster.wait_for_leader()
    first_term = cluster.status(first)["term"]
    print(f"   node {first} is the leader in term {first_term}")
    roles = []
    for node in NODES:
        cluster.wait_until_equal(node, first)
        status = cluster.status(node)
        roles.append(status["part"])
        print(f"   node {node}: {status['part']}, term {status['term']}, leader {status.get('leader')}")
        assert status.get("leader") == first, f"node {node} does not recognise node {first} as the leader"
    assert roles.count("leader") == 1, f"the roles are {roles}, expected one leader"
    print("   proves: one leader was elected, and all nodes agree on it")

    step(f"{len(WRITES)} writes, round-robin through all three nodes")
    for number in WRITES:
        cluster.set(number % 3 + 1, f"key-{number}", f"value-{number}")
    commit = cluster.status(first)["commit_index"]
    for node in NODES:
        cluster.wait_until_equal(node, first)
        expect_keys(cluster, node, "key")
        print(f"   node {node}: applied index {cluster.status(node)['applied_index']}, all {len(WRITES)} keys read")
    print(f"   proves: any node accepts writes (followers forward them), and all have the log (commit index {commit})")

    step(f"The leader, node {first}, is killed with SIGKILL")
    killed = time.monotonic()
    cluster.kill(first)
    second = cluster.wait_for_leader()
    second_term = cluster.status(second)["term"]
    elapsed = 1000 * (time.monotonic() - killed)
    print(f"   node {second} is the leader in term {second_term}, {elapsed:.0f} ms after the crash")
    assert second != first, "the killed node is the leader"
    assert second_term > first_term, f"the term is {second_term}, expected more than {first_term}"
    print("   proves: two of three nodes are a majority, and elect a new leader in a higher term")

    step("The acknowledged writes are read back, and more keys are written")
    expect_keys(cluster, second, "key")
    third = 6 - first - second
    for number in WRITES:
        cluster.set(second if number % 2 else third, f"after-{number}", f"value-{number}")
    print(f"   {len(WRITES)} old keys read at node {second}, as many written through nodes {second} and {third}")
    print("   proves: no acknowledged write is lost with the leader, and the group stays available")

    step("The old leader restarts")
    cluster.start(first)
    cluster.wait_until_equal(first, second)
    expect_keys(cluster, first, "key")
    expect_keys(cluster, first, "after")
    status = cluster.status(first)
    print(f"   node {first}: {status['part']}, term {status['term']}, applied index {status['applied_index']}")
    assert status["part"] == "follower", f"node {first} is a {status['part']}, expected a follower"
    print("   proves: it recovered its log from disk, follows the new leader, and has caught up")

    step("The nodes stop gracefully")
    cluster.stop(*NODES)
    print("   proves: after SIGTERM every node exits with code 0, including the leader")
    print("\nEvery step passed.")
