"""The charts of a study: their values, their looks at final size, and the command that writes them."""

from __future__ import annotations

import csv
from itertools import pairwise
from pathlib import Path

import numpy as np
import pytest
import studies
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from pictures import cut_off, legend_entries, overlaps, texts, words
from studies import RATE

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import CHARTS, make, render
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.plots.charts.view import view

#: The charts that these runs have the data for; test_chart_values.py has the others.
DRAWN = [name for name in CHARTS if name == "around-revocations" or not name.startswith(("site-", "around-", "cost-"))]
ODD = ["$5 to $10", "$1, 50% spot, $2 cap", "_baseline", "+2 observers", "<b>x</b>|\\"]

at_default_load = pytest.mark.filterwarnings("ignore:.* shows only request rate")


@pytest.fixture(scope="module")
def directory(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return studies.three_systems(tmp_path_factory.mktemp("charts") / "sweep")


@pytest.fixture(scope="module")
def study(directory: Path) -> api.Study:
    return api.load(directory)


def points(study: api.Study, name: str, series: str, **options: str) -> list[tuple[object, ...]]:
    return api.values(study, name, **options).filter(series=series).select("x", "y").rows()


def test_curves_are_in_the_order_of_the_load(study: api.Study) -> None:
    assert points(study, "goodput", "raft") == [(400, 42), (1200, 122), (2000, 202)]
    assert points(study, "latency-throughput", "raft", panel="read p50") == [(42, 20), (122, 20), (202, 20)]
    assert points(study, "heat-map", "raft", panel="Succeeded (%)")[0] == ("400/s", pytest.approx(10.5))


@at_default_load
def test_distributions_are_weighted_skip_the_warm_up_and_count_failures(study: api.Study) -> None:
    x, y = zip(*points(study, "latency-distribution", "raft", panel="read"), strict=True)
    assert x[:3] == pytest.approx((10, 10, 100), rel=0.002)
    assert y == (0, 0.7, 0.9, 0.9)
    assert [y for _, y in points(study, "latency-tail", "raft", panel="read")] == pytest.approx([1, 0.3, 0.1, 0.1])


@at_default_load
def test_elections_are_those_after_a_loss(study: api.Study) -> None:
    assert points(study, "election-cdf", "raft") == [(1000, 0), (1000, 1 / 3), (2000, 2 / 3), (3000, 1)]


@at_default_load
def test_time_series_have_intervals_at_the_chosen_load(study: api.Study) -> None:
    for at, mean in ((None, 122), ("400/s", 42)):
        rows = api.values(study, "time-series", panel="throughput", at=at).filter(series="raft")
        assert rows.select("x", "y", "y_low").row(0) == pytest.approx((2.5, mean, mean - 4.303 / 3**0.5), 0.002)


@at_default_load
def test_an_unknown_cost_is_not_0(study: api.Study) -> None:
    assert points(study, "cost", "total") == [("geo-raft", 5), ("raft", None), ("multi-raft", None)]
    assert points(study, "cost", "disks")[0] == ("geo-raft", 0.25)
    assert points(study, "cost", "observers, spot")[0] == ("geo-raft", 2)
    with pytest.raises(api.AnalysisError, match="cost: no run was billed"):
        api.draw(study.where(case="raft"), "cost")


def test_an_elastic_run(directory: Path) -> None:
    run = api.load(directory / "run-0")
    assert points(run, "elastic", "observers, spot") == [(0, 0), (4, 1), (8, 0), (12, 0)]
    assert points(run, "elastic", "b") == [(0, 2), (6, 4), (12, 4)]
    assert points(run, "elastic", "revocations (1)") == [(8, 1)]


@pytest.mark.parametrize("name", DRAWN)
@pytest.mark.parametrize(("style", "column"), [("acm", "single"), ("ieee", "double"), ("slides", "single")])
def test_charts_are_legible_at_their_final_size(
    directory: Path, study: api.Study, name: str, style: str, column: str
) -> None:
    (chart,) = make(name, view(api.load(directory / "run-0") if name == "elastic" else study))
    chosen = theme.STYLES[style]
    with theme.applied(chosen):
        figure = render.figure(chart, chosen, getattr(chosen, column))
        FigureCanvasAgg(figure).draw()
        assert figure.get_figwidth() == {"acm": 3.33, "ieee": 7.13, "slides": 6.4}[style]
        assert min(text.get_fontsize() for text in texts(figure)) >= 7
        assert overlaps(figure) == cut_off(figure) == []


@at_default_load
def test_a_system_has_one_look_that_needs_no_colour(study: api.Study) -> None:
    def looks(part: api.Study, name: str) -> dict[str, tuple[object, ...]]:
        legend = api.draw(part, name).legends[0]
        pairs = zip(legend.get_texts(), legend.legend_handles, strict=True)
        return {text.get_text(): (line.get_color(), line.get_marker()) for text, line in pairs}

    whole = looks(study, "latency-distribution")
    assert len({marker for _, marker in whole.values()}) == 3
    assert looks(study.where(case=["multi-raft", "geo-raft"]), "goodput")["geo-raft"] == whole["geo-raft"]


@at_default_load
def test_charts_and_diagnostic_figures_go_onto_the_users_axes(study: api.Study, ordinary: Path) -> None:
    figure = Figure(figsize=(7, 9), layout="constrained")
    above, below = figure.subplots(2, height_ratios=[1, 3])
    with pytest.raises(api.AnalysisError, match="expected one for each of 'read', 'update', or panel="):
        api.draw(study, "latency-tail", above)
    assert api.draw(study, "latency-tail", above, panel="read") is figure
    assert api.draw(api.load(ordinary), "latency", below) is figure.subfigs[0]
    FigureCanvasAgg(figure).draw()
    assert {"Share that is slower", "multi-raft", "Latency over time"} <= set(words(figure).splitlines())


def test_one_command_writes_figures_values_and_tables(directory: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["plot", str(directory), "--style", "acm", "--formats", "svg"]) == 0
    captured = capsys.readouterr()
    charts = [f"{name}.{kind}" for name in DRAWN if name != "elastic" for kind in ("svg", "values.csv")]
    names = [Path(line).name for line in captured.out.splitlines()]
    assert names == [*charts, "table.md", "table.tex", "table.csv", "figures.tex"]
    assert captured.err.splitlines() == [
        "warning: remark: 1 operations did not succeed (run-9, and similarly 8 more runs) [warning, many-failed]",
        "warning: nothing to draw for cost-slo: only one configuration was billed",
        "warning: nothing to draw for cost-latency: only one configuration was billed",
    ]
    out = directory / "figures"
    assert (
        "| raft | 400/s [1] | 42.0 [39.6, 44.6] | 10.50 [9.90, 11.14] | 20.0 [6.2, 64.7] |"
        in (out / "table.md").read_text()
    )
    assert r"raft & 400/s {[}1] & 42.0 & " in (out / "table.tex").read_text()
    assert "Latency tail (request rate 1200/s). The operations of 3 seeds" in (out / "figures.tex").read_text()


def test_further_axes_give_a_figure_each_and_are_never_pooled(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    rows = [
        ({"policy": policy, "read": read, "group.heartbeat": beat}, {"spec": {}, "good": len(read)})
        for policy in ("a", "b")
        for read in ("local", "linearizable")
        for beat in ("1s", "50ms")
    ]
    path = studies.sweep(tmp_path / "sweep", rows)
    assert main(["plot", str(path), "--only", "goodput", "--formats", "svg"]) == 0
    with (path / "figures" / "goodput-local.values.csv").open() as file:
        found = [(row["series"], row["x_axis"], row["x"], row["y"]) for row in csv.DictReader(file)]
    assert found == [(policy, "heartbeat interval (ms)", x, "5") for policy in "ab" for x in ("50", "1000")]
    assert (path / "figures" / "goodput-linearizable.svg").exists()
    with pytest.raises(api.AnalysisError, match="select one with where"):
        api.draw(api.load(path), "goodput")


def test_labels_stay_text(tmp_path: Path) -> None:
    path = studies.sweep(tmp_path / "sweep", [({"budget": name}, {"spec": {}}) for name in ODD])
    for name in ("latency-tail", "goodput"):
        figure = api.draw(api.load(path), name)
        FigureCanvasAgg(figure).draw()
        shown = [text for text in texts(figure) if text.get_text() in ODD]
        assert [(text.get_text(), text.get_parse_math()) for text in shown] == [(name, False) for name in ODD]
    assert legend_entries(api.draw(api.load(path), "time-series")) == [*ODD, "offered"]
    assert main(["plot", str(path), "--only", "table", "--only", "goodput", "--formats", "svg"]) == 0
    out = path / "figures"
    assert ",'+2 observers," in (out / "goodput.values.csv").read_text()
    assert r"\$1, 50\% spot, \$2 cap & " in (out / "table.tex").read_text()
    assert r"| \<b\>x\</b\>\|\\ | " in (out / "table.md").read_text()


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--only", "elastic"], "nothing to draw for elastic: it shows a single run"),
        (["--only", "overview"], "overview is a diagnostic figure"),
        (["--by", "sytem"], f"found no axis sytem, expected one of case, {RATE}"),
        (["--at", "1/s"], f"found no run with {RATE}=1/s, expected 400/s, 1200/s, 2000/s"),
        (["--baseline", "paxos"], "found no run with case=paxos"),
        (["--baseline", "raft", "--only", "cost"], "--baseline applies only to the chart differences"),
        (["--span", "3GB"], "expected a positive duration"),
        (["--span", "1h", "--only", "around-revocations"], "no revocation has 1 h of measured time before it"),
        (["--where", "raft"], "expected AXIS=VALUE"),
        (["--where", "case=raft", "--only", "heat-map"], "the runs differ on fewer than two axes"),
    ],
)
def test_errors_say_why(
    directory: Path, tmp_path: Path, arguments: list[str], message: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["plot", str(directory), "--out", str(tmp_path), *arguments]) == 2
    assert message in capsys.readouterr().err
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("style", [None, "ieee", "slides"])
@pytest.mark.parametrize("is_log", [True, False])
@pytest.mark.parametrize("largest", [100_000, 2_000_000, 50_000_000])
def test_long_numbers_on_narrow_panels_do_not_overlap(style, is_log, largest):
    series = [Series("raft", "line", np.array([100, 10_000, largest]), np.array([3.0, 2.0, 1.0]))]
    chart = Chart("Latency", "", [Panel(title, "keys", "ms", series, x_log=is_log) for title in "abcd"])
    with theme.applied(chosen := theme.named(style)):
        figure = render.figure(chart, chosen, chosen.double)
        FigureCanvasAgg(figure).draw()
        visible = texts(figure)
        for axes in figure.axes:
            boxes = [one.get_window_extent() for one in axes.get_xticklabels() if one in visible]
            assert all(left.x1 < right.x0 for left, right in pairwise(boxes))
        assert len(boxes) >= 2
