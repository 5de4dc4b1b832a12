"""One policy file behaves the same under `run`, `evaluate` and Gymnasium."""

import json
import runpy
import shlex
import subprocess
import sys

import pytest
from benchmark import ERAFT, ROOT, SUITE_3, needs_program

import eraft
from eraft._specs import assignments
from eraft_analysis.cli import main
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.measures import measure
from eraft_analysis.traces.cells import table
from eraft_policy.gym import FleetEnv

pytestmark = needs_program

SPEC = """
name: s
duration: 40s
system: geo-raft
sites: [us-east-1]
group: {voters: {us-east-1: 3}}
fleet: {observers: {us-east-1: 1}}
spot: {start_up: 1s}
workload: [{rate: 20/s, keys: {count: 10}}]
faults: [{at: 17s, revoke: observer, notice: 5s}]
policy: {name: reactive, epoch: 15s, high: 0.7}
"""
POLICY = """
from eraft_policy import Policy, remove_voter, replace_voter

class Mine(Policy):
    wake = ("notice",)
    value = None

    def decide(self, seen):
        print(seen.trigger, repr(self.value))
        for node in seen.nodes:
            if node.role == "voter" and node.leaving and seen.trigger == "notice":
                yield replace_voter(node, seen.cheapest(seen.sites[0], "on-demand"), "notice")
        if seen.epoch == 1 and seen.trigger == "epoch":
            yield remove_voter(seen.groups[0].voters[0], "too many")

Mine().run()
"""
COMMAND = shlex.join([sys.executable, "my policy.py"])


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    (tmp_path / "s.yaml").write_text(SPEC)
    (tmp_path / "my policy.py").write_text(POLICY)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setenv("ERAFT_PYTHON", sys.executable)


def run(*arguments):
    done = subprocess.run([ERAFT, "run", "--out=out", *arguments], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.parametrize(
    ("keys", "is_woken"), [({}, True), ({"wake": "all"}, True), ({"wake": "none"}, False), ({"epoch": "20s"}, False)]
)
def test_a_policy_is_woken_for_its_own_events_or_the_run_says_why_not(tmp_path, keys, is_woken):
    policy = {"name": "external", "epoch": "15s", "timeout": "60s", "command": shlex.split(COMMAND), **keys}
    output = run("s.yaml", f"--set=policy={json.dumps(policy)}")
    assert ("notice None" in (tmp_path / "out" / "policy.log").read_text()) == is_woken
    assert ("not woken for notice" in output) != is_woken


def test_parameters_arrive_as_what_they_are(tmp_path):
    run("s.yaml", f"--policy={COMMAND}", "--param=value=[.25, -.5, 12_000, +3, None, null, none, 007, 2024_01, .]")
    expected = [0.25, -0.5, 12000, 3, None, None, "none", "007", "2024_01", "."]
    assert f"epoch {expected}" in (tmp_path / "out" / "policy.log").read_text()
    assert assignments({"policy.params.a": None, "sampling": None}) == ['policy.params.a="None"', 'sampling="none"']


def test_the_environment_replaces_a_policy_with_its_settings():
    with FleetEnv("s.yaml", program=ERAFT) as env:
        assert env.reset(seed=1)[1]["observation"]["at_seconds"] == 15


def test_a_family_runs_by_name_as_it_is_scored(tmp_path, capsys):
    options = ["--quick", "--seeds=102..102", "--scenario=voters-on-spot", "--baseline=planner", "--name=mine"]
    assert main(["evaluate", f"--eraft={ERAFT}", f"--suite={SUITE_3}", "--out=e", f"--policy={COMMAND}", *options]) == 0
    assert "1 × remove-voter (below-wished-voters)" in capsys.readouterr().out
    for row, policy in zip(table(tmp_path / "e" / "scoreboard.csv"), ["planner", COMMAND], strict=True):
        run("suite-3/voters-on-spot", "--seed=102", f"--policy={policy}")
        cost = sum(float(line["cost_usd"]) for line in table(tmp_path / "out" / "cost.csv"))
        assert (float(row["cost_usd"]), row["best_baseline"]) == (pytest.approx(cost, abs=1e-6), "planner")
        assert "replace-voter" in [line["action"] for line in table(tmp_path / "out" / "actions.csv")]


def test_a_sweep_rejects_a_family():
    with pytest.raises(AnalysisError, match="is a family of specs"):
        eraft.sweep("suite-3/voter-count", seeds=2)


def test_a_crashed_and_a_revoked_voter_are_no_spare(tmp_path):
    faults = "faults=[{at: 10s, crash: follower, restart_after: 5s}, {at: 30s, revoke: follower}]"
    run("s.yaml", "--policy=none", f"--set={faults}", "--set=warmup=5s")
    result = measure(tmp_path / "out", {"verdict": "pass", "cost_usd": 1, "within_slo_ratio": 1, "unavailable_ms": 0})
    # The restarted voter counts again once it has caught up.
    assert 15 < result["no_spare_voter_s"] < 17
    assert [(length, len(alive)) for length, _, alive in result["placements"]] == [(5, 3), (5, 2), (15, 3), (10, 2)]


def test_a_voter_that_is_cut_off_is_no_spare_but_carries_no_risk(tmp_path):
    run("s.yaml", "--policy=none", "--set=faults=[{at: 10s, partition: follower, for: 20s}]", "--set=warmup=5s")
    row = {"verdict": "pass", "cost_usd": 1, "within_slo_ratio": 1, "unavailable_ms": 0}
    result = measure(tmp_path / "out", row)
    assert result["no_spare_voter_s"] == pytest.approx(20, abs=3)
    assert [(length, len(alive)) for length, _, alive in result["placements"]] == [(35, 3)]
    manifest = tmp_path / "out" / "manifest.json"
    manifest.write_text(manifest.read_text().replace('"complete": true', '"complete": false'))
    assert measure(tmp_path / "out", row)["verdict"] == "unknown"


def test_the_reference_is_current_and_has_every_skip_code():
    page = runpy.run_path(str(ROOT / "scripts" / "manual" / "policy_reference.py"))["page"]()
    assert (ROOT / "docs/reference/policy-protocol.md").read_text() == page, "run scripts/manual/policy_reference.py"
    assert page.partition("### Skip codes")[2].partition("\n## ")[0].count("\n| `") == 27
    assert "| `Node.leaving: bool` |" in page


def test_planner_hires_in_another_zone_after_an_outage(tmp_path):
    settings = ["zones=3", "resources={preset: c5.large, egress: 1Mbps}", "fleet={}", "clients.read_from=nearest"]
    settings += ["workload=[{rate: 70/s, mix: ycsb-c, value: 4KiB, keys: {count: 10}}]", "policy.epoch=5s"]
    settings += ["faults=[{at: 1s, crash: us-east-1a}]"]
    run("s.yaml", "--policy=planner", *(f"--set={setting}" for setting in settings))
    hires = [row for row in table(tmp_path / "out" / "actions.csv") if row["action"] == "hire"]
    assert hires[-1]["outcome"] == "done"
