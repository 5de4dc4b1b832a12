"""A run that starts with a leader has no election for it."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest
from matplotlib.figure import Figure
from pictures import cut_off, named, overlaps, words
from synthetic import Synthetic, write_csv

from eraft_analysis.cli import main
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.summary import summarise
from eraft_analysis.results.comparison import comparisons
from eraft_analysis.traces.run import Reign, Run
from eraft_analysis.traces.scope import Scope


def without_first_election(path: Path, duration: float, seed: int = 1) -> Path:
    """The first leader crashes at 20 s."""
    Synthetic(duration=duration, rate=20, seed=seed, faults=[]).write(path, without=("wire", "links"))
    header, first, *later = (line.split(",") for line in (path / "elections.csv").read_text().splitlines())
    at_zero = ["0" if name.endswith(("_s", "_ms")) else value for name, value in zip(header, first, strict=True)]
    write_csv(path / "elections.csv", header, [at_zero, *later])
    manifest = json.loads((path / "manifest.json").read_text())
    (path / "manifest.json").write_text(json.dumps(manifest | {"format": 7}))
    return path


def test_the_row_at_time_zero_names_the_first_leader(tmp_path: Path) -> None:
    path = without_first_election(tmp_path / "run", 30)
    assert Run(path).reigns == [
        Reign("g0", "us-east-1.0", "us-east-1", 1, 0, 20),
        Reign("g0", "us-west-2.0", "us-west-2", 2, 21.645, 30),
    ]
    assert Run(path, scope=Scope(start=6, end=9)).reigns == [Reign("g0", "us-east-1.0", "us-east-1", 1, 6, 9)]


def test_a_run_without_elections_shows_its_leader(tmp_path: Path, drawn: Callable[[str, Run], Figure]) -> None:
    run = Run(without_first_election(tmp_path / "run", 15))
    figure = drawn("elections", run)
    assert len(named(figure, "reign")) == 1
    assert "us-east-1.0" in words(figure)
    assert overlaps(figure) == cut_off(figure) == []
    assert RunSection(run, 1).data["replay"]["leaders"] == [["us-east-1.0", 0, 1, 0, 15, "g0"]]
    assert "elections  none; without a leader for 0.000 s after the warm-up" in summarise(run)


def test_runs_without_elections_are_compared(tmp_path: Path) -> None:
    runs = [Run(without_first_election(tmp_path / str(seed), 15, seed)) for seed in (1, 2)]
    (comparison,) = comparisons(runs)
    assert comparison.is_matched
    assert comparison.compared(0) == 10


def test_no_election_is_no_reason_for_a_warning(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = without_first_election(tmp_path / "run", 15)
    assert main(["plot", str(path), "--style=acm"]) == 0
    assert "election" not in capsys.readouterr().err
    assert (path / "figures" / "elections.pdf").exists()
