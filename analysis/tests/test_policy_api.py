"""`eraft_policy`: the typed API."""

import inspect
import json
import os
import subprocess
import sys
import typing

import pytest
from benchmark import ERAFT, HEADROOM, ROOT, SCENARIOS, needs_program

import eraft_policy
from eraft_analysis.traces.cells import table
from eraft_policy import Observation, Policy
from eraft_policy.observation import Outcome, Record

SPEC = SCENARIOS / "flash-crowd.yaml"


class Listener(Policy):
    wake = ("notice",)
    limit = 1

    def decide(self, seen):
        print("thinking")
        return [{"events": [event.kind for event in seen.events], "limit": self.limit}]


def line(trigger, *events, **params):
    return json.dumps({"trigger": trigger, "events": [{"kind": k} for k in events], "outcomes": [], "params": params})


def test_only_subscribed_events_wake_a_policy_and_none_is_lost(capsys):
    policy = Listener()
    assert policy.respond(line("ready", "ready", limit=2)) == []
    assert policy.respond(line("ready", "ready", "notice")) == [{"events": ["ready", "ready", "notice"], "limit": 2}]
    assert policy.respond(line("epoch")) == [{"events": [], "limit": 2}]
    assert capsys.readouterr() == ("", "thinking\nthinking\n")


def test_an_unknown_parameter_is_an_error():
    with pytest.raises(SystemExit, match=r"found limt, expected an attribute of Listener: \['limit'\]"):
        Listener().respond(line("epoch", limt=2))


@pytest.mark.parametrize(
    ("members", "observers", "roles"),
    [(True, True, ["voter", "observer"]), (False, True, ["observer"]), (False, False, [])],
)
def test_replicas_are_the_nodes_that_get_reads(members, observers, roles):
    node = {
        "site": "a",
        "state": "running",
        "dismissed": False,
        "revoked_at_seconds": None,
        "rebalance_at_seconds": None,
    }
    nodes = [{**node, "role": role} for role in ("voter", "secretary", "observer")]
    routing = {"members_serve_reads": members, "observers_serve_reads": observers}
    seen = Observation({"sites": [{"name": "a"}], "nodes": nodes, **routing})
    assert [node.role for node in seen.replicas(seen.sites[0])] == roles


def test_it_needs_only_the_standard_library():
    subprocess.run([sys.executable, "-S", "-c", "import eraft_policy"], cwd=ROOT / "analysis", check=True)


def run(out, *command):
    policy = json.dumps({"name": "external", "wake": "all", "command": [sys.executable, *command], "timeout": "60s"})
    subprocess.run([ERAFT, "run", SPEC, f"--set=policy={policy}", f"--out={out}"], check=True, capture_output=True)
    return out


@pytest.fixture(scope="module")
def recorded_run(tmp_path_factory):
    return run(tmp_path_factory.mktemp("api") / "run", str(HEADROOM))


@needs_program
def test_the_annotations_are_the_protocol(recorded_run):
    def check(record):
        declared = set(typing.get_type_hints(type(record))) - {"_nested"}
        assert declared <= set(vars(record)) if isinstance(record, Outcome) else declared == set(vars(record))
        for value in vars(record).values():
            for item in value if isinstance(value, list) else [value]:
                if isinstance(item, Record):
                    check(item)

    for text in (recorded_run / "observations.jsonl").read_text().splitlines()[::5]:
        check(Observation(json.loads(text)))


@needs_program
def test_a_decision_is_replayed_under_the_debugger(recorded_run):
    replies = [json.loads(text) for text in (recorded_run / "replies.jsonl").read_text().splitlines()]
    number = next(index for index, reply in enumerate(replies) if reply and index > 10)
    command = [sys.executable, HEADROOM, "--replay", recorded_run, "--decision"]
    output = subprocess.run([*command, str(number)], input="p -seen.decision\nc\n", capture_output=True, text=True)
    assert f"(Pdb) -{number}\n" in output.stdout
    repeated = json.loads(output.stdout.rpartition("(Pdb) ")[2])
    assert [action["reason"] for action in repeated] == [action["reason"] for action in replies[number]]
    assert subprocess.run([*command, "9999"], capture_output=True).returncode == 2


