"""Compares the time that a real node takes to start from its snapshot with that of a simulated one.

A real node is filled with keys, takes a snapshot, and is stopped and started five times. Its time is the median until
it listens, less that of an empty node. The simulated node has the CPU of an m5.large and the same keys. Both find
their files in the page cache.
"""

import csv
import json
import shutil
import time
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path
from statistics import median

from harness.connection import Connection
from harness.options import Parser
from harness.processes import ERAFT, run

RESTARTS = 5


def parse(arguments: Sequence[str]):
    parser = Parser(__doc__)
    parser.add_argument(
        "--sizes",
        default="100000x250 1000000x250 250000x4096",
        metavar="LIST",
        help='the states, as keys x bytes of a value (default: "%(default)s")',
    )
    return parser.parse_args(arguments)


def fill(port: int, keys: int, size: int) -> None:
    batch, value = max(1, min(200, 500_000 // size)), "x" * size
    with closing(Connection(port)) as server:
        for first in range(0, keys, batch):
            numbers = range(first, min(first + batch, keys))
            server.send("MSET", *(word for number in numbers for word in (f"user{number}", value)))
            server.expect("+", "OK")


def real_seconds(cluster, keys: int, size: int) -> float:
    cluster.start_timeout = 120
    cluster.create("--voters", 1)
    cluster.configure(snapshot_every="never")
    cluster.start(1, create=True)
    cluster.wait_for_leader()
    fill(cluster.client_port(1), keys, size)
    cluster.snapshot(1, cluster.start_timeout)
    times = []
    for _ in range(RESTARTS):
        cluster.stop(1)
        began = time.monotonic()
        cluster.start(1)
        times.append(time.monotonic() - began)
    cluster.stop(1)
    shutil.rmtree(cluster.directory / "data-1")
    cluster.node_file(1).unlink()
    return median(times)


def simulated_seconds(directory: Path, keys: int, size: int) -> float:
    """The time from the restart until the node campaigns."""
    spec = {
        "name": "restart",
        "duration": "60s",
        "sites": ["us-east-1"],
        "group": {"voters": {"us-east-1": 1}, "heartbeat": "1ms", "election_timeout": ["4ms", "5ms"]},
        "workload": [{"mix": "write-only", "rate": "1/s", "value": f"{size}B", "keys": {"count": keys}}],
        "faults": [{"at": "1s", "stop": "us-east-1.0", "for": "1s"}],
    }
    (directory / "restart.yaml").write_text(json.dumps(spec))
    run(ERAFT, "run", directory / "restart.yaml", "--out", directory / "simulated")
    with (directory / "simulated" / "elections.csv").open() as file:
        return float(list(csv.DictReader(file))[-1]["started_s"]) - 2


def test_restart(cluster, options):
    empty = real_seconds(cluster, 1, 1), simulated_seconds(cluster.directory, 1, 1)
    print(f"\nan empty real node starts in {empty[0]:.3f} s")
    print("| keys | value, bytes | state, MB | real, s | simulated, s | error |\n" + "| --- " * 6 + "|")
    for keys, size in (map(int, word.split("x")) for word in options.sizes.split()):
        real = real_seconds(cluster, keys, size) - empty[0]
        simulated = simulated_seconds(cluster.directory, keys, size) - empty[1]
        cells = f"{keys:,} | {size:,} | {keys * (size + 10) / 1e6:,.0f} | {real:.3f} | {simulated:.3f}"
        print(f"| {cells} | {100 * (simulated / real - 1):+.0f} % |", flush=True)
