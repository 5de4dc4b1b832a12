"""The command `reproduce`: what it runs, writes and prints."""

from __future__ import annotations

import csv
import json
import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from benchmark import ERAFT, needs_program
from mechanisms import acknowledging, crossing, observing
from studies import remark
from sweeps import Sweep, plan, verdicts

from eraft_analysis.cli import main
from eraft_analysis.design.search import UNJUDGED
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce import command, figures
from eraft_analysis.reproduce.experiments import EXPERIMENTS, e16
from eraft_analysis.reproduce.runner import Runner
from eraft_analysis.results.member import Member

SPECS = Path(__file__).parents[2] / "experiments" / "iwqos19"


@pytest.mark.parametrize("is_earlier_release", [False, True])
def test_real_processes_are_set_beside_the_simulation(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], is_earlier_release: bool
) -> None:
    acknowledging(tmp_path)
    real = acknowledging(tmp_path / "local", added=10)
    if is_earlier_release:
        plan(real)
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    with (tmp_path / "verdicts.csv").open(newline="") as file:
        rows = {(row["id"], row["claim"]): row for row in csv.DictReader(file)}
    both = rows["E21", "median write latency, carried / direct"]
    assert both["world"] == "simulated"
    assert both["local"].endswith(", simulated 1.011 (+10 %)")
    assert {row["world"] for (name, _), row in rows.items() if name == "E20"} == {""}
    (tmp_path / "E21" / "sweep.csv").unlink()
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    out = capsys.readouterr().out
    assert "; ours 1.1" in out
    assert "real processes: the verdict comes from them" in out


def test_the_table_tells_the_remarks_of_the_runs(tmp_path: Path) -> None:
    results = acknowledging(tmp_path)
    for row in results.members[:2]:
        manifest = row.path / "manifest.json"
        remark = '"remarks": ["No read found a value."], "format": 2'
        manifest.write_text(manifest.read_text().replace('"format": 2', remark))
    old = results.members[2].path / "manifest.json"
    old.write_text(old.read_text().replace('"format": 2', '"format": 1'))
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    said = "No read found a value (2 of 10 runs); recorded in format 1, by an earlier version: "
    said += "some of its metrics were defined otherwise (1 of 10 runs)"
    assert f"| {said}" in (tmp_path / "verdicts.md").read_text()


def with_remarks(row: Member, *remarks: dict[str, Any]) -> None:
    manifest = row.path / "manifest.json"
    manifest.write_text(json.dumps(json.loads(manifest.read_text()) | {"typed_remarks": remarks}))


def test_an_unjudged_design_and_an_error_are_never_left_out_of_the_remarks(tmp_path: Path) -> None:
    lesser = [remark("round-trips", "i", "info"), *(remark(name, name) for name in "abc")]
    with_remarks(acknowledging(tmp_path).members[0], *lesser, remark("d", "d", "error"), remark(UNJUDGED, "unjudged"))
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    assert "unjudged; d (1 of 10 runs); a (1 of 10 runs); b (1 of 10 runs); and 1 more" in (
        (tmp_path / "verdicts.csv").read_text()
    )


def test_overloaded_runs_share_one_remark(tmp_path: Path) -> None:
    for number, row in enumerate(acknowledging(tmp_path).members[:4]):
        with_remarks(row, remark("many-failed", f"{10 + number} of 20 operations did not succeed"))
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    assert "| 10 of 20 operations did not succeed (4 of 10 runs) |" in (tmp_path / "verdicts.md").read_text()


def test_runs_of_format_1_are_looked_at_for_voters_that_never_caught_up(tmp_path: Path) -> None:
    def voter(node: str, second: int, applied: int) -> dict[str, Any]:
        window = {"start_s": second, "end_s": second + 1, "node": node, "role": "follower"}
        return {**window, "commit_index": 100 * second, "applied_index": applied}

    sweep = Sweep(tmp_path / "run")
    traffic = [voter(node, second, applied) for second in (5, 9) for node, applied in (("a", 100 * second), ("b", 7))]
    counts = {"site": "all", "operation": "read", "offered": 3, "unknown": 3}
    sweep.add(
        {"seed": "1"},
        {"warmup": "5s"},
        {"traffic": traffic, "elections": [{"term": 1}], "availability": [counts]},
        {"format": 1},
    )
    run = sweep.write().members[0].run
    assert run.manifest.remarks[1:] == (
        "no read succeeded",
        "b never applied what was committed when the warm-up ended",
    )
    sweep.add({"seed": "2"}, {}, {"availability": [{**counts, "ok": 2}]}, {"format": 1})
    assert sweep.write().members[1].run.manifest.remarks[1:] == ("no read found a value: nothing was written",)


