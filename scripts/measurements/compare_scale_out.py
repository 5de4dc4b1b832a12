"""Measures how much a joining replica slows a half-loaded group, and how long it takes to be ready.

Three voters and the joiner each run in a network namespace, with egress shaped by the kernel (`tc-tbf`) and default
settings. Unshaped clients send an open loop of Poisson arrivals that fills half of the leader's NIC: 98 % linearizable
reads, spread evenly over the voters, and 2 % writes to the leader. After an undisturbed period an observer joins; it is
stopped again, and a learner joins. etcd has no observers, and only adds a learner, which gets the log rather than a
snapshot: by default etcd does not compact so few entries. The systems run one after another, and each period starts
once the nodes have stopped writing to disk.

  p99    of the operations that were due between the request to join and readiness, from their intended start; an error
         or 5 s without a reply is a failure, and counts as 5 s
  ready  from the request, including the start of the process, until the joiner has applied the index that the leader
         had committed at the request
  ideal  the bytes of all keys and values, divided by the spare bandwidth of the source: its rate minus its egress in
         the undisturbed period, less TCP/IP and Ethernet headers. The source is the voter that sent the most bytes
         beyond the foreground load

The aims are a p99 within 1.5 times the undisturbed one, and readiness within twice the ideal time. They are reported,
and do not affect the exit code. A p99 ratio below 1 / 1.5 is inconclusive, because the baseline was disturbed.
A smoke test: --megabytes 5 --mbit 100 --seconds 2

Needs root and iproute2. TMPDIR (default: /tmp) must be on a disk, not in memory. etcd is installed with apt if missing.
"""

import gc
import json
import os
import random
import sys
import time

from harness.etcd import ETCD_PACKAGES, VOTERS, EtcdGroup, GrpcClient, etcd_version
from harness.load import Operation, RespClient, closed_loop, latency_ms, open_loop
from harness.options import Parser, executable_file, integer
from harness.processes import ERAFT, install_missing_programs, run, wait_until
from harness.reports import MachineLoad, cell, print_columns, ratio, require_disk
from harness.shaping import PAYLOAD_SHARE, ShapedCluster, bytes_per_second, tbf_parameters

JOINERS = {"observer": 4, "learner": 5}
KEY_BYTES, VALUE_BYTES = 12, 32768
WRITE_SHARE = 0.02
UTILISATION = 0.5
P99_AIM, READY_AIM = 1.5, 2
WARM_UP_SECONDS = 2
POLL_SECONDS = 0.1
VERDICTS = {True: "met", False: "missed", None: "inconclusive"}


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_argument("--against", type=executable_file, metavar="OLD_ERAFT", help="also measure this executable")
    parser.add_argument("--no-etcd", action="store_true", help="do not measure etcd")
    # etcd's default quota is 2 GiB.
    parser.add_integer("--megabytes", 300, "the size of the state", most=1500)
    parser.add_integer("--mbit", 300, "the egress of each node in Mbit/s", least=10, most=10000)
    parser.add_integer("--seconds", 10, "the duration of the undisturbed period", least=2, most=600)
    timeout = "the seconds after which a join is abandoned (default: three times the ideal time, at least 15)"
    parser.add_argument("--timeout", type=integer(1, 3600), metavar="N", help=timeout)
    parser.add_congestion()
    parser.add_json()
    options = parser.parse_args(arguments)
    spare = bytes_per_second(options.mbit) * PAYLOAD_SHARE * (1 - UTILISATION)
    options.timeout = options.timeout or max(15, round(3 * options.megabytes * 1e6 / spare))
    return options


