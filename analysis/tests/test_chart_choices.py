"""What charts compare, pool, name and leave out, on sweeps small enough to work out by hand."""

import json

import pytest
import studies
from pictures import legend_entries, named
from sweeps import _write

from eraft_analysis import api
from eraft_analysis.plots.charts import make
from eraft_analysis.plots.charts.view import view
from eraft_analysis.plots.tables import table
from eraft_analysis.results.labels import readable

LIFETIMES = [f"{{model: exponential, mean: {mean}}}" for mean in ("3h", "30min")]


@pytest.mark.parametrize(
    ("values", "labels"),
    [
        (LIFETIMES, ["mean 3 h", "mean 30 min"]),
        (["{model: none}", LIFETIMES[0]], ["none", "exponential, mean 3 h"]),
        (["{}", "{eu-1: 2}"], ["none", "eu-1: 2"]),
        (["{a: 1}", "{a: 1, b: 1}"], ["a 1", "a 1, b 1"]),
        (["[1s, 2s]", "[3s, 6s]"], ["1 s, 2 s", "3 s, 6 s"]),
        (["[{at: 1s, crash: leader}]", "[{at: 2s, crash: leader}]"], ["at 1 s", "at 2 s"]),
        (["{}", "none", "{odd", "3h"], ["{}", "none", "{odd", "3h"]),
    ],
)
def test_labels_name_what_differs_and_stay_distinct(values, labels):
    assert list(readable(values).values()) == labels


def test_a_mapping_is_shown_by_its_label_and_selected_by_either(tmp_path):
    study = api.load(studies.sweep(tmp_path / "s", [({"spot.revocation": one}, {"spec": {}}) for one in LIFETIMES]))
    figure = api.draw(study, "time-series")
    assert figure.legends[0].get_title().get_text() == "revocation model"
    assert legend_entries(figure) == ["mean 3 h", "mean 30 min", "offered"]
    assert [row[0] for row in table(view(study)).rows] == ["mean 3 h", "mean 30 min"]
    for value in (LIFETIMES[0], "mean 3 h"):
        assert [member.name for member in study.where({"spot.revocation": value})] == ["run-0"]
    shown = api.values(study, "goodput", x="spot.revocation")
    assert shown.select("x_axis", "x").rows() == [("mean spot lifetime (min)", x) for x in (30, 180)]


@pytest.mark.parametrize("seeds", [4, 5])
def test_few_seeds_are_drawn_instead_of_intervals(tmp_path, seeds):
    goodputs = [1, 2, 3, 400, 5][:seeds]
    study = api.load(*(studies.run(tmp_path / str(good), {}, good, good) for good in goodputs))
    over_time, bars = api.draw(study, "time-series", panel="throughput"), api.draw(study, "goodput")
    assert [line.get_ydata()[0] for line in named(over_time, "seeds")] == (goodputs if seeds < 5 else [])
    assert len(over_time.axes[0].collections) == len(named(bars, "intervals")) == (seeds == 5)
    for bar in named(bars, "intervals"):
        low, high = bar.get_segments()[0][:, 0]
        assert 0 < low < 82.2 < 2 * 82.2 - low < high


def test_a_new_figure_has_the_style_of_its_context(tmp_path):
    with api.style("acm", "single"):
        figure = api.draw(api.load(studies.run(tmp_path / "run", {})), "goodput")
    assert (figure.get_figwidth(), figure.get_suptitle()) == (3.33, "")


def test_differences_pair_by_seed_and_not_by_order(tmp_path):
    runs = [("new", 3, 340), ("new", 2, 220), ("new", 4, 2000), ("raft", 1, 100), ("raft", 2, 200), ("raft", 3, 300)]
    paths = [studies.run(tmp_path / f"{name}{seed}", {"system": name}, seed, good) for name, seed, good in runs]
    (chart,) = make("differences", view(api.load(*paths)))
    assert chart.only("SLO").values().select("x", "y_seeds").row(0) == ("new", "2 1")
    assert "omitted: 1 of 3" in chart.caption


def billed(tmp_path, *runs):
    """Each run has a name, a rate, a cost, and a goodput of at most 2000."""
    paths = []
    for name, rate, cost, good in runs:
        paths.append(studies.run(tmp_path / f"{name}{rate}", {"system": name, "workload": [{"rate": rate}]}, good=good))
        _write(paths[-1] / "cost.csv", "cost", [{"cost_usd": cost}])
    return api.load(*paths, warn=lambda _: None)


def front(study, name, **options):
    return api.values(study, name, **options).filter(series="Pareto frontier").select("x", "y").rows()


