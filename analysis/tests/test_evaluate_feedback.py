"""What `evaluate` tells a policy's author, and how soon."""

import importlib.util
import re
import shlex
import subprocess
from functools import partial

import pytest
from benchmark import ERAFT, HEADROOM, SCENARIO, needs_program, one_scenario_suite, policy_file

import eraft
from eraft_analysis.cli import main
from eraft_analysis.traces.cells import table

pytestmark = needs_program

#: Moves the leader away from the only site with load.
HARMFUL = "if seen.at_seconds == 60: yield transfer_leadership(seen.nodes[-1], 'far away')"
TIGHT = {"read": "150ms", "write": "100ms"}


@pytest.fixture
def evaluate(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(body, *options, **keys):
        if not (tmp_path / "suite").exists():
            one_scenario_suite(tmp_path / "suite", **keys)
        policy = f"--policy={policy_file(tmp_path / 'policy', body)}"
        return main(["evaluate", f"--eraft={ERAFT}", "--suite=suite", "--out=out", "--cache=cache", policy, *options])

    return run


def test_the_worst_interval_is_explained_and_its_commands_work(evaluate, tmp_path, capsys):
    assert evaluate(HARMFUL, "--fast", slo=TIGHT) == 0
    printed = capsys.readouterr()
    first = printed.out.partition("\n1. ")[2].partition("\n\n")[0]
    assert re.match(r"mine, seed 10[12], 6\d to 1[78]\d s: ", first)
    assert "distant-leader: writes of us-east-1" in first
    assert "last acted at 60 s, in decision 4: transfer-leadership" in first
    assert (tmp_path / "out" / "losses.png").exists()

    replay, trace = (shlex.split(line) for line in re.findall(r"(?:the decision|an operation): (.*)", first))
    assert subprocess.run(replay, input="continue\n", capture_output=True, text=True).returncode == 0
    traced = subprocess.run([ERAFT, *trace[1:]], capture_output=True, text=True)
    assert (traced.returncode, "us-east-1" in traced.stdout) == (0, True), traced.stderr


def test_a_lost_quorum_is_told(evaluate, capsys):
    faults = [{"at": "60s", "revoke": "us-west-2.0"}, {"at": "65s", "revoke": "eu-west-1.0"}]
    assert evaluate("pass", "--quick", faults=faults) == 0
    assert "With mine, the group had no quorum for 115 s in mine with seed 101" in capsys.readouterr().out


def test_in_slo_is_the_share_of_operations_and_missed_is_what_is_scored(evaluate, tmp_path):
    trace = {"us-east-1": [["0s", "2/s"]], "us-west-2": [["0s", "0/s"]], "eu-west-1": [["0s", "38/s"]]}
    workload, slo = [SCENARIO["workload"][0] | {"trace": trace}], {"read": "100ms", "write": "100ms"}
    assert evaluate("pass", "--quick", workload=workload, slo=slo) == 0
    lines = (tmp_path / "out" / "summary.txt").read_text().splitlines()
    at = next(index for index, line in enumerate(lines) if re.match(r"policy\s+score", line))
    row = dict(zip(*(re.split(r"\s{2,}", line.strip()) for line in lines[at : at + 2]), strict=False))
    assert [float(row[name].strip(" %")) for name in ("in SLO", "missed")] == pytest.approx([5, 50], abs=1.5)


@pytest.mark.parametrize(
    ("options", "seeds"), [(["--quick"], {"101"}), (["--fast"], {"101", "102"}), (["--quick", "--seeds=1"], {"1"})]
)
def test_trials_use_training_seeds_and_a_test_seed_is_named(evaluate, tmp_path, capsys, options, seeds):
    assert evaluate("pass", *options) == 0
    assert {row["seed"] for row in table(tmp_path / "out" / "scores.csv")} == seeds
    assert ("test seed" in capsys.readouterr().out) == (seeds == {"1"})


@pytest.mark.parametrize(
    ("fault", "told"), [("1 / 0", "ZeroDivisionError"), ("time.sleep(60)", "no answer within 2000 ms")]
)
def test_the_first_crash_or_hang_ends_a_fast_evaluation(evaluate, tmp_path, capsys, fault, told):
    options = ["--fast", "--jobs=1", "--set=policy.timeout=2s"]
    assert evaluate(f"if seen.at_seconds == 45: {fault}", *options) == 1
    errors = capsys.readouterr().err
    assert all(part in errors for part in ("at decision 3, 45 s", told, "--decision 3"))
    assert len(list(tmp_path.glob("out/policy/**/observations.jsonl"))) == 1
    assert not (tmp_path / "out" / "scores.csv").exists()


def test_every_evaluation_survives_later_ones_that_differ_or_fail(evaluate, tmp_path, capsys):
    out, scores = tmp_path / "out", []
    for seeds in ("1..1", "2..2"):
        assert evaluate("pass", "--fast", "--seeds", seeds) == 0
        scores.append((out / "scores.csv").read_bytes())
    assert evaluate("1 / 0", "--fast") != 0
    assert not (out / "scores.csv").exists()
    assert [(out / ".previous" / number / "scores.csv").read_bytes() for number in "12"] == scores
    assert (out / ".previous/2/report.html").exists()
    errors = capsys.readouterr().err
    assert all(f"kept in out/{place}\n" in errors for place in (".previous/1", ".previous/2", "policy/.previous/1"))


def test_no_spec_is_in_the_output_while_a_policy_runs(evaluate, tmp_path):
    body = f"if seen.at_seconds == 15: print('specs:', glob.glob('{tmp_path}/out/**/*.yaml', recursive=True))"
    # The second evaluation starts with the files of the first.
    for _ in range(2):
        assert evaluate(body, "--quick") == 0
        assert "specs: []" in next(tmp_path.glob("out/policy/*/policy.log")).read_text()
        assert list(tmp_path.glob("out/policy.inputs/*.yaml"))


def test_a_time_is_announced_only_for_runs_that_were_made_here(evaluate, capsys):
    def announcement(*options):
        assert evaluate("pass", "--quick", *options) == 0
        return re.search(r"(?m)^policy: .*; (.*)", capsys.readouterr().err)[1]

    assert announcement() == "not yet timed on this machine"
    assert announcement().startswith("last time they took ")
    assert announcement("--wake=none") == "not yet timed on this machine"


def test_every_policy_runs_once_before_the_second_seed(evaluate, tmp_path):
    assert evaluate("pass", "--fast", "--policy=static") == 0
    assert [row["case"][-3:] for row in table(tmp_path / "out/policy/sweep.csv")] == ["101", "101", "102", "102"]


def test_python_evaluates_a_policy_mapping(tmp_path):
    options = {"suite": one_scenario_suite(tmp_path / "suite"), "quick": True, "cache": tmp_path / "cache"}
    mapped = eraft.evaluate({"mine": {"name": "planner", "params": {"trend": 0}}}, out=tmp_path / "a", **options)
    assert mapped.score == eraft.evaluate("planner", params={"trend": 0}, out=tmp_path / "b", **options).score
    assert "trend: 0" in next(tmp_path.glob("a/policy/*/manifest.json")).read_text()


def test_the_example_for_optimisers_ranks_candidates_and_survives_a_crash(tmp_path, monkeypatch):
    suite = one_scenario_suite(tmp_path / "suite", slo=TIGHT)
    monkeypatch.setattr(eraft, "evaluate", partial(eraft.evaluate, suite=suite, cache=tmp_path / "cache"))
    source = importlib.util.spec_from_file_location("evaluator", HEADROOM.with_name("evaluator.py"))
    source.loader.exec_module(evaluator := importlib.util.module_from_spec(source))
    idle, harmful, broken = (
        evaluator.evaluate(shlex.split(policy_file(tmp_path / "policy", body))[1])
        for body in ("pass", HARMFUL, "1 / (seen.at_seconds - 30)")
    )
    assert idle["combined_score"] > harmful["combined_score"] > broken["combined_score"] == 0
    assert "distant-leader" in harmful["explanation"]
    assert "--replay" not in harmful["explanation"] + broken["explanation"]
    assert "ZeroDivisionError" in broken["explanation"]
