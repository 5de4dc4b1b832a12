"""`evaluate --world`: the short forms, their scores, and the comparison of twins."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from benchmark import ERAFT, SUITE_3, needs_program, one_scenario_suite

from eraft_analysis.cli import main
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import entrants
from eraft_analysis.evaluate.real import differences, forms
from eraft_analysis.evaluate.real.outcome import Outcome, prorated_usd_per_hour
from eraft_analysis.evaluate.real.twins import Form, TwinRunner, Twins
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.program.specs import resolve
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.remarks import RunRemark

RUN = Outcome(Path("run"), 0.3, 1.0, 0.1, [(2, "add a"), (8, "promote a")], "a b c")


def evaluate(out: Path, *options: str) -> int:
    return main(["evaluate", f"--eraft={ERAFT}", f"--suite={SUITE_3}", f"--out={out}", "--world=local", *options])


def test_an_extra_action_does_not_shift_the_others() -> None:
    real = replace(RUN, penalty=1.5, decisions=[(2.2, "add a"), (4, "remove b"), (9, "promote a")])
    text = differences.as_text([Twins("f", "p", 1, RUN, real)])
    assert " ".join(text.splitlines()[1].split()) == "f p seed 1 1.40 1.90 +0.50 +0.50 +0.00 2, 3 differ +1.0 -"
    assert text.endswith("f p seed 1:\n  only real, at 4.0 s: remove b")


def test_a_failed_run_has_no_score_and_a_distorted_one_is_marked() -> None:
    real = replace(RUN, failures=["the verdict is fail"], remarks=[RunRemark("slow", "host-stalled")])
    twins = Twins("f", "p", 1, RUN, real)
    text = differences.as_text([twins])
    assert "1.40 failed - - - 2, 2 same +0.0 distorted" in " ".join(text.split())
    assert "real: slow (f p seed 1) [warning, host-stalled]" in text
    other = replace(RUN, remarks=[RunRemark("the host inflated latencies: no", "site-outage")])
    assert "distorted" not in differences.as_text([Twins("f", "p", 1, RUN, other)])
    assert differences.rows(twins, "local", Path())[1].score_usd_per_hour is None


def test_the_bill_has_no_minimum_and_no_refund(tmp_path: Path) -> None:
    (tmp_path / "prices.csv").write_text(
        "at_s,site,zone,instance,market,price_per_hour_usd\n0,a,,c5,spot,1\n30,a,,c5,spot,3\n"
    )
    (tmp_path / "cost.csv").write_text(
        "kind,item,site,zone,detail,market,start_s,end_s,billed_s,cost_usd\n"
        "instance,revoked,a,,c5,spot,0,45,0,0\n"
        "instance,late,a,,c5,spot,54,60,60,0.05\n"
        "instance,rejected,a,,c5,spot,,,0,0\n"
        "disk,late,a,,10GiB,,,,60,0.01\n"
        "transfer,a>a,a,,a,,,,,0.002\n"
    )
    assert prorated_usd_per_hour(tmp_path, 60) == pytest.approx(1.25 + 0.3 + 0.06 + 0.12)


@needs_program
def test_another_suite_has_no_short_forms(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert evaluate(tmp_path, f"--suite={one_scenario_suite(tmp_path / 'suite')}") == 2
    assert "expected 3" in capsys.readouterr().err


@needs_program
@pytest.mark.parametrize(
    ("option", "message"),
    [
        *((flag, f"{flag} cannot be combined") for flag in ("--quick", "--ablations", "--curves", "--slurm")),
        *((f"{option}=x", f"{option} cannot be combined") for option in ("--traces", "--cache", "--sbatch")),
        ("--world=remote", "expected local or netns"),
        ("--scenario=slow-voter", "disk faults"),
        ("--baseline=schedule", "memorises"),
        ("--set=implementation=etcd", "expected world: netns"),
        ("--set=costs.billing=per-hour", "prorated"),
    ],
)
def test_what_cannot_apply_is_rejected(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], option: str, message: str
) -> None:
    assert evaluate(tmp_path, "--scenario=zone-outage", option) == 2
    assert message in capsys.readouterr().err
    assert not list(tmp_path.iterdir())


@needs_program
def test_only_the_real_run_has_the_implementation(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    found: list[Form] = []

    def record(_runner: TwinRunner, _name: str, _suite: Suite, given: list[Form], _policies: object) -> None:
        found.extend(given)
        raise AnalysisError("not run")

    monkeypatch.setattr(TwinRunner, "run_twins", record)
    evaluate(tmp_path, "--world=netns", "--set=implementation=etcd", "--set=spot.boot=3s")
    assert {form.scenario for form in found} == forms.FORMS.keys() - {"tight-reads"}
    for form in found:
        assert {key for key in form.real if form.real[key] != form.simulated.get(key)} == {"world", "implementation"}
        assert form.simulated["spot"]["boot"] == "3s"


@needs_program
@pytest.mark.full
@pytest.mark.parametrize("family", forms.FORMS)
def test_acting_pays_in_every_form(tmp_path: Path, family: str) -> None:
    suite = Suite.load(ERAFT, SUITE_3, [family])
    spec = resolve(ERAFT, forms.shorten(family, suite.scenarios[0].at(1)))
    policies = [entrants.Entrant("none", {}), entrants.Entrant("reflex", {}, module="eraft_policy.reflex")]
    results = Runner(ERAFT, tmp_path, tmp_path / "cache").run("runs", {family: spec}, policies, [1])
    idle, acting = (
        Outcome.read(tmp_path / "runs" / row["run"], result, suite).score
        for row, (result,) in zip(table(tmp_path / "runs/sweep.csv"), results.values(), strict=True)
    )
    assert idle is not None
    assert acting is not None
    assert acting < 0.8 * idle


@needs_program
def test_a_real_run_is_compared_and_resumed(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    options = ["--scenario=voter-count", "--baseline=reflex", "--set=duration=4s", "--set=warmup=1s"]
    assert evaluate(tmp_path, *options) == 0
    printed = capsys.readouterr()
    assert "real runs: 1, one at a time, in about 1 min" in printed.err
    assert "not the suite's scores" in printed.out
    rows = table(tmp_path / "local/twins.csv")
    assert [row["world"] for row in rows] == ["simulated", "local"]
    for row in rows:
        assert f"world: {row['world']}" in (tmp_path / "local" / row["run"] / "manifest.json").read_text()
    assert evaluate(tmp_path, *options) == 0
    assert table(tmp_path / "local/twins.csv") == rows