class Eraft:
    roles = ("observer", "learner")

    def __init__(self, cluster, program):
        self.cluster, self.program, self.admin = cluster, program, None
        cluster.create("--voters", 3, "--observers", 1, "--spares", 1, program=program)
        cluster.start(*VOTERS, create=True, program=program)
        self.version = run(program, "--version")

    def connect(self, node):
        return RespClient(self.cluster.host(node), self.cluster.client_port(node))

    def wait_for_leader(self):
        return self.cluster.wait_for_leader(60)

    def committed(self, node):
        return self.cluster.status(node).get("commit_index", 0)

    def applied(self, node):
        return self.cluster.status(node).get("applied_index", 0)

    def elections(self):
        return max(self.cluster.status(node).get("term", 0) for node in VOTERS)

    def join(self, role, node):
        cluster = self.cluster
        cluster.start(node, create=role == "learner", program=self.program)
        if role == "learner":
            # The command runs until the learner has caught up.
            add = [self.program, "admin", "add", "--config", cluster.node_file(1), "--learner"]
            address = f"{cluster.host(node)}:{cluster.peer_port(node)}"
            self.admin = cluster.spawn("admin-add", *cluster.command_prefix(node), *add, node, address)

    def join_failure(self, node):
        if self.cluster.nodes[node].poll() is not None:
            return "exited"
        return "rejected" if self.admin and self.admin.poll() else None

    def stop(self, node):
        process = self.cluster.nodes.pop(node)
        process.kill()
        process.wait()
        self.cluster.assert_running()


class Etcd(EtcdGroup):
    roles = ("learner",)

    def __init__(self, cluster):
        super().__init__(cluster)
        self.version, self.learner = etcd_version(), None

    def connect(self, node):
        return GrpcClient(self.cluster.host(node), self.client_port(node))

    def committed(self, node):
        return self.metric(node, "proposals_committed_total")

    def applied(self, node):
        return self.metric(node, "proposals_applied_total")

    def elections(self):
        return max(self.metric(node, "leader_changes_seen_total") for node in VOTERS)

    def join(self, role, node):
        if self.add_learner(node):
            self.learner = self.processes[-1]

    def join_failure(self, node):
        if not self.learner:
            return "rejected"
        return None if self.learner.poll() is None else "exited"

    def stop(self, node):
        if self.learner:
            self.learner.kill()


def key(number):
    return b"key:%08d" % number


def summarise(samples):
    latencies = {"p50_ms": latency_ms(samples, 0.5), "p99_ms": latency_ms(samples, 0.99)}
    return {"operations": len(samples), "failures": sum(not sample.ok for sample in samples)} | latencies