def test_a_frontier_is_of_one_load_and_omits_latencies_that_hide_failures(tmp_path):
    light = [(name, 1, 0.5, 2000) for name in "abc"]
    study = billed(tmp_path, *light, ("a", 2, 1, 1000), ("b", 2, 2, 2000), ("c", 2, 3, 1990))
    assert front(study, "cost-slo", at="2") == [(1, 50), (2, 100)]
    assert front(study, "cost-latency", at="2", panel="read p99") == [(2, 100)]
    with pytest.raises(api.AnalysisError, match="cost-slo: all configurations cost the same"):
        make("cost-slo", view(study, at="1"), skips_degenerate=True)


def test_systems_under_different_loads_have_no_frontier(tmp_path):
    assert front(billed(tmp_path, ("a", 1, 1, 1000), ("b", 2, 2, 2000)), "cost-slo") == []


def test_a_degenerate_chart_is_drawn_only_on_request(tmp_path):
    whole = view(billed(tmp_path, ("a", 1, 1, 7), ("b", 1, 1, 7)))
    reasons = {"goodput": "is 7 everywhere", "differences": "every difference is 0", "election-cdf": "two elections"}
    for name, reason in reasons.items():
        assert make(name, whole)
        with pytest.raises(api.AnalysisError, match=reason):
            make(name, whole, skips_degenerate=True)


@pytest.fixture
def ramp(tmp_path):
    """The goodput in a second is its number. Only second 5 is slow, and it has few operations."""
    run = studies.run(tmp_path / "run", {"slo": {"read": "1s"}})
    ranks = ("p50_ms", "p90_ms", "p95_ms", "p99_ms", "p999_ms", "max_ms")
    windows = [
        {"site": "all", "operation": name, "start_s": at, "end_s": at + 1, "weight": 1}
        | {"count": 1 if at == 5 else 1000}
        | dict.fromkeys(ranks, 900 if at == 5 else 10)
        for at in range(12)
        for name in ("read", "all")
    ]
    _write(run / "latency_windows.csv", "latency_windows", windows)
    whole = {"site": "all", "operation": "all", "offered": 16, "weight": 1}
    outcomes = [whole | {"start_s": at, "end_s": at + 1, "within_slo_ratio": at / 16} for at in range(12)]
    _write(run / "availability.csv", "availability", outcomes)
    return run


def around(run, name):
    (chart,) = make(f"around-{name}", view(api.load(run), span="2s"))
    return chart


def test_events_are_pooled_once_each_and_only_with_all_their_bins(ramp):
    _write(ramp / "revocations.csv", "revocations", [{"at_s": at} for at in (1, 3, 5.9, 5.9, 9, 11)])
    chart = around(ramp, "revocations")
    assert list(chart.panels[0].series[0].y) == [5, 6, 7, 8]
    assert list(chart.panels[-1].series[0].y) == pytest.approx([10] * 4, 0.01)
    assert "2 of 4" in chart.caption
    assert "rough estimate" in chart.caption


def test_a_scale_in_is_no_reaction_to_a_notice(ramp):
    released = {"ready_s": 1, "ended_by": "user", "end_s": 9}
    _write(ramp / "instances.csv", "instances", [released | {"draining_s": 6}, released | {"warned_s": 7}])
    assert list(around(ramp, "scale-ins").panels[0].series[0].y) == [4, 5, 6, 7]


def test_a_failover_in_a_steady_window_is_counted_but_not_aligned(ramp):
    lost = [{"old_leader": "a.0", "lost_s": at, "won_s": at + 1, "weight": weight} for at, weight in ((5, 1), (8, 9))]
    _write(ramp / "elections.csv", "elections", lost)
    chart = around(ramp, "failovers")
    assert list(chart.panels[0].series[0].y) == [3, 4, 5, 6]
    assert "1 of 10" in chart.caption


def test_each_site_has_a_panel_if_two_axes_differ(tmp_path):
    study = billed(tmp_path, *((name, rate, 1, 1) for name in "xy" for rate in (1, 2)))
    for number, member in enumerate(study):
        manifest = json.loads((member.path / "manifest.json").read_text())
        manifest["summary"]["operations"] += [
            {"site": site, "operation": "read", "offered": 10, "ok": ok, "good": ok, "p99_ms": 10 * ok + number}
            for site, ok in (("a", 10), ("b", 5))
        ]
        (member.path / "manifest.json").write_text(json.dumps(manifest))
    (chart,) = make("site-latency", view(api.load(*(member.path for member in study))))
    assert [(panel.title, list(panel.series[1].y), panel.series[1].hollow) for panel in chart.panels] == [
        ("a", [102, 103], [False, False]),
        ("b", [52, 53], [True, True]),
    ]
