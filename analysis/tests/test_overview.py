"""The overview of a run, as a figure and as the summary's lines."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from matplotlib.figure import Figure
from pictures import cut_off, named, overlaps, words
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis.report.summary import summarise
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.totals import Totals

Drawn = Callable[[str, Run], Figure]


def elastic(directory: Path, changes: list[tuple[float, int, int]], revoked: list[float]) -> Run:
    """Three voters, and at each time the given numbers of learners and observers."""
    path = Synthetic(duration=10.0, rate=20.0, faults=[]).write(directory)
    members = [(at, "g0", "hire", "n", "observer", "s", "", "spec", "", 3, a, 0, b) for at, a, b in changes]
    write_csv(path / "membership.csv", HEADERS["membership"].split(","), members)
    kills = [(at, "", "pool", "n", "observer", "s", "lifetime", 0.1, 1, "serving") for at in revoked]
    write_csv(path / "revocations.csv", HEADERS["revocations"].split(","), kills)
    return Run(path)


def test_roles_are_stacked_and_a_revocation_marks_the_step(tmp_path: Path, drawn: Drawn) -> None:
    figure = drawn("overview", elastic(tmp_path / "run", [(0, 0, 0), (2, 1, 0), (2, 1, 2), (7, 1, 1)], [7]))
    tops = {role: named(figure, role)[0].get_data() for role in ("voters", "learners", "observers")}
    assert [top.values.tolist() for top in tops.values()] == [[3, 3, 3], [3, 4, 4], [3, 6, 5]]
    assert tops["observers"].edges.tolist() == [0, 2, 7, 10]
    assert named(figure, "secretaries") == []
    assert named(figure, "revocation")[0].get_xydata().tolist() == [[7, 6]]
    assert sorted(line.get_ydata()[0] for line in named(figure, "slo")) == [150, 400]
    assert overlaps(figure) == cut_off(figure) == []


def test_many_changes_are_averaged_over_time(tmp_path: Path, drawn: Drawn) -> None:
    # Four observers for a quarter of the time.
    changes = [(step / 180 + late, 0, count) for step in range(1800) for late, count in ((0, 4), (1 / 720, 0))]
    figure = drawn("overview", elastic(tmp_path / "run", changes, [at for at, _, count in changes if not count]))
    assert named(figure, "observers")[0].get_data().values.tolist() == pytest.approx([4] * 360)
    assert "revocation (1,800)" in words(figure)


def test_the_areas_under_the_rates_are_the_totals(tmp_path: Path, drawn: Drawn) -> None:
    run = elastic(tmp_path / "run", [], [])
    figure, whole = drawn("overview", run), Totals(run).whole
    assert whole is not None
    assert named(figure, "offered")[0].get_ydata()[5:].sum() == pytest.approx(whole.offered)
    assert named(figure, "goodput")[0].get_ydata()[5:].sum() == pytest.approx(whole.good, abs=0.001)
    assert len(named(figure, "no-data")) == 1


def test_the_summary_has_cost_and_revocations(tmp_path: Path) -> None:
    run = elastic(tmp_path / "run", [], [3, 7])
    empty = dict.fromkeys(HEADERS["cost"].split(","), "")
    bill = [
        list({**empty, "kind": kind, "item": "n", "site": "s", "detail": "d", "cost_usd": cost}.values())
        for kind, cost in (("instance", 1.5), ("instance", 0.25), ("disk", 0.5), ("transfer", 0.004))
    ]
    write_csv(run.path / "cost.csv", list(empty), bill)
    text = summarise(run)
    assert "cost       $2.25 for the whole run (instances $1.75, disks $0.5000, data transfer $0.0040)" in text
    assert "revoked    2 spot instances (observer 2), 2 without notice" in text
