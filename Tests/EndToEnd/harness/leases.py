"""Read leases in a cluster: turning them on, and observing them in /status and /metrics."""

import contextlib
import time

from harness.cluster import Cluster
from harness.connection import Connection
from harness.monitors import metrics
from harness.processes import wait_until

#: Fits the election timeout of a group with a heartbeat interval of 30 ms.
DURATION_MS = 200
#: On a loaded machine a slow holder is refused a lease for many durations, so only a hang may reach this.
TIMEOUT = 120


def enable(cluster: Cluster, *nodes: int) -> None:
    """Takes effect when the nodes next start."""
    setting = f"  read_leases: {{duration: {DURATION_MS}ms, drift: 200ppm}}\n"
    for path in map(cluster.node_file, nodes):
        path.write_text(path.read_text().replace("\ngroup:\n", f"\ngroup:\n{setting}"))


def reads(cluster: Cluster, node: int) -> int:
    """The reads that a node has served under a lease since it started."""
    return int(metrics(cluster.status_port(node))["eraft_read_lease_reads_total"])


def holders(cluster: Cluster) -> list[int]:
    return list(cluster.status(cluster.wait_for_leader(TIMEOUT)).get("lease_holders", []))


def wait_for_holder(cluster: Cluster, *candidates: int) -> int:
    """Waits until one of the candidates serves a read under a lease and the leader lists it, and returns it."""

    def holds(node: int) -> bool:
        cluster.assert_running()
        before = reads(cluster, node)
        cluster.request(node, "GET", "lease")
        return reads(cluster, node) > before and node in holders(cluster)

    def problem() -> str:
        return f"none of the nodes {list(candidates)} serves reads under a lease; lease_holders is {holders(cluster)}"

    return wait_until(lambda: next(filter(holds, candidates), None), problem, TIMEOUT, 0.02)


def pause_beyond_lease(cluster: Cluster, node: int, key: str) -> bool:
    """Pauses a node while the others write a new key, and resumes it with a read of that key in its socket.

    Closed-loop clients rarely send such a read: they block on one that precedes the write. The read must not be stale.
    Returns whether it was served, since a deposed leader may reject it.
    """
    other = min(set(cluster.nodes) - {node})
    with contextlib.closing(Connection(cluster.client_port(node), TIMEOUT)) as connection:
        connection.request("PING")
        with cluster.paused(node):
            time.sleep(2 * DURATION_MS / 1000)
            problem = f"no write succeeds while node {node} is paused"
            wait_until(lambda: cluster.request(other, "SET", key, "new") == "OK", problem, TIMEOUT, 0.02)
            connection.send("GET", key)
        kind, value = connection.receive()
    assert kind == "-" or value == "new", f"stale read at node {node} after a pause: found {value}, expected 'new'"
    return kind != "-"
