"""`evaluate` with the real program."""

import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest
from benchmark import ERAFT, HEADROOM, needs_program, small_suite

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.evaluate import entrants, tuning
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.result_folder import exclusive
from eraft_analysis.traces.cells import table

pytestmark = needs_program


@pytest.fixture
def evaluate(tmp_path):
    suite = small_suite(tmp_path / "suite")

    def run(*options, out="out"):
        places = [f"--suite={suite}", f"--out={tmp_path / out}", f"--cache={tmp_path / 'cache'}"]
        return main(["evaluate", f"--eraft={ERAFT}", *places, "--jobs=1", *options])

    return run


def test_scoreboard_replays_and_cache(evaluate, tmp_path, capsys):
    # Without site-packages, the policy finds eraft_policy only because the command provides it.
    policy = f"--policy={shlex.join([sys.executable, '-S', str(HEADROOM)])}"
    assert evaluate(policy, "--param=target=0.5", "--seeds=2") == 0
    rows = table(tmp_path / "out" / "scoreboard.csv")
    assert [row["policy"] for row in rows] == ["on-demand", "target-tracking", "headroom"]
    assert {(row["scenario"], row["meets_slo"], row["suite"]) for row in rows} == {("spike", "true", "7 (modified)")}
    assert all(float(row["cost_usd"]) > float(row["bound_usd"]) > 0.5 for row in rows)
    own, padded = table(tmp_path / "out" / "replays.csv")
    assert float(own["cost_usd"]) == pytest.approx(float(own["bound_usd"]), rel=0.15)
    assert padded["meets_slo"] == "true"

    capsys.readouterr()
    assert evaluate(policy, "--param=target=0.4", "--quick", "--seeds=2", out="again") == 0
    assert "baselines: 4 runs are cached" in capsys.readouterr().err
    again = table(tmp_path / "again" / "scoreboard.csv")
    assert again[:2] == rows[:2]
    assert float(again[2]["cost_usd"]) > float(rows[2]["cost_usd"])

    spec = tmp_path / "suite" / "spike.yaml"
    spec.write_text(spec.read_text().replace("on_demand: 0.085", "on_demand: 0.09"))
    assert evaluate("--quick", "--seeds=1") == 0
    assert "runs are cached" not in capsys.readouterr().err
    assert table(tmp_path / "out" / "scoreboard.csv")[0]["cost_difference_low_usd"] == ""


def test_an_evaluation_is_plotted_with_the_names_of_its_scoreboard(evaluate, tmp_path, warnings):
    policy, out = f"--policy={shlex.join([sys.executable, str(HEADROOM)])}", tmp_path / "out"
    assert evaluate(policy, "--name=Mine", "--quick", "--seeds=1") == 0
    runs = [*out.glob("policy/*seed-1"), *out.glob("baselines/*seed-1")]
    for study in (api.load(out), api.load(*runs)):
        assert set(api.values(study, "cost")["x"]) == {"Mine", "on-demand", "target-tracking"}
        assert {run.manifest.window_s for run in study.runs} == {1}
    scoreboard = (out / "report.html").read_bytes()
    assert main(["report", str(out), "--from=1h"]) == 0
    assert (out / "report.html").read_bytes() == scoreboard
    assert "Mine" in (out / "runs.html").read_text()

    assert evaluate(policy, "--name=Mine", "--quick", "--seeds=1", "--set=record.windows=10min", out="coarse") == 0
    assert api.load(tmp_path / "coarse").runs[0].manifest.window_s == 600
    scores = [[row["score"] for row in table(each / "scores.csv")] for each in (out, tmp_path / "coarse")]
    assert scores[0] == scores[1]

    assert evaluate(policy, "--name=Mine", "--quick", "--seeds=1", out="cached") == 0
    assert len(api.load(tmp_path / "cached", warn=warnings.append)) == 1
    assert "2 runs of on-demand, target-tracking were cached" in warnings[0]


def test_a_policy_that_cannot_start_leaves_no_scoreboard(evaluate, tmp_path, capsys):
    (tmp_path / "out").mkdir()
    (tmp_path / "out" / "scoreboard.csv").write_text("stale")
    assert evaluate(f"--policy={sys.executable} nowhere.py", "--seeds=1") == 2
    assert "nowhere.py" in capsys.readouterr().err
    assert not (tmp_path / "out" / "scoreboard.csv").exists()


def test_a_policy_that_fails_later_is_reported(evaluate, capsys):
    assert (
        evaluate("--policy=sh -c 'read x; echo []; while read x; do echo nonsense; done'", "--quick", "--seeds=1") == 1
    )
    printed = capsys.readouterr()
    assert "failed: sh in spike with seed 1: the policy failed" in printed.err
    assert "sh (FAILED)" in printed.out


def test_every_sweep_goes_to_slurm(evaluate, tmp_path):
    program = tmp_path / "eraft"
    program.write_text(f"""#!/bin/bash
if [[ $1 == sweep ]]; then echo "${{@:4}}" >>{shlex.quote(str(tmp_path / "options"))}; set -- "${{@:1:3}}"; fi
exec {shlex.quote(ERAFT)} "$@"
""")
    program.chmod(0o755)
    options = ["--quick", "--seeds=1", "--slurm", "--sbatch=--time=5", "--policy=sed -u s/.*/[]/"]
    assert evaluate(f"--eraft={program}", *options) == 0
    assert (tmp_path / "options").read_text().splitlines() == ["--jobs=1 --slurm --sbatch=--time=5"] * 2


