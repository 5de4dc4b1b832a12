"""Compares three eraft voters with three etcd members on this machine.

Both run on loopback with durable writes to the same disk. The load is a closed loop of N connections to the leader,
with one key and 128-byte values. For each load both sides are warmed up and then measured interleaved (A B A B ...), so
that other work on the machine affects both. Throughput and latency are the client's; CPU time per operation is the user
and system time of the three servers, divided by the operations. One Redis with `appendfsync always` is measured too: it
does not replicate, and so shows the limit set by the client, the sockets and the disk.

Unavoidable differences: redis-benchmark drives eraft over RESP, and h2load drives etcd with unary gRPC calls (one
HTTP/2 connection per client, one stream at a time), which are larger and cost more to parse. Both clients are
single-threaded and share the CPUs with the servers. etcd keeps every revision of a key; eraft keeps the latest value.

TMPDIR (default: /tmp) must be on a disk, not in memory. Missing programs are installed with apt.
"""

import argparse
import json
import re
import sys
from statistics import median

import pytest

from harness.cluster import Cluster
from harness.etcd import ETCD_PACKAGES, EtcdGroup, etcd_version, grpc_request
from harness.load import Operation
from harness.options import Parser, executable_file, integers
from harness.processes import ERAFT, cpu_seconds, install_missing_programs, run
from harness.reports import MachineLoad, cell, print_columns, ratio, require_disk

KEY = "key:__rand_int__"
VALUE_BYTES = 128
PACKAGES = ETCD_PACKAGES | {"h2load": "nghttp2-client", "redis-benchmark": "redis-tools"}
#: With their formats in the table.
METRICS = {"per_second": ".0f", "p50_ms": ".3f", "p99_ms": ".3f", "cpu_us_per_operation": ".1f"}
DIFFERENCES = [
    "clients: redis-benchmark (Redis' protocol) drives eraft, h2load (gRPC over HTTP/2) drives etcd",
    "both clients run in one thread on the servers' machine and share its CPUs with them",
    "etcd keeps all revisions of the key, eraft its newest value",
]


def parse(arguments):
    def drift(text):
        if not re.fullmatch("[0-9]+ppm", text):
            raise argparse.ArgumentTypeError(f"found '{text}', expected a drift such as 200ppm")
        return text

    parser = Parser(__doc__)
    parser.add_json(required=True)
    parser.add_argument("--against", type=executable_file, metavar="OLD_ERAFT", help="also measure this executable")
    parser.add_integer("--seconds", 5, "the approximate duration of each measurement")
    clients = 'the numbers of connections (default: "%(default)s")'
    parser.add_argument("--clients", type=integers, default="1 16 64 256", metavar="LIST", help=clients)
    parser.add_integer("--rounds", 3, "measurements per side; the median is reported")
    parser.add_argument("--read-batch", metavar="TIME", help="eraft's group.read_batch, such as 0ms")
    parser.add_argument("--busy-poll", metavar="TIME", help="eraft's group.busy_poll")
    lease = "eraft reads by lease, with this clock drift bound, such as 200ppm; etcd still asks a quorum"
    parser.add_argument("--lease", type=drift, metavar="DRIFT", help=lease)
    return parser.parse_args(arguments)


class RespServer:
    def __init__(self, port, processes):
        self.port, self.processes = port, processes

    def drive(self, operation, connections, count):
        """Returns operations per second, and the p50 and p99 latency in ms."""
        load = ["-t", "set" if operation == "write" else "get", "-c", connections, "-n", count, "-d", VALUE_BYTES]
        fields = run("redis-benchmark", "-p", self.port, *load, "--csv").splitlines()[1].replace('"', "").split(",")
        return float(fields[1]), float(fields[4]), float(fields[6])


