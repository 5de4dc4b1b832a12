"""What real nodes on loopback send and how they get on, for the scripts beside this folder.

    watch-nodes.py egress SECONDS LEADER NODE:PID:PAGE...

Measures for SECONDS what the node LEADER sends to each of the others, given by number, process and port of the status page:
what the kernel counts for the sockets between the two processes, and what the leader says that it handed over. Also what
the entries take that the leader wrote meanwhile.

    watch-nodes.py progress FILE NODE:PAGE...

Watches what nodes have applied, until there is a file FILE: the longest time without progress of each, in milliseconds.

Both print JSON. Exit code 1: something could not be measured.
"""

import json
import os
import re
import subprocess
import sys
import time
import urllib.request


def page(port, path):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/{path}", timeout=5) as answer:
        return answer.read().decode()


def metrics(port):
    """The samples of a node's metrics page, by their names with labels."""
    lines = (line.rpartition(" ") for line in page(port, "metrics").splitlines() if not line.startswith("#"))
    return {name: float(value) for name, _, value in lines}


def connections(options):
    """The two ends of each established TCP connection on this machine, and what `ss` says of it."""
    text = subprocess.run(["ss", "-tnHO", options], check=True, capture_output=True, text=True).stdout
    return {tuple(line.split()[3:5]): line for line in text.splitlines() if line.startswith("ESTAB")}


def owners():
    """The process that has each connection. To find that out takes long."""
    found = {ends: re.search(r"pid=(\d+)", line) for ends, line in connections("-p").items()}
    return {ends: int(process.group(1)) for ends, process in found.items() if process}


def kernel_bytes(owner):
    """What was sent over each TCP connection on this machine, by the processes at its two ends."""
    total = {}
    for (local, remote), line in connections("-i").items():
        count = re.search(r"bytes_sent:(\d+)", line)
        if count and (local, remote) in owner and (remote, local) in owner:
            pair = owner[local, remote], owner[remote, local]
            total[pair] = total.get(pair, 0) + int(count.group(1))
    return total


def egress(seconds, leader, others):
    nodes = {int(number): (int(pid), int(port)) for number, pid, port in (other.split(":") for other in others)}
    pid, port = nodes.pop(leader)

    def said():
        return time.monotonic(), metrics(port)

    def look():
        # The sockets are looked at between two looks at the page, whose mean is of about the same moment: the more so, the
        # shorter all that takes.
        owner = owners()
        tries = [(said(), kernel_bytes(owner), said()) for _ in range(5)]
        (earlier, said_earlier), kernel, (later, said_later) = min(tries, key=lambda each: each[2][0] - each[0][0])

        def mean(name):
            return (said_earlier.get(name, 0) + said_later.get(name, 0)) / 2

        return {
            "at": (earlier + later) / 2,
            "log": mean("eraft_log_bytes_total"),
            "counted": {node: mean(f'eraft_peer_sent_bytes_total{{peer="{node}"}}') for node in nodes},
            "kernel": {node: kernel.get((pid, other), 0) for node, (other, _) in nodes.items()},
        }

    before = look()
    time.sleep(seconds)
    after = look()
    span = after["at"] - before["at"]
    rates = {name: {n: (after[name][n] - before[name][n]) / span for n in nodes} for name in ("counted", "kernel")}
    return {"log": (after["log"] - before["log"]) / span} | rates


def progress(file, others):
    pages = dict(other.split(":") for other in others)
    applied, since, longest = {}, {}, dict.fromkeys(pages, 0.0)
    while True:
        # Looked for first, so that the last look counts too.
        is_over = os.path.exists(file)
        for node, port in pages.items():
            found = json.loads(page(port, "status"))["applied_index"]
            now = time.monotonic()
            if node in since:
                longest[node] = max(longest[node], now - since[node])
            if applied.get(node) != found:
                applied[node], since[node] = found, now
        if is_over:
            return {node: round(span * 1000) for node, span in longest.items()}
        time.sleep(0.002)


if __name__ == "__main__":
    if sys.argv[1] == "egress":
        print(json.dumps(egress(float(sys.argv[2]), int(sys.argv[3]), sys.argv[4:])))
    else:
        print(json.dumps(progress(sys.argv[2], sys.argv[3:])))
