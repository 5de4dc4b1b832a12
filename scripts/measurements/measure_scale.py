"""Measures real nodes on this machine with large values, many connections and many keys, and prints three tables.

The first table is followed by the disk's own throughput, which three voters share. For the last, one node and one Redis
get the same keys, with values of 100 to 400 bytes. Redis's snapshot is an uncompressed SAVE, which blocks its clients.
Each takes three snapshots and restarts three times, interleaved; the table has the medians, with user CPU time in
parentheses. A change of leader is a failure.
"""

import csv
import re
import shutil
import socket
import time
from contextlib import ExitStack, contextmanager
from statistics import median

from harness import keys
from harness.options import Parser, integers, options_of
from harness.processes import capture, cpu_seconds, memory_mb, require, run

#: Bytes per value, clients, and writes.
VALUE_LOADS = [(128, 64, 100000), (1024, 64, 60000), (16384, 64, 40000), (131072, 16, 4000), (1048576, 8, 800)]


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_argument("--only", choices=TABLES, help="print only this table")
    counts = 'the key counts of the last table (default: "%(default)s"); 10,000,000 keys need 13 GB of memory'
    parser.add_argument("--keys", type=integers, default="100000 1000000", metavar="LIST", help=counts)
    return parser.parse_args(arguments)


def print_row(*cells):
    print(f"| {' | '.join(map(str, cells))} |")


def print_header(*titles):
    print()
    print_row(*titles)
    print_row(*["---"] * len(titles))


@contextmanager
def group(cluster, voters, **settings):
    """Runs a new group, and yields its leader."""
    nodes = range(1, voters + 1)
    try:
        cluster.create("--voters", voters)
        cluster.configure(**settings)
        cluster.start(*nodes, create=True)
        yield cluster.wait_for_leader()
        cluster.stop(*nodes)
    finally:
        for process in cluster.nodes.values():
            process.kill()
            process.wait()
        cluster.nodes.clear()
        for node in nodes:
            shutil.rmtree(cluster.directory / f"data-{node}", ignore_errors=True)
            cluster.node_file(node).unlink(missing_ok=True)


def assert_first_term(cluster, leader):
    term = cluster.status(leader)["term"]
    assert term == 1, f"the leader of term 1 was replaced: the term is {term}"


def load(port, command, size, requests, clients):
    """Returns operations per second, and the p50 and p99 latency in ms."""
    flags = ["-t", command.lower(), "-d", size, "-n", requests, "-c", clients, "-r", 100, "--csv"]
    output = run("redis-benchmark", "-p", port, *flags)
    rows = [row for row in csv.reader(output.splitlines()) if row[:1] == [command]]
    assert rows, f"redis-benchmark printed no result: {output}"
    return float(rows[0][1]), f"{rows[0][4]}, {rows[0][6]}"


def measure_values(cluster, _):
    file = cluster.directory / "disk"
    code, _, report = capture("env", "LC_ALL=C", "dd", "if=/dev/zero", f"of={file}", "bs=4M", "count=64", "oflag=dsync")
    assert code == 0, report
    file.unlink()
    written, seconds = map(float, re.search(r"(\d+) bytes .* copied, (\S+) s", report).groups())
    print_header("bytes of a value", "clients", "writes/s", "all nodes write, MB/s", "reads/s", "read, MB/s")
    with group(cluster, 3) as leader:
        port = cluster.client_port(leader)
        for size, clients, requests in VALUE_LOADS:
            # A warm-up: memory and files are reused after a snapshot; until then a node waits for their allocation.
            load(port, "SET", size, requests, clients)
            writes, _ = load(port, "SET", size, requests, clients)
            reads, _ = load(port, "GET", size, requests * 5, clients)
            print_row(size, clients, int(writes), int(3 * writes * size / 1e6), int(reads), int(reads * size / 1e6))
        print(f"the disk alone, 4 MiB at a time: {int(written / seconds / 1e6)} MB/s")
        assert_first_term(cluster, leader)