class Etcd(EtcdGroup):
    def __init__(self, cluster):
        super().__init__(cluster)
        self.directory = cluster.directory
        self.leader = self.client_url(self.wait_for_leader())
        for value in (b"x" * VALUE_BYTES, None):
            call, message = grpc_request(Operation(KEY.encode(), value))
            (self.directory / f"{call}.grpc").write_bytes(message)

    def revision(self):
        return json.loads(run(*self.etcdctl, "get", "revision-only", "-w", "json"))["header"]["revision"]

    def drive(self, operation, connections, count):
        """Returns operations per second, and the p50 and p99 latency in ms."""
        call, log = "Put" if operation == "write" else "Range", self.directory / "latencies"
        before = self.revision() if operation == "write" else None
        log.unlink(missing_ok=True)
        request = [f"--data={self.directory}/{call}.grpc", "-H", "content-type: application/grpc", "-H", "te: trailers"]
        load = ["-c", connections, "-m", 1, "-t", 1, "-n", count, f"--log-file={log}"]
        report = run("h2load", *request, *load, f"{self.leader}/etcdserverpb.KV/{call}")
        rows = [line.split("\t") for line in log.read_text().splitlines()]
        assert len(rows) == count, f"h2load: {len(rows)} responses to {count} requests"
        assert all(row[1] == "200" for row in rows), "h2load: some responses are not 200"
        # HTTP 200 does not mean that the call succeeded: puts must raise the revision, and ranges return the value.
        if operation == "write":
            assert self.revision() - before == count, f"etcd did not apply {count} puts"
        else:
            received = int(re.search(r"\((\d+)\) data", report)[1])
            assert received >= count * VALUE_BYTES, f"h2load: {received} bytes for {count} reads"
        times = sorted(int(row[2]) / 1000 for row in rows)
        rate = float(re.search(r"finished in [^,]*, ([0-9.]+) req/s", report)[1])
        return rate, times[count // 2], times[count * 99 // 100]


def warm_up(side, operation, connections, seconds):
    """Returns the number of operations that takes about `seconds`."""
    count = connections * 20 + 400
    for duration in (1, seconds):
        count = max(count, int(side.drive(operation, connections, count)[0] * duration))
    return count


def measure(side, operation, connections, count):
    def cpu():
        return sum(sum(cpu_seconds(process.pid)) for process in side.processes)

    before = cpu()
    results = side.drive(operation, connections, count)
    return (*results, (cpu() - before) * 1e6 / count)


def compare(sides, operation, connections, options):
    counts = {name: warm_up(side, operation, connections, options.seconds) for name, side in sides.items()}
    # The order alternates, so that no side always inherits the same side's background work.
    orders = [list(sides)[:: -1 if number % 2 else 1] for number in range(options.rounds)]
    rounds = [{name: measure(sides[name], operation, connections, counts[name]) for name in order} for order in orders]
    print(f"{operation}: measured at {connections} connections", file=sys.stderr)
    row = {"load": f"{operation}-{connections}", "operation": operation, "connections": connections}
    for name in sides:
        columns = dict(zip(METRICS, zip(*(each[name] for each in rounds), strict=True), strict=True))
        row[name] = {metric: round(median(column), 4) for metric, column in columns.items()}
        row[name]["runs_per_second"] = [round(rate, 1) for rate in columns["per_second"]]
    row["ratio"] = {it: round(row["ours"][it] / row["etcd"][it], 4) if row["etcd"][it] else None for it in METRICS}
    return row


def print_table(loads):
    titles = [text for title in ("ops/s", "p50 ms", "p99 ms", "CPU us/op") for text in (title, "etcd", "ratio")]
    rows = [["load", *titles, "Redis ops/s", "CPU us/op"]]
    for load in loads:
        cells = [load["load"]]
        for metric, form in METRICS.items():
            cells += [format(load[side][metric], form) for side in ("ours", "etcd")]
            cells.append(cell(load["ratio"][metric], ".2f"))
        rows.append([*cells, f"{load['redis']['per_second']:.0f}", f"{load['redis']['cpu_us_per_operation']:.1f}"])
    print_columns(rows)


def print_ratios_to_old(loads):
    rows = [["load", "ops/s", "p50", "p99", "CPU/op", "ops/s by round"]]
    for load in loads:
        ours, old = load["ours"], load["old"]
        cells = [cell(ratio(ours[metric], old[metric]), ".2f") for metric in METRICS]
        rounds = [new / before for new, before in zip(ours["runs_per_second"], old["runs_per_second"], strict=True)]
        rows.append([load["load"], *cells, f"{min(rounds):.2f} to {max(rounds):.2f}"])
    print_columns(rows)


def start_eraft(cluster, program, options):
    cluster.create("--voters", 3, program=program)
    lease = options.lease and f"{{lease: {options.lease}}}"
    settings = {"read_batch": options.read_batch, "busy_poll": options.busy_poll, "read_confirmation": lease}
    cluster.configure(**{key: value for key, value in settings.items() if value})
    cluster.start(1, 2, 3, create=True, program=program)
    return RespServer(cluster.client_port(cluster.wait_for_leader()), list(cluster.nodes.values()))


@pytest.fixture
def old_cluster(cluster):
    with Cluster(cluster.directory / "old") as made:
        # The ports of nodes 6 to 8, which the first cluster does not use.
        made.base = cluster.peer_port(5)
        yield made


def test_against_etcd(cluster, old_cluster, options):
    install_missing_programs(PACKAGES)
    require_disk(cluster.directory)
    sides = {"ours": start_eraft(cluster, ERAFT, options)}
    if options.against:
        sides["old"] = start_eraft(old_cluster, options.against, options)
    etcd = Etcd(cluster)
    redis = RespServer(cluster.redis_port, [cluster.start_redis("--appendonly", "yes", "--appendfsync", "always")])
    versions = f"eraft{' with leases' if options.lease else ''} against etcd {etcd_version()}"

    etcd.drive("write", 1, 10)
    assert run(*etcd.etcdctl, "get", KEY, "--print-value-only") == "x" * VALUE_BYTES, "etcd does not have the value"
    machine_load = MachineLoad()
    sides |= {"etcd": etcd, "redis": redis}
    loads = [compare(sides, operation, count, options) for operation in ("write", "read") for count in options.clients]
    machine = machine_load.describe()

    results = {"machine": machine, "versions": versions, "seconds": options.seconds, "rounds": options.rounds}
    results |= {"value_bytes": VALUE_BYTES, "differences": DIFFERENCES, "loads": loads}
    options.json.write_text(json.dumps(results, indent=2) + "\n")
    print(f"{versions}; {machine}")
    print(f"medians of {options.rounds} interleaved runs of about {options.seconds} s", end="; ")
    print(f"{VALUE_BYTES}-byte values; reads are linearizable")
    print("differences:", *DIFFERENCES, sep="\n  ", end="\n\n")
    print_table(loads)
    if options.against:
        print(f"\nratios to version {run(options.against, '--version')}")
        print_ratios_to_old(loads)
