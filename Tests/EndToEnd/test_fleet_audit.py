"""Measures a real leader's egress with 0, 1 and 2 secretaries, then revokes a secretary and an observer under load.

Five voters run at two sites. The formula for the egress is one copy of the log per secretary and per follower without
one. The kernel's socket counters (`ss -ti`) must be within 5 % of it, and the leader's own count within 1 % of the
kernel's. Revocations, with and without notice, must cause no election, no lost write and no stall above 1.5 s, and the
history must be linearizable.
"""

import json
import signal
import time

from harness import monitors
from harness.history import Recorder, Workload
from harness.options import Parser
from harness.processes import ERAFT, capture, require, step, wait_until

# Sites a and b alternate: voters 1 (a) to 5 (a), secretaries 6 (b) and 7 (a), observer 8 (b).
VOTERS = (1, 2, 3, 4, 5)
LEADER, SECRETARY, OTHER_SECRETARY, OBSERVER = 1, 6, 7, 8
RELAYED_FOLLOWERS = (2, 4)
#: The leader waits three heartbeats for a secretary that vanishes without notice; the rest allows for a busy machine.
MAX_STALL_MS = 1500


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_integer("--seconds", 10, "the duration of each measurement")
    parser.add_integer("--seed", 1, "selects the operations; timing still depends on the machine")
    parser.add_integer("--clients", 8, "closed-loop clients, at the leader and the observer")
    parser.add_integer("--value", 16384, "bytes per value; framing overhead weighs more on smaller ones")
    parser.add_json()
    return parser.parse_args(arguments)


def wait_for_secretaries(cluster, *secretaries):
    expected = "active secretaries: " + ", ".join(f"{node} (serves 2)" for node in secretaries)

    def status():
        return "".join(capture(ERAFT, "admin", "status", "--config", cluster.node_file(1))[1:])

    wait_until(lambda: expected in status(), lambda: f"expected {expected}, found {status()}", 10, 0.05)


def role_changes(cluster):
    """Counts elections, including lost ones."""
    return sum((cluster.directory / f"node-{node}.log").read_text().count("role changed") for node in VOTERS)


def measure_egress(cluster, seconds, secretaries, unassigned):
    rates = monitors.egress(cluster, LEADER, sorted(cluster.nodes.keys() - {LEADER, OBSERVER}), seconds)
    assert min(rates["log"], rates["kernel"]) > 0, "nothing was written during the measurement"
    formula = (secretaries + unassigned) * rates["log"]
    ratios = {"ratio": rates["kernel"] / formula, "agreement": rates["counted"] / rates["kernel"]}
    return {"secretaries": secretaries, "unassigned": unassigned, "formula": formula} | rates | ratios


def revoke_and_restart(cluster, node, notice):
    monitor = cluster.background(lambda finish: monitors.apply_stalls(cluster, [LEADER, *RELAYED_FOLLOWERS], finish))
    time.sleep(1)
    if notice:
        cluster.nodes[node].send_signal(signal.SIGUSR1)
        time.sleep(1)
    cluster.kill(node)
    time.sleep(2)
    stalls = monitor.finish()
    cluster.start(node)
    return {"node": node, "notice": notice, "longest_without_progress_ms": stalls}


def report_egress(rows):
    """Prints the table and yields the problems."""
    print("\n| secretaries | direct followers | log, MB/s | formula, MB/s | sockets, MB/s ", end="")
    print("| sockets / formula | counted / sockets |\n" + "| --- " * 7 + "|")
    for row in rows:
        rates = " | ".join(f"{row[name] / 1e6:.3f}" for name in ("log", "formula", "kernel"))
        print(f"| {row['secretaries']} | {row['unassigned']} | {rates} | {row['ratio']:.3f} | {row['agreement']:.4f} |")
        if abs(row["ratio"] - 1) > 0.05:
            yield f"{row['secretaries']} secretaries: the socket counters are not within 5 % of the formula"
        if abs(row["agreement"] - 1) > 0.01:
            yield f"{row['secretaries']} secretaries: the leader's count is not within 1 % of the kernel's"


def report_revocations(rows):
    """Prints the table and yields the problems."""
    print("\n| revoked | notice | longest stall of the leader | of the followers at its site |\n" + "| --- " * 4 + "|")
    for row in rows:
        stalls, role = row["longest_without_progress_ms"], "secretary" if row["node"] == SECRETARY else "observer"
        followers = max(stalls[node] for node in RELAYED_FOLLOWERS)
        print(f"| {role} | {'1 s' if row['notice'] else 'none'} | {stalls[LEADER]} ms | {followers} ms |")
        if max(stalls.values()) > MAX_STALL_MS:
            yield f"a voter stalled for more than {MAX_STALL_MS} ms when the {role} was revoked"


def test_egress_and_revocations(cluster, options):
    require("ss", remedy="install iproute2")
    cluster.create("--voters", 5, "--secretaries", 2, "--observers", 1, "--sites", "a,b", "--snapshot-every", 10000)
    cluster.start(*VOTERS, create=True)
    cluster.start(OBSERVER)
    if cluster.wait_for_leader() != LEADER:
        cluster.admin("transfer", LEADER)
        wait_until(lambda: cluster.wait_for_leader() == LEADER, f"node {LEADER} is not the leader", interval=0.05)
    nodes = [LEADER, OBSERVER]
    workload = Workload("fleet-audit", nodes, options.seed, options.clients, value_bytes=options.value, pause=0.02)
    recorder = Recorder(cluster, workload)
    time.sleep(1)
    changes_before = role_changes(cluster)
    assert changes_before > 0, "the logs do not show the first election, so later ones cannot be counted"

    step(f"The leader's egress, {options.seconds} s per row")
    egress = [measure_egress(cluster, options.seconds, secretaries=0, unassigned=4)]
    secretaries = []
    for secretary, unassigned in ((SECRETARY, 2), (OTHER_SECRETARY, 0)):
        cluster.start(secretary)
        secretaries.append(secretary)
        wait_for_secretaries(cluster, *secretaries)
        time.sleep(0.5)
        egress.append(measure_egress(cluster, options.seconds, len(secretaries), unassigned))

    step("A secretary and an observer are revoked, with and without notice")
    revocations = []
    for notice in (True, False):
        revocations.append(revoke_and_restart(cluster, SECRETARY, notice))
        wait_for_secretaries(cluster, *secretaries)
        revocations.append(revoke_and_restart(cluster, OBSERVER, notice))
    time.sleep(1)

    audit = recorder.audit()
    elections = role_changes(cluster) - changes_before
    problems = [*report_egress(egress), *report_revocations(revocations)]
    counts = audit.counts
    print(f"\n{counts.get('writes_ok', 0)} writes and {counts.get('reads_ok', 0)} reads; {elections} elections")
    if elections:
        problems.append("an election was started")
    if options.json:
        results = {"egress": egress, "revocations": revocations, "elections": elections, "check_code": audit.check_code}
        options.json.write_text(json.dumps(results | counts, indent=2) + "\n")
    audit.assert_passed()
    assert not problems, "; ".join(problems)
    print("\nPassed: the leader's egress matches the formula, and the revocations caused no disruption.")
