"""A metric's name means the same in every figure, table and report."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
import studies
from matplotlib.figure import Figure
from pictures import named

import eraft
from eraft_analysis import api
from eraft_analysis.plots import tables
from eraft_analysis.plots.charts import make
from eraft_analysis.plots.charts.view import view
from eraft_analysis.report.panels import panels
from eraft_analysis.report.single import RunSection
from eraft_analysis.results.wording import COST, COST_PERIOD
from eraft_analysis.traces.run import Run

Drawn = Callable[[str, Run], Figure]
Imported = Callable[..., Run]

#: For each second of `stalled`, without an SLO and with one of 2 s.
GOODPUT = [10] * 20
GOODPUT_WITHIN_2_S = [10] * 8 + [0, 0] + [10] * 10
THROUGHPUT = [10] * 8 + [0, 0, 0, 0, 50] + [10] * 7


def stalled(imported: Imported, *options: str) -> Run:
    """Ten operations per second for 20 s. Those from 8 s to 12 s wait until the group has a leader again."""
    starts = [number / 10 for number in range(200)]
    rows = [f"{start},{1000 * (12.05 - start) if 8 <= start < 12 else 10:.0f}\n" for start in starts]
    Path("events").write_text("time_s,end_s,event\n8,12,election\n")
    return imported("start_s,latency_ms\n" + "".join(rows), "--events=events", "--load-end=20s", *options)


def reported(run: Run, label: str) -> list[float]:
    (series,) = (one for one in panels(run)[0]["choices"]["all"]["series"] if one["label"] == label)
    return list(series["y"])


def charted(run: Run, name: str, panel: str, **options: str) -> list[float]:
    return api.values(api.load(run.path), name, panel=panel, **options).filter(series="run")["y"].to_list()


@pytest.mark.parametrize(("options", "expected"), [((), GOODPUT), (("--slo=2.1s",), GOODPUT_WITHIN_2_S)])
def test_goodput_over_time_averages_to_that_of_the_summary(
    imported: Imported, drawn: Drawn, options: tuple[str, ...], expected: list[int]
) -> None:
    run = stalled(imported, *options)
    for name in ("overview", "throughput"):
        assert named(drawn(name, run), "goodput")[0].get_ydata() == pytest.approx(expected)
    assert reported(run, "goodput") == expected
    assert api.load(run.path).table()["goodput_per_s"].item() == pytest.approx(sum(expected) / 20)


def test_charts_over_time_have_the_same_goodput(imported: Imported) -> None:
    run = stalled(imported, "--slo=2.1s")
    assert charted(run, "time-series", "goodput") == pytest.approx(GOODPUT_WITHIN_2_S)
    assert charted(run, "around-failovers", "goodput", span="6s") == pytest.approx(GOODPUT_WITHIN_2_S[2:14])


def test_throughput_shows_an_outage_that_clients_wait_out(imported: Imported, drawn: Drawn) -> None:
    run = stalled(imported)
    assert named(drawn("throughput", run), "throughput")[0].get_ydata() == pytest.approx(THROUGHPUT)
    assert reported(run, "throughput") == THROUGHPUT
    assert charted(run, "time-series", "throughput") == pytest.approx(THROUGHPUT)
    assert charted(run, "around-failovers", "throughput", span="6s") == pytest.approx(THROUGHPUT[2:14])


def test_the_share_that_succeeded_is_that_of_the_table(imported: Imported, drawn: Drawn) -> None:
    run = stalled(imported)
    figure = drawn("availability", run)
    assert set(named(figure, "success_ratio")[0].get_ydata()) == {api.load(run.path).table()["success_ratio"].item()}
    assert named(figure, "outage")


def test_throughput_does_not_count_a_backlog_that_drains_after_the_load(imported: Imported) -> None:
    """A server that completes 5 operations per second is offered 10."""
    rows = [f"{number / 10},{100 * number + 100}\n" for number in range(200)]
    run = imported("start_s,latency_ms\n" + "".join(rows), "--load-end=20s")
    assert api.load(run.path).table().select("offered_per_s", "throughput_per_s").row(0) == pytest.approx((10, 5))


def test_a_cost_beside_measured_results_names_its_period(tmp_path: Path) -> None:
    rows = [({"case": str(good)}, {"spec": {"system": "geo-raft"}, "good": good}) for good in (10, 20)]
    path = studies.sweep(tmp_path / "sweep", rows)
    study = eraft.load(path)
    table = tables.table(view(study))
    assert (COST, "USD") in table.header
    assert COST_PERIOD in table.caption
    for name in ("cost", "cost-slo", "cost-latency", "cost-goodput", "differences"):
        assert COST_PERIOD in make(name, view(study))[0].caption
    assert COST_PERIOD in repr(study)
    (cost,) = (figure for figure in RunSection(study.runs[0], 1).figures if figure.label == COST)
    assert "including the warm-up" in cost.note
