"""The life cycles of new nodes, in the figures, the report and the summary."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import polars as pl
import pytest
from matplotlib.figure import Figure
from pictures import cut_off, named, overlaps
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis import api
from eraft_analysis.report.panels import panels
from eraft_analysis.report.summary import summarise
from eraft_analysis.traces.fleet import fleet_sizes
from eraft_analysis.traces.run import Run

#: For each second of the run.
EXPECTED = {
    "voters": [3, 3, 3, 3, 3, 3, 3, 4, 4, 4],
    "learners": [0, 0, 0, 0, 0, 0, 1, 0, 0, 0],
    "observers": [0, 0, 0, 0, 1, 1, 1, 1, 0, 0],
    "starting": [1, 2, 1, 0, 0, 0, 0, 1, 0, 0],
    "catching up": [0, 0, 1, 2, 1, 1, 0, 0, 1, 1],
    "draining": [0, 0, 0, 0, 0, 0, 0, 0, 1, 0],
}


@pytest.fixture
def run(tmp_path: Path) -> Run:
    """An observer that is revoked, a new voter, a rejected request, and an observer that never catches up."""
    path = Synthetic(duration=10.0, rate=20.0, faults=[]).write(tmp_path / "run")
    instances = [
        (3, "o0", "observer", "g0", "s", "spot", 0, 1, 2, 4, 4, 5_000_000, 8, 9, "provider", ""),
        (4, "v", "voter", "g0", "s", "on-demand", 1, 2, 3, 6, 5, 7_000_000, "", 10, "end-of-run", ""),
        (5, "", "observer", "g0", "s", "spot", 2, "", "", "", "", "", "", 3, "rejection", ""),
        (6, "o1", "observer", "g0", "s", "spot", 7, 7, 8, "", "", "", "", 10, "end-of-run", ""),
    ]
    changes = [
        (0, "initial", "n", "follower", 3, 0, 0),
        (2, "hire", "o0", "observer", 3, 0, 1),
        (4, "add-learner", "v", "learner", 3, 1, 1),
        (7, "add-voter", "v", "follower", 4, 0, 1),
        (8, "hire", "o1", "observer", 4, 0, 2),
        (9, "revoke", "o0", "observer", 4, 0, 1),
    ]
    members = [(at, "g0", *change, "s", "", "spec", "", a, b, 0, c) for at, *change, a, b, c in changes]
    lives = [("voter", "on-demand", 0, 10)] * 3 + [(row[2], row[5], row[7], row[13]) for row in instances if row[1]]
    bill = [("instance", "n", role, "s", "m5.large", *life, "user", 60, "", 0.1, "", "") for role, *life in lives]
    for name, rows in (("instances", instances), ("membership", members), ("cost", bill)):
        write_csv(path / f"{name}.csv", HEADERS[name].split(","), rows)
    return Run(path)


def test_a_node_is_in_one_role_or_state_at_a_time(run: Run) -> None:
    sizes = fleet_sizes(run)
    seconds = sizes[[int((sizes["at_s"] <= second).sum()) - 1 for second in range(10)]]
    assert seconds.drop("at_s").to_dict(as_series=False) == EXPECTED
    assert sizes["at_s"][-1] == 9


def test_without_life_cycles_a_node_counts_from_its_start(run: Run) -> None:
    (run.path / "instances.csv").unlink()
    sizes = fleet_sizes(run)
    assert sizes.columns == ["at_s", "voters", "learners", "observers"]
    assert sizes["observers"].to_list() == [0, 1, 1, 1, 2, 1]
    assert "ready  " not in summarise(run)


def test_the_overview_and_the_report_show_the_states(run: Run, drawn: Callable[[str, Run], Figure]) -> None:
    figure = drawn("overview", run)
    assert all(len(named(figure, name)) == 1 for name in EXPECTED)
    assert overlaps(figure) == cut_off(figure) == []
    (panel,) = [panel for panel in panels(run) if panel["name"] == "fleet"]
    assert [series["label"] for series in panel["choices"]["all"]["series"]] == list(EXPECTED)


def test_the_elastic_chart_splits_the_billed_time(run: Run) -> None:
    rows = api.values(api.load(run.path), "elastic").filter(panel="fleet")
    area = (pl.col("y") * (pl.col("x").shift(-1) - pl.col("x"))).sum()
    areas = dict(rows.group_by("series").agg(area).rows())
    assert areas == {"voters, on-demand": 34, "observers, spot": 4, "starting": 3, "catching up": 7, "draining": 1}


def test_the_summary_has_the_time_to_ready(run: Run) -> None:
    line = "ready      2 of 3 new nodes; time to ready: median 4.0 s, max 5.0 s; catch-up: max 3.0 s, 7.0 MB"
    assert line in summarise(run).splitlines()