def measure_connections(cluster, _):
    latency = "p50, p99 ms"
    print_header("idle connections", "busy ones", "writes/s", latency, "reads/s", latency, "memory of the leader, MB")
    with group(cluster, 3) as leader, ExitStack() as stack:
        port = cluster.client_port(leader)
        for count in (0, 10000):
            idle = [stack.enter_context(socket.create_connection(("127.0.0.1", port), 60)) for _ in range(count)]
            for busy in (64, 1000):
                results = *load(port, "SET", 128, 100000, busy), *load(port, "GET", 128, 200000, busy)
                print_row(count, busy, *results, memory_mb(cluster.nodes[leader].pid, "VmRSS"))
            for connection in idle:
                connection.sendall(b"PING\r\n")
                assert connection.recv(16) == b"+PONG\r\n", "an idle connection got no reply"
        assert_first_term(cluster, leader)


class Eraft:
    def __init__(self, cluster):
        self.cluster = cluster

    @property
    def process(self):
        return self.cluster.nodes[1]

    def snapshot(self):
        # An unchanged state gets no new snapshot.
        self.cluster.set(1, "changed", "yes")
        began = time.monotonic()
        self.cluster.snapshot(1, self.cluster.start_timeout)
        return time.monotonic() - began

    def stop(self):
        self.cluster.stop(1)

    def start(self):
        """Excludes the election, which takes equally long with any number of keys."""
        self.cluster.start(1)


class Redis:
    def __init__(self, cluster):
        self.cluster = cluster
        self.start()

    def snapshot(self):
        began = time.monotonic()
        assert run("redis-cli", "-p", self.cluster.redis_port, "save") == "OK", "Redis took no snapshot"
        return time.monotonic() - began

    def stop(self):
        assert self.process.poll() is None, "Redis exited unexpectedly"
        self.process.kill()
        self.process.wait()

    def start(self):
        self.process = self.cluster.start_redis("--rdbcompression", "no")


def time_snapshot(side):
    before, _ = cpu_seconds(side.process.pid)
    return side.snapshot(), cpu_seconds(side.process.pid)[0] - before


def time_restart(side):
    side.stop()
    began = time.monotonic()
    side.start()
    return time.monotonic() - began, cpu_seconds(side.process.pid)[0]


def medians(measure, sides):
    """For each side, the median wall-clock and user CPU seconds of three interleaved rounds."""
    rounds = [[measure(side) for side in sides] for _ in range(3)]
    return [
        f"{median(wall for wall, _ in samples):.2f} ({median(cpu for _, cpu in samples):.2f})"
        for samples in zip(*rounds, strict=True)
    ]


def measure_keys(cluster, options):
    print_header("keys", "data, MB", "writes/s", "snapshot, s", "Redis", "start, s", "Redis", "memory, MB", "Redis")
    for count in options.keys:
        cluster.start_timeout = 20 + count // 100000
        with group(cluster, 1, snapshot_every="never"):
            sides = Eraft(cluster), Redis(cluster)
            for port in (cluster.client_port(1), cluster.redis_port):
                keys.fill(port, count)
            writes, _ = load(cluster.client_port(1), "SET", 128, 50000, 64)
            # Snapshots come first: a restart lays the values out in order, which would flatter the next snapshot.
            times = *medians(time_snapshot, sides), *medians(time_restart, sides)
            memory = [memory_mb(side.process.pid, "VmRSS") for side in sides]
            print_row(count, count * 262 // 1000000, int(writes), *times, *memory)
            sides[1].stop()
            (cluster.directory / "dump.rdb").unlink()


TABLES = {"values": measure_values, "connections": measure_connections, "keys": measure_keys}


def pytest_generate_tests(metafunc):
    only = options_of(metafunc.config, metafunc.module).only
    metafunc.parametrize("table", [only] if only else list(TABLES))


def test_scale(cluster, options, table):
    require("redis-benchmark", "redis-cli", remedy="run scripts/setup/system.sh clients")
    TABLES[table](cluster, options)