@needs_program
def test_replaying_an_unhandled_wake_up_is_an_error(recorded_run, tmp_path):
    first = json.loads((recorded_run / "observations.jsonl").read_text().splitlines()[0])
    (tmp_path / "observations.jsonl").write_text(json.dumps(first | {"trigger": "leader-change", "events": []}))
    command = [sys.executable, HEADROOM, "--replay", tmp_path, "--decision", "0"]
    output = subprocess.run(command, input="", capture_output=True, text=True)
    assert output.returncode == 2
    assert "leader-change is not in" in output.stderr


LEASES = """
name: leases
duration: 12s
sites: [us-east-1, eu-central-1]
group: {voters: {us-east-1: 1}, learners: {eu-central-1: 1}, read_leases: {drift: 200ppm, sites: []}}
clients: {read_from: nearest}
workload:
  - {sites: [eu-central-1], mix: {read: 9, update: 1}, rate: 100/s}
  - {from: 6s, mix: {read: 1, update: 9}}
faults: [{at: 2s, revoke: eu-central-1.0, notice: 2min}]
"""


@needs_program
@pytest.mark.parametrize("world", ["simulated", "local"])
def test_a_distant_site_holds_a_lease_only_while_it_mostly_reads(tmp_path, world):
    command = [sys.executable, str(HEADROOM.with_name("leases.py"))]
    policy = json.dumps({"name": "external", "epoch": "1s", "command": command, "timeout": "60s"})
    (tmp_path / "spec.yaml").write_text(f"{LEASES}world: {world}\npolicy: {policy}")
    out = tmp_path / "run"
    subprocess.run([ERAFT, "run", tmp_path / "spec.yaml", f"--out={out}"], check=True, capture_output=True)
    actions = table(out / "actions.csv")
    assert [action["target"] for action in actions[-2:]] == ["us-east-1 eu-central-1", "none"]
    assert float(actions[-1]["at_s"]) > 6
    seen = [Observation(json.loads(text)) for text in (out / "observations.jsonl").read_text().splitlines()]
    waits = [round(each.groups[0].commit_round_trip_ms or 0) for each in seen]
    assert (waits[0], max(waits), waits[-1]) == (0, 86, 0)


@needs_program
def test_the_engine_reads_every_action(tmp_path):
    names = [name for name in eraft_policy.__all__ if inspect.isfunction(getattr(eraft_policy, name))]
    source = f"""
import inspect, eraft_policy
class All(eraft_policy.Policy):
    def decide(self, seen):
        values = dict(role="observer", offer=seen.offers[0], node=seen.nodes[0], reason="r", group=0)
        values.update(instance="c5.large", sites=seen.sites, priority=2)
        for action in [getattr(eraft_policy, name) for name in {names} if seen.decision == 3]:
            yield action(*(values[key] for key in inspect.signature(action).parameters))
All().run()
"""
    (tmp_path / "every.py").write_text(source)
    actions = table(run(tmp_path / "run", str(tmp_path / "every.py")) / "actions.csv")
    assert [action["action"] for action in actions] == [name.replace("_", "-") for name in names]


@needs_program
@pytest.mark.parametrize("world", ["simulated", "local"])
def test_leadership_follows_a_policys_priorities(tmp_path, world):
    (tmp_path / "prefer.py").write_text("""
from eraft_policy import Policy, set_priority, transfer_leadership
class Prefer(Policy):
    def decide(self, seen):
        first, _, last = seen.nodes
        if last.priority == 1:
            yield set_priority(last, 5, "preferred")
            yield transfer_leadership(seen.nodes[1], "against the priority")
            yield set_priority(first, 0, "reluctant")
Prefer().run()
""")
    spec = {
        "name": "prefer",
        "duration": "5s",
        "sites": ["us-east-1"],
        "group": {"voters": {"us-east-1": 3}, "leader": "us-east-1"},
        "workload": [{"mix": "ycsb-a", "rate": "20/s"}],
        "policy": {"name": "external", "command": [sys.executable, str(tmp_path / "prefer.py")], "epoch": "1s"},
    }
    (tmp_path / "spec.yaml").write_text(json.dumps(spec))
    command = [ERAFT, "run", tmp_path / "spec.yaml", "--world", world, "--out", tmp_path / "run"]
    subprocess.run(command, check=True, env={**os.environ, "PYTHONPATH": str(ROOT / "analysis")})
    actions = table(tmp_path / "run" / "actions.csv")
    assert [action["refusal"] for action in actions] == ["", "lower-priority", ""]
    assert table(tmp_path / "run" / "elections.csv")[-1]["new_leader"] == "us-east-1.2"