class Benchmark:
    def __init__(self, cluster, system, options):
        self.cluster, self.system, self.options = cluster, system, options
        self.keys = round(options.megabytes * 1e6 / (KEY_BYTES + VALUE_BYTES))
        self.capacity = bytes_per_second(options.mbit)
        # The leader sends a third of the reads, and every write to two followers.
        leader_bytes = VALUE_BYTES * ((1 - WRITE_SHARE) / 3 + 2 * WRITE_SHARE)
        self.rate = UTILISATION * self.capacity * PAYLOAD_SHARE / leader_bytes

    def fill(self):
        generator, leader = random.Random(1), self.system.wait_for_leader()
        missing, deadline = range(self.keys), time.monotonic() + 60 + self.options.megabytes / 2

        def is_late(_=None):
            return time.monotonic() > deadline

        # Batches, so that a failure on a busy machine repeats little.
        while missing:
            assert not is_late(), f"loading the state timed out with {len(missing)} keys to go"
            writes = (Operation(key(number), generator.randbytes(VALUE_BYTES)) for number in missing[:500])
            samples = closed_loop(self.system.connect(leader), writes, 32, is_late)
            if sum(sample.ok for sample in samples) == len(missing[:500]):
                missing = missing[500:]
            else:
                time.sleep(0.2)
                leader = self.system.wait_for_leader()
        index = self.system.committed(leader)
        assert index > 0, "the leader does not report its commit index"
        wait_until(lambda: all(self.system.applied(node) >= index for node in VOTERS), "a voter lags", 60)

    def start_load(self, leader):
        def load(should_finish):
            # A collection would delay arrivals.
            gc.disable()
            # A RESP read waits for the earlier writes of its connection, so writes have their own.
            readers, writer = [self.system.connect(node) for node in VOTERS], self.system.connect(leader)
            generator = random.Random(2)

            def arrivals():
                while True:
                    gap, name = generator.expovariate(self.rate), key(generator.randrange(self.keys))
                    if generator.random() < WRITE_SHARE:
                        yield gap, writer, Operation(name, generator.randbytes(VALUE_BYTES))
                    else:
                        yield gap, generator.choice(readers), Operation(name)

            return open_loop([*readers, writer], arrivals(), should_finish)

        # A snapshot of the loaded state would inflate the undisturbed p99, and so flatter every ratio.
        self.cluster.wait_for_idle_disk()
        task = self.cluster.background(load)
        time.sleep(WARM_UP_SECONDS)
        return task

    def measure_undisturbed(self):
        leader = self.system.wait_for_leader()
        load = self.start_load(leader)
        before, start = self.cluster.sent_bytes(), time.monotonic()
        time.sleep(self.options.seconds)
        after, end = self.cluster.sent_bytes(), time.monotonic()
        samples = [sample for sample in load.finish() if start <= sample.intended < end]
        busy = {node: round((after[node] - before[node]) / (end - start) / self.capacity, 3) for node in VOTERS}
        return summarise(samples) | {"leader": leader, "nic_utilisation": busy}

    def wait_until_ready(self, node, index, deadline):
        """Returns the outcome."""
        while self.system.applied(node) < index:
            if failure := self.system.join_failure(node):
                return failure
            if time.monotonic() > deadline:
                return "timed out"
            time.sleep(POLL_SECONDS)
        return "ready"

    def find_source(self, leader, sent, completed):
        extra = {node: sent[node] * PAYLOAD_SHARE for node in VOTERS}
        nodes = {self.cluster.host(node): node for node in VOTERS}
        for sample in completed:
            extra[leader if sample.is_write else nodes[sample.host]] -= VALUE_BYTES * (2 if sample.is_write else 1)
        return max(extra, key=extra.get)

    def measure_join(self, role, undisturbed):
        cluster, system, node = self.cluster, self.system, JOINERS[role]
        leader = system.wait_for_leader()
        load = self.start_load(leader)
        elections, before = system.elections(), cluster.sent_bytes()
        index = wait_until(lambda: system.committed(leader), "the leader does not report its commit index", 10)
        start = time.monotonic()
        system.join(role, node)
        outcome = self.wait_until_ready(node, index, start + self.options.timeout)
        end, after, received = time.monotonic(), cluster.sent_bytes(), cluster.received_bytes(node)
        samples = load.finish()
        system.stop(node)

        sent = {voter: after[voter] - before[voter] for voter in VOTERS}
        source = self.find_source(leader, sent, (it for it in samples if it.ok and start <= it.ended < end))
        spare = self.capacity * PAYLOAD_SHARE * (1 - undisturbed["nic_utilisation"][source])
        ideal = ratio(self.keys * (KEY_BYTES + VALUE_BYTES), max(0, spare))
        ready = round(end - start, 3) if outcome == "ready" else None
        row = {"role": role, "outcome": outcome, "seconds": round(end - start, 3)}
        row |= summarise([sample for sample in samples if start <= sample.intended < end])
        row |= {"p99_ratio": ratio(row["p99_ms"], undisturbed["p99_ms"])}
        row |= {"ready_s": ready, "ideal_s": ideal, "ready_ratio": ratio(ready, ideal)}
        row |= {"leader": leader, "source": source, "received_bytes": received}
        row["elections"] = max(0, system.elections() - elections)
        row["meets_p99_aim"] = meets_p99_aim(row["p99_ratio"])
        row["meets_ready_aim"] = row["ready_ratio"] is not None and row["ready_ratio"] <= READY_AIM
        return row