@pytest.mark.parametrize(
    "option",
    [
        "--scenario=nothing",
        "--seeds=0",
        "--sbatch=-x",
        "--traces=nowhere",
        "--seeds=9..3",
        "--seeds=x",
        "--jobs=0",
        "--baseline=x",
        "--ablations",
        "--set=seed=2",
        "--set=x",
        "--set=policy.epoch=1s",
    ],
)
def test_bad_options(evaluate, option, capsys):
    assert evaluate(option) == 2
    assert f"error: {option.partition('=')[0]}" in capsys.readouterr().err


@pytest.fixture
def spare(tmp_path):
    path = tmp_path / "policy" / "spare.py"
    path.parent.mkdir()
    path.write_text("""
from eraft_policy import Policy, hire

class Spare(Policy):
    wake = ("start",)
    enabled = True

    def decide(self, seen):
        if self.enabled and len(seen.nodes) == 3:
            yield hire("observer", seen.cheapest(seen.sites[0], "on-demand"), "+1 node")

Spare().run()
""")
    return [sys.executable, str(path)]


SHORT = ("--quick", "--seeds=1", "--baseline=on-demand", "--set=duration=30min", "--set=workload[0].scale=0.3")


@pytest.mark.parametrize(
    ("options", "hired_at"),
    [
        ([], [0]),
        (["--param=enabled=False"], []),
        (["--wake=none"], [600]),
        (["--wake=none", "--set=policy.epoch=1min"], [60]),
    ],
)
def test_options_reach_the_policy(evaluate, spare, tmp_path, options, hired_at):
    assert evaluate(*SHORT, f"--policy={shlex.join(spare)}", *options) == 0
    (actions,) = tmp_path.glob("out/policy/*/actions.csv")
    assert [round(float(row["at_s"])) for row in table(actions)] == hired_at


def test_foresight_shows_in_the_version(evaluate, tmp_path):
    assert evaluate(*SHORT, "--policy=peek") == 0
    assert table(tmp_path / "out" / "scoreboard.csv")[0]["suite"].endswith(" with foresight")


def test_an_epoch_that_is_given_as_a_parameter_shows_in_the_version(evaluate, tmp_path):
    assert evaluate(*SHORT, "--policy=reactive", "--param=epoch=5min") == 0
    assert table(tmp_path / "out" / "scoreboard.csv")[0]["suite"].endswith(" with policy.epoch=5min")


def test_names_and_reasons_stay_text(evaluate, spare, tmp_path):
    assert evaluate(*SHORT, f"--policy={shlex.join(spare)}", "--name==1+1", "--style=acm") == 0
    assert b"STIXGeneral" in (tmp_path / "out" / "ranking.pdf").read_bytes()
    for name in ("scoreboard", "scores", "ranking", "comparisons", "penalties"):
        assert {row["policy"] for row in table(tmp_path / "out" / f"{name}.csv")} == {"on-demand", "'=1+1"}
    assert "<td>+1 node</td>" in (tmp_path / "out" / "report.html").read_text()


def test_a_group_without_a_quorum_misses_the_slo(evaluate, tmp_path):
    fault = "--set=faults=[{at: 2min, partition: [[us-east-1.0], [us-east-1.1], [us-east-1.2]]}]"
    assert evaluate(*SHORT, fault, "--seeds=12..12") == 0
    (row,), (scored,) = (table(tmp_path / "out" / name) for name in ("scoreboard.csv", "scores.csv"))
    assert (row["meets_slo"], scored["seed"]) == ("false", "12")
    assert "with faults=" in row["suite"]
    assert float(scored["leaderless_s"]) == pytest.approx(28 * 60, rel=0.01)
    assert 10 * 28 / 60 <= float(scored["penalty_usd"]) <= 10 * 29 / 60


def test_workers_that_share_a_directory_get_their_own_losses(spare, tmp_path):
    suite = Suite.load(ERAFT, small_suite(tmp_path / "suite"), settings=["duration=10min", "workload[0].scale=0.3"])
    objective = tuning.Objective(Runner(ERAFT, tmp_path / "out", tmp_path / "cache", jobs=1), suite)
    policies = [entrants.Entrant.command(spare, {"enabled": enabled}) for enabled in (True, False)]
    alone = [objective(policy) for policy in policies]
    assert alone[0] > alone[1]
    with ThreadPoolExecutor(2) as pool:
        assert list(pool.map(objective, policies * 2)) == alone * 2


def test_two_evaluations_cannot_share_a_directory(evaluate, tmp_path, capsys):
    with exclusive(tmp_path / "out"):
        assert evaluate(*SHORT) == 2
    assert "being written by another process" in capsys.readouterr().err


def test_a_lost_voter_leaves_no_spare(tmp_path):
    (scenario,) = Suite.load(ERAFT, small_suite(tmp_path / "suite")).scenarios
    spec = {**scenario.spec, "faults": [{"at": "90min", "revoke": "follower"}], "workload": [{"rate": "5/s"}]}
    results = Runner(ERAFT, tmp_path, tmp_path / "cache").run(
        "runs", {"spike": spec}, [entrants.Entrant("lossy", {})], [1]
    )
    assert results["spike", "lossy"][0]["no_spare_voter_s"] == pytest.approx(30 * 60)


@pytest.mark.full
def test_the_optuna_example(tmp_path):
    command = [
        sys.executable,
        HEADROOM.with_name("tune.py"),
        f"--eraft={ERAFT}",
        "--scenario=write-heavy",
        "--trials=2",
    ]
    output = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert 0.3 <= float(output.removeprefix("--param target=")) <= 0.9
