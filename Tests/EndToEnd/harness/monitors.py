"""Measurements of running nodes: egress, stalls in applying entries, and stalls in responding."""

import json
import random
import re
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness import keys
from harness.cluster import Cluster
from harness.connection import Connection, http_get
from harness.processes import ShouldFinish, run

#: The local and the remote address of a socket.
Endpoints = tuple[str, str]


def metrics(port: int) -> dict[str, float]:
    """The samples of a node's metrics page, by name with labels."""
    lines = (line.rpartition(" ") for line in http_get(port, "/metrics").splitlines() if not line.startswith("#"))
    return {name: float(value) for name, _, value in lines}


def socket_values(option: str, pattern: str) -> dict[Endpoints, int]:
    """A number from the output of `ss`, for each established TCP connection that has it."""
    lines = (line for line in run("ss", "-tnHO", option).splitlines() if line.startswith("ESTAB"))
    return {(line.split()[3], line.split()[4]): int(match[1]) for line in lines if (match := re.search(pattern, line))}


def egress(cluster: Cluster, leader: int, peers: list[int], seconds: float) -> dict[str, float]:
    """Bytes per second: the leader's log, and what it sends to the peers by its own count and by the kernel's."""
    pairs = {(cluster.nodes[leader].pid, cluster.nodes[peer].pid) for peer in peers}
    counters = [f'eraft_peer_sent_bytes_total{{peer="{peer}"}}' for peer in peers]

    def reported() -> dict[str, float]:
        now, page = time.monotonic(), metrics(cluster.status_port(leader))
        counted = sum(page.get(name, 0) for name in counters)
        return {"time": now, "log": page.get("eraft_log_bytes_total", 0), "counted": counted}

    def sample() -> dict[str, float]:
        # Looking up the owners is slow, so it is done beforehand.
        owner = socket_values("-p", r"pid=(\d+)")
        # The mean of the metrics before and after `ss` approximates its instant, best in the fastest attempt.
        attempts = [(reported(), socket_values("-i", r"bytes_sent:(\d+)"), reported()) for _ in range(5)]
        earlier, sent, later = min(attempts, key=lambda attempt: attempt[2]["time"] - attempt[0]["time"])
        kernel = sum(count for (a, b), count in sent.items() if (owner.get((a, b)), owner.get((b, a))) in pairs)
        return {name: (earlier[name] + later[name]) / 2 for name in earlier} | {"kernel": kernel}

    before = sample()
    time.sleep(seconds)
    after = sample()
    span = after["time"] - before["time"]
    return {name: (after[name] - before[name]) / span for name in ("log", "kernel", "counted")}


def apply_stalls(cluster: Cluster, nodes: list[int], should_finish: ShouldFinish) -> dict[int, int]:
    """For each node, the longest time in milliseconds for which its applied index did not change."""
    applied: dict[int, int] = {}
    since: dict[int, float] = {}
    longest = dict.fromkeys(nodes, 0.0)
    while True:
        # Checked first, so that the last sample counts too.
        is_last = should_finish(0.002)
        for node in nodes:
            index = json.loads(http_get(cluster.status_port(node), "/status"))["applied_index"]
            now = time.monotonic()
            longest[node] = max(longest[node], now - since.get(node, now))
            if applied.get(node) != index:
                applied[node], since[node] = index, now
        if is_last:
            return {node: round(span * 1000) for node, span in longest.items()}


def response_stalls(
    ports: dict[int, int], leader: int, key_count: int, clients: int, should_finish: ShouldFinish
) -> dict[str, Any]:
    """Runs closed-loop writers at the leader and pings every node each millisecond; returns the longest latencies."""
    is_over = threading.Event()

    def repeat(port: int, words: Callable[[], list[str]], reply: str, pause: float) -> tuple[float, int]:
        node, longest, count = None, 0.0, 0
        while not is_over.is_set():
            try:
                node = node or Connection(port)
            except ConnectionRefusedError:
                # A node that starts during the measurement counts from then on.
                time.sleep(0.005)
                continue
            began = time.monotonic()
            node.send(*words())
            node.expect("+", reply)
            longest, count = max(longest, time.monotonic() - began), count + 1
            time.sleep(pause)
        return round(1000 * longest, 1), count

    def write(seed: int) -> tuple[float, int]:
        draws = random.Random(seed)
        return repeat(ports[leader], lambda: ["SET", keys.key(draws.randrange(key_count)), keys.value(draws)], "OK", 0)

    with ThreadPoolExecutor(clients + len(ports)) as pool:
        writers = [pool.submit(write, seed) for seed in range(clients)]
        pings = {node: pool.submit(repeat, port, lambda: ["PING"], "PONG", 0.001) for node, port in ports.items()}
        while not should_finish(0.05) and not any(each.done() for each in [*writers, *pings.values()]):
            pass
        is_over.set()
    return {
        "writes": sum(writer.result()[1] for writer in writers),
        "longest_write_ms": max(writer.result()[0] for writer in writers),
        "longest_silence_ms": {node: ping.result()[0] for node, ping in pings.items()},
    }