def measure(name, start_system, directory, options):
    def progress(text):
        print(f"{name}: {text}", file=sys.stderr)

    with ShapedCluster(directory / name, max(JOINERS.values()), options.mbit, options.congestion) as cluster:
        system = start_system(cluster)
        benchmark = Benchmark(cluster, system, options)
        progress(f"loading {benchmark.keys} keys")
        benchmark.fill()
        cluster.shape()
        progress(f"{benchmark.rate:.0f} operations/s, undisturbed")
        undisturbed = benchmark.measure_undisturbed()
        joins = []
        for role in system.roles:
            progress(f"the {role} joins")
            joins.append(benchmark.measure_join(role, undisturbed))
        drops = sum(cluster.qdisc(node)["drops"] for node in cluster.hosts)
    result = {"system": name, "version": system.version, "operations_per_second": round(benchmark.rate, 1)}
    return result | {"undisturbed": undisturbed, "joins": joins, "shaper_drops": drops}


def meets_p99_aim(p99_ratio):
    """None if the join seems to lower the p99: then something else disturbed the baseline."""
    if p99_ratio is None:
        return False
    return None if p99_ratio < 1 / P99_AIM else p99_ratio <= P99_AIM


def print_tables(systems):
    print("\nUndisturbed")
    table = [["system", "version", "p50 ms", "p99 ms", "failures", "leader's NIC", "followers' NICs"]]
    for system in systems:
        row = system["undisturbed"]
        busy = {node: f"{100 * share:.0f} %" for node, share in row["nic_utilisation"].items()}
        cells = [system["system"], system["version"], cell(row["p50_ms"], ".1f"), cell(row["p99_ms"], ".1f")]
        table.append(
            [*cells, f"{row['failures']}/{row['operations']}", busy.pop(row["leader"]), ", ".join(busy.values())]
        )
    print_columns(table)

    print(f"\nDuring the join. Aims: a p99 ratio of at most {P99_AIM}, and a time ratio of at most {READY_AIM}")
    table = [["system", "joiner", "p50 ms", "p99 ms", "ratio", "aim", "failures", "elections"]]
    table[0] += ["ready s", "ideal s", "ratio", "aim", "source", "received MB"]
    for system in systems:
        for row in system["joins"]:
            aims = [VERDICTS[row[aim]] for aim in ("meets_p99_aim", "meets_ready_aim")]
            ready = (
                f"{row['seconds']:.1f}" if row["outcome"] == "ready" else f"{row['outcome']} at {row['seconds']:.0f}"
            )
            cells = [system["system"], row["role"], cell(row["p50_ms"], ".1f"), cell(row["p99_ms"], ".1f")]
            cells += [cell(row["p99_ratio"], ".2f"), aims[0], f"{row['failures']}/{row['operations']}"]
            cells += [
                str(row["elections"]),
                ready,
                cell(row["ideal_s"], ".1f"),
                cell(row["ready_ratio"], ".2f"),
                aims[1],
            ]
            source = "leader" if row["source"] == row["leader"] else "follower"
            table.append([*cells, source, f"{row['received_bytes'] / 1e6:.0f}"])
    print_columns(table)


def test_scale_out(executable, directory, options):
    require_disk(directory)
    starters = {"eraft": lambda cluster: Eraft(cluster, ERAFT)}
    if options.against:
        starters["old"] = lambda cluster: Eraft(cluster, options.against)
    if not options.no_etcd:
        install_missing_programs(ETCD_PACKAGES)
        starters["etcd"] = Etcd
    machine_load = MachineLoad()
    systems = [measure(name, start, directory, options) for name, start in starters.items()]

    machine = f"Linux {os.uname().release} with {options.congestion}; {machine_load.describe()}"
    if options.json:
        results = {"machine": machine, "tbf": tbf_parameters(options.mbit), "megabytes": options.megabytes}
        results |= {"value_bytes": VALUE_BYTES, "write_share": WRITE_SHARE, "timeout_s": options.timeout}
        options.json.write_text(json.dumps(results | {"systems": systems}, indent=2) + "\n")
    print(machine)
    print(f"{options.megabytes} MB of state, {options.mbit} Mbit/s per node", end=", ")
    print(f"{systems[0]['operations_per_second']:.0f} operations/s on values of {VALUE_BYTES // 1024} KiB")
    print_tables(systems)
