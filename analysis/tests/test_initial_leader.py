"""A run that starts with a leader has no election for it."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from matplotlib.figure import Figure
from pictures import cut_off, named, overlaps, words
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis.cli import main
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.summary import summarise
from eraft_analysis.results.comparison import comparisons
from eraft_analysis.traces.run import Reign, Run
from eraft_analysis.traces.scope import Scope


def without_first_election(path: Path, duration: float, seed: int = 1) -> Path:
    """The first leader crashes at 20 s."""
    Synthetic(duration=duration, rate=20, seed=seed, faults=[]).write(path, without=("wire", "links"))
    _, _, *later = (path / "elections.csv").read_text().splitlines()
    write_csv(path / "elections.csv", HEADERS["elections"].split(","), [line.split(",") for line in later])
    return path


def test_the_first_election_names_the_leader_before_it(tmp_path: Path) -> None:
    path = without_first_election(tmp_path / "run", 30)
    assert Run(path).reigns == [
        Reign("g0", "us-east-1.0", "us-east-1", 0, 0, 20),
        Reign("g0", "us-west-2.0", "us-west-2", 2, 21.645, 30),
    ]
    assert Run(path, scope=Scope(start=6, end=9)).reigns == [Reign("g0", "us-east-1.0", "us-east-1", 0, 6, 9)]


def test_a_run_without_elections_shows_its_leader(tmp_path: Path, drawn: Callable[[str, Run], Figure]) -> None:
    run = Run(without_first_election(tmp_path / "run", 15))
    figure = drawn("elections", run)
    assert len(named(figure, "reign")) == 1
    assert "us-east-1.0" in words(figure)
    assert overlaps(figure) == cut_off(figure) == []
    assert RunSection(run, 1).data["replay"]["leaders"] == [["us-east-1.0", 0, 0, 0, 15, "g0"]]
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