def test_an_experiment_without_results_says_so() -> None:
    for experiment in EXPERIMENTS:
        assert verdicts(experiment, None) == ["not comparable: not run"] * len(experiment.claims)


def test_the_command_writes_the_table_and_the_figures(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    acknowledging(tmp_path)
    observing(tmp_path, double=2)
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    out = capsys.readouterr().out
    lines = (tmp_path / "verdicts.csv").read_text().splitlines()
    assert (
        lines[0]
        == "id,claim,published,ours,low,high,mode,verdict,remarks,world,local,source,simpler_design,simpler_result"
    )
    assert len(lines) == 1 + sum(len(experiment.claims) for experiment in EXPERIMENTS)
    assert sum(line.endswith(",reproduced,,simulated,,ours,,") for line in lines) == 3
    assert sum("not reproduced: " in line for line in lines) == 1
    assert "== Our own checks" in out
    assert sorted(path.name for path in tmp_path.glob("*.svg")) == ["E19.svg", "E21.svg"]
    assert "| E21 | median write latency, carried / direct |" in (tmp_path / "verdicts.md").read_text()
    first = {path.name: path.read_bytes() for path in tmp_path.iterdir() if path.is_file()}
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    assert {path.name: path.read_bytes() for path in tmp_path.iterdir() if path.is_file()} == first


def test_only_what_was_asked_for_is_printed(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    acknowledging(tmp_path)
    observing(tmp_path)
    assert main(["reproduce", str(tmp_path), "--formats", "svg"]) == 0
    assert {line.split()[0] for line in capsys.readouterr().out.splitlines() if line.startswith("E")} == {"E19", "E21"}
    assert main(["reproduce", str(tmp_path), "--formats", "svg", "--only", "E21"]) == 0
    out = capsys.readouterr().out
    assert {line.split()[0] for line in out.splitlines() if line.startswith("E")} == {"E21"}
    assert "E19" in (tmp_path / "verdicts.csv").read_text()
    assert main(["reproduce", str(tmp_path), "--formats", "svg", "--only", "E7"]) == 0
    assert "E7   not comparable: not run" in capsys.readouterr().out


def test_a_table_that_is_none_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "E21").mkdir()
    (tmp_path / "E21" / "sweep.csv").write_text("run,seed\n1,1\n")
    assert main(["reproduce", str(tmp_path)]) == 2
    assert "the column measured_s is missing from the header" in capsys.readouterr().err
    assert main(["reproduce", str(tmp_path / "nowhere")]) == 2


def running(path: Path, code: int = 0) -> list[str]:
    """The command line with a program that validates any spec, and only records its other arguments in `calls`."""
    program = path / "eraft"
    record = f'echo "$@" | sed "s/ --progress-file=.*//" >> "{path}/calls"'
    program.write_text(f'#!/bin/sh\n[ "$1" != validate ] || exit 0\n{record}\nexit {code}\n')
    program.chmod(0o755)
    return ["reproduce", f"--eraft={program}", f"--specs={SPECS}", "--formats=svg"]


def test_a_shared_sweep_is_run_once_and_headlines_first(tmp_path: Path) -> None:
    assert main([*running(tmp_path), "--jobs=3", "--fresh", "--", str(tmp_path), "E4", "E3", "E8"]) == 0
    assert (tmp_path / "calls").read_text().splitlines() == [
        f"sweep {SPECS}/{name}.yaml --out={tmp_path}/{name} --jobs=3 --fresh" for name in ("E3", "E7")
    ]
    (tmp_path / "calls").unlink()
    assert main([*running(tmp_path), "--full", "--", str(tmp_path), "E1", "E10"]) == 0
    first, _ = (tmp_path / "calls").read_text().splitlines()
    assert first.endswith("E10 --set=sweep.seed=[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]")


@pytest.mark.parametrize(
    ("options", "ids", "is_slow"), [([], [], False), (["--full"], [], True), ([], ["E24", "E25"], True)]
)
def test_slow_experiments_run_by_name_or_in_full(tmp_path, monkeypatch, options, ids, is_slow) -> None:
    wanted = {}
    monkeypatch.setattr(Runner, "search", lambda runner, name, *_: wanted.setdefault(name, runner.wanted))
    assert main([*running(tmp_path), *options, "--", str(tmp_path), *ids]) == 0
    assert {"E25" in wanted, "E9" in wanted, "E24" in wanted.get("E9", ())} == {is_slow}


@needs_program
@pytest.mark.parametrize(
    ("name", "points"), [("E1", 2), ("E2", 2), ("E3", 4), ("E5", 4), ("E6", 3), ("E14", 4), ("E16", 3)]
)
def test_the_local_world_is_a_sweep_of_the_small_groups(tmp_path: Path, name: str, points: int) -> None:
    arguments = running(tmp_path)
    (tmp_path / "eraft").write_text(f'#!/bin/bash\nexec "{ERAFT}" "${{@/#--out=/--plan=}}"\n')
    assert main([*arguments, "--world=local", "--", str(tmp_path), name]) == 0
    tasks = [path.read_text() for path in (tmp_path / "local" / name / "tasks").glob("*.yaml")]
    assert len(tasks) == 2 * points
    assert all("\nworld: local\n" in task for task in tasks)


def test_failures_have_exit_codes(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main([*running(tmp_path, code=1), "--", str(tmp_path), "E21"]) == 1
    assert (tmp_path / "report.html").exists()
    assert main([*running(tmp_path, code=2), "--", str(tmp_path), "E21"]) == 2
    assert main([*running(tmp_path), "--", str(tmp_path), "E99"]) == 2
    assert main([*running(tmp_path), "--world=local", "--", str(tmp_path), "E9"]) == 2
    assert main(["reproduce", "--fresh", str(tmp_path)]) == 2
    errors = capsys.readouterr().err
    for text in ("failed: runs of E21", "E21 was not run", "no experiment E99", "real processes", "needs both"):
        assert text in errors


def test_a_verdict_that_changes_fails_the_check(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for directory in (tmp_path, tmp_path / "other-seeds", tmp_path / "doubled-window"):
        crossing(directory)
    arguments = [*running(tmp_path), "--check", "--", str(tmp_path), "E10", "E16"]
    assert main(arguments) == 0
    calls = (tmp_path / "calls").read_text()
    for option in ("sweep.seed=[6, 7, 8, 9, 10]", "sampling.window=2000ms", "duration=24000ms"):
        assert f"--set={option}\n" in calls
    shutil.rmtree(tmp_path / "other-seeds")
    crossing(tmp_path / "other-seeds", paper=1)
    assert main(arguments) == 1
    assert "[paper]: reproduced, but with other seeds not reproduced" in capsys.readouterr().err


def test_a_rule_that_passes_the_placebo_fails_the_command(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    crossing(tmp_path)
    assert main(["reproduce", str(tmp_path), "--formats=svg"]) == 0
    assert ",paper,reproduced,not reproduced,not reproduced" in (tmp_path / "placebo.csv").read_text()
    claim: Any = e16.EXPERIMENT.claims[1]
    lax = replace(claim, judge=replace(claim.judge, bounds=(0.99, 100)))
    monkeypatch.setattr(command, "EXPERIMENTS", (replace(e16.EXPERIMENT, claims=(lax,)),))
    assert main(["reproduce", str(tmp_path), "--formats=svg"]) == 1


def test_a_remark_stays_text_in_markdown(tmp_path: Path) -> None:
    manifest = acknowledging(tmp_path).members[0].path / "manifest.json"
    manifest.write_text(manifest.read_text().replace('"format"', r'"remarks": ["<b> *x* |\ny"], "format"'))
    assert command.reproduce(tmp_path, ["E1"], [], print) == 0
    assert r"| \<b\> \*x\* \| y (1 of 10 runs) |" in (tmp_path / "verdicts.md").read_text()


def test_figures_take_a_style(tmp_path: Path) -> None:
    acknowledging(tmp_path)
    assert command.reproduce(tmp_path, [], ["pdf", "svg"], print, style="ieee") == 0
    assert "<h3>E21: Acknowledgement topologies</h3>" in (tmp_path / "report.html").read_text()
    assert b"STIXGeneral" in (tmp_path / "E21.pdf").read_bytes()
    with pytest.raises(AnalysisError, match="found no style nature"):
        command.reproduce(tmp_path, [], ["pdf"], print, style="nature")


def test_a_missing_run_does_not_shift_the_bars(tmp_path: Path) -> None:
    results = acknowledging(tmp_path)
    last = results.where(acknowledgements=results.values("acknowledgements")[1])
    assert list(figures.bars(last, "acknowledgements", figures.column("ok")).x) == [1]
