"""What a reader needs to compare runs: one SLO, each system's own events, origins, loads, and colours."""

import numpy as np
import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.colors import to_hex
from pictures import cut_off
from studies import run as simulated
from studies import three_systems

from eraft_analysis import api
from eraft_analysis.plots import charts, compare, palette, tables, theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.view import view
from eraft_analysis.plots.figures import throughput
from eraft_analysis.report import events
from eraft_analysis.results import wording
from eraft_analysis.results.comparison import comparisons


def stalled(seconds, rate=20, write="put"):
    """45 s of operations, which wait from 20 s on for this long."""
    times = [n / rate for n in range(45 * rate)]
    return "start_s,operation,latency_ms,outcome\n" + "".join(
        f"{t},{'get' if n % 2 else write},{3 + 1000 * (20 + seconds - t) * (20 <= t < 20 + seconds):.1f},ok\n"
        for n, t in enumerate(times)
    )


def texts(figure):
    return {text.get_text() for text in figure.findobj(lambda artist: hasattr(artist, "get_text"))}


def test_a_table_without_an_slo_is_judged_by_that_of_the_others(imported, warnings):
    plain, judged = imported(stalled(9), out="plain"), imported(stalled(9), "--slo=50ms", out="judged")
    study = api.load(plain.path, judged.path, warn=warnings.append)
    assert study.table().select("within_slo_ratio", "goodput_per_s").rows() == [(0.8, 16)] * 2
    assert study.summary().filter(metric="within_slo_ratio")["mean"].to_list() == [0.8] * 2
    assert api.values(study, "goodput").select("series", "y").rows()[:2] == [("plain", 16), ("judged", 16)]
    assert warnings == ["the SLO of the other runs judges those without one: plain"]


def test_a_run_that_cannot_be_judged_has_no_share_within_the_slo(tmp_path, warnings):
    specs = {"none": {"system": "raft"}, "some": {"system": "geo-raft", "slo": {"read": "50ms"}}}
    study = api.load(*(simulated(tmp_path / name, spec) for name, spec in specs.items()), warn=warnings.append)
    assert study.table()["within_slo_ratio"].to_list() == [None, 0.05]
    table = tables.table(view(study))
    assert [row[table.header.index(("Within SLO", "%"))] for row in table.rows] == ["–", "5.00"]


def test_each_system_has_its_own_failover(imported, tmp_path):
    paths = []
    for name, seconds in (("fast", 1), ("slow", 7)):
        (tmp_path / "events").write_text(f"time_s,end_s,event\n20,{20 + seconds},election\n")
        paths.append(imported(stalled(seconds), "--events=events", "--slo=50ms", out=name).path)
    rows = api.values(api.load(*paths), "around-failovers", panel="goodput", guides=True)
    rows = rows.select("series", "x", "y").rows()
    assert [(name, x) for name, x, _ in rows if "no leader" in name and x] == [
        ("no leader (median), fast", 1),
        ("no leader (median), slow", 7),
    ]
    assert {round(y) for name, _, y in rows if name == "offered"} == {20}


@pytest.mark.parametrize("lost", [19.999, 20, 20.5])
def test_a_failover_looks_the_same_wherever_it_falls_in_a_window(imported, tmp_path, lost):
    times = [lost + n / 20 for n in range(-390, 500)]
    content = "start_s,latency_ms\n" + "".join(
        f"{t:.3f},{3 + 1000 * (lost + 2 - t) * (lost <= t < lost + 2):.1f}\n" for t in times
    )
    (tmp_path / "events").write_text(f"time_s,end_s,event\n{lost},{lost + 2},election\n")
    study = api.load(imported(content, "--events=events", "--slo=20ms").path)
    rows = api.values(study, "around-failovers", span="3s", guides=True)
    assert rows.filter(panel="goodput", series="no leader (median)")["x"].to_list() == pytest.approx([0, 2])
    assert rows.filter(panel="goodput", series="run")["y"].to_list() == [20, 20, 20, 0, 0, 20]
    assert rows.filter(panel="SLO", series="run")["y"].to_list() == [100, 100, 100, 0, 0, 100]


def test_an_operation_from_before_an_excerpt_counts_where_it_ends(imported, tmp_path):
    (tmp_path / "events").write_text("time_s,end_s,event\n20,21,election\n")
    run = imported("start_s,latency_ms\n" + "".join(f"{n / 20},510\n" for n in range(900)), "--events=events")
    rows = api.values(api.load(run.path, from_="17s"), "around-failovers", span="3s", panel="throughput")
    assert rows.filter(series="run")["y"].to_list() == [20] * 6


def test_the_table_has_the_latencies_of_what_succeeded(imported, warnings):
    rows = "".join(f"{n / 50},{'cas,4,failed' if n % 5 < 3 else 'put,9,ok'}\n" for n in range(500))
    failing = imported(f"start_s,operation,latency_ms,outcome\n{rows}", out="failing")
    table = tables.table(view(api.load(failing.path)))
    assert table.rows[0][table.header.index(("Update p50", "ms"))] == "9.00"
    other = imported(stalled(0, write="insert"), out="other")
    table = tables.table(view(api.load(failing.path, other.path, warn=warnings.append)))
    places = [table.header.index((f"{name} p50", "ms")) for name in ("Update", "Insert")]
    assert [[row[place] for place in places] for row in table.rows] == [["9.00", "–"], ["–", "3.00"]]


def test_a_comparison_has_origins_loads_and_the_slo(imported, tmp_path, warnings):
    ours = simulated(tmp_path / "ours", {"system": "raft", "slo": {"read": "50ms", "write": "50ms"}})
    study = api.load(imported(stalled(1), "--name=etcd", "--slo=50ms", "--warmup=2s").path, ours, warn=warnings.append)
    for chart in ("goodput", "latency-tail"):
        assert {"etcd (measured)", "raft (simulated)"} <= texts(api.draw(study, chart))
    assert [row[:2] for row in tables.table(view(study)).rows] == [
        ["etcd (measured)", "20.0"],
        ["raft (simulated)", "2,000"],
    ]
    assert "offered" not in api.values(study, "goodput")["series"]
    loads = api.values(study, "goodput", guides=True).filter(series="offered")
    assert loads.select("x", "y").rows() == [("etcd", 20), ("raft", 2000)]
    for chart, axis in (
        ("percentiles", "y"),
        ("time-series", "y"),
        ("latency-distribution", "x"),
        ("latency-tail", "x"),
    ):
        assert set(api.values(study, chart, guides=True).filter(series="SLO")[axis]) == {50}


def test_dark_is_worse_in_both_heat_maps(tmp_path):
    with theme.applied():
        figure = api.draw(api.load(three_systems(tmp_path / "sweep")), "heat-map")
    (share,), (tail,) = (axes.collections for axes in figure.axes)
    assert sum(share.to_rgba(10)) < sum(share.to_rgba(99))
    assert sum(tail.to_rgba(100)) < sum(tail.to_rgba(10))
    assert "request rate" in texts(figure)


@pytest.mark.parametrize(
    ("key", "words"),
    [
        ("group.election_timeout", "election timeout"),
        ("workload[1].rate", "request rate in phase 2"),
        ("links.jitter.sigma", "link jitter sigma"),
        ("faults[0].at", "fault 1 at"),
        ("My axis_1.x", "My axis_1.x"),
    ],
)
def test_axes_have_words(key, words):
    assert wording.key(key) == words


def test_no_colour_has_two_meanings():
    fixed = [palette.GOODPUT, palette.SUCCEEDED, palette.FAULT, palette.READ, palette.WRITE]
    colours = [*theme.PALETTE, theme.GREY, *fixed, *palette.ROLES.values(), *palette.SITES]
    assert len(set(colours)) == len(colours)


def test_figures_use_the_colour_of_each_meaning(figures):
    def colours(name, gid):
        return {to_hex(one.get_color()).upper() for one in figures[name].findobj(lambda one: one.get_gid() == gid)}

    assert colours("overview", "goodput") == colours("throughput", "goodput") == {palette.GOODPUT}
    assert colours("overview", "p99") == colours("latency", "p99") == {palette.READ, palette.WRITE}
    assert colours("overview", "slo") == colours("latency", "slo") == {theme.BLACK}


@pytest.mark.parametrize("name", ["overview", "latency", "latency-by-site", "throughput", "availability", "elections"])
def test_the_warm_up_is_marked(figures, ordinary, name):
    spans = figures[name].findobj(lambda artist: artist.get_gid() == "warm-up")
    assert {(span.get_x(), span.get_width()) for span in spans} == {(0, api.load(ordinary).runs[0].manifest.warmup_s)}
    assert "warm-up" in texts(figures[name])


def test_different_warm_ups_are_stated_and_marked(imported, warnings):
    paths = imported(stalled(1), out="cold").path, imported(stalled(1), "--warmup=4s", out="warm").path
    study = api.load(*paths, warn=warnings.append)
    periods = "(cold: 0 s to 45 s; warm: 4 s to 45 s)"
    assert periods in tables.table(view(study)).caption
    assert warnings == [f"the runs have different warm-ups {periods}; --warmup gives all the same one"]
    rows = api.values(study, "time-series", panel="throughput", guides=True)
    assert rows.filter(series="warm-up of warm")["x"].to_list() == [0, 4]
    assert set(api.values(study, "time-series")["series"]) == {"cold", "warm"}


def test_every_caption_states_what_makes_a_comparison_unequal(imported, tmp_path, warnings):
    ours = simulated(tmp_path / "ours", {"system": "raft"})
    shown = view(api.load(imported(stalled(1), "--name=etcd").path, ours, warn=warnings.append))
    loads = "(etcd: 20.0 ops/s; raft: 2,000 ops/s)"
    assert f"the runs were offered different loads {loads}" in warnings
    for name in ("percentiles", "latency-tail", "time-series"):
        (chart,) = charts.make(name, shown)
        assert (chart.caption.count(loads), chart.caption.count("(etcd: 0 s to 45 s; raft: 2 s")) == (1, 1)


def test_a_time_series_tells_faults_apart(imported, tmp_path):
    (tmp_path / "events").write_text("time_s,end_s,event\n5,8,crash\n20,25,pause\n")
    figure = api.draw(api.load(imported(stalled(1), "--events=events").path), "time-series")
    assert {"fault: crash", "fault: pause"} <= texts(figure)
    assert {patch.get_hatch() or "" for patch in figure.axes[0].patches} == {"", palette.fault_hatch("pause")}


def test_throughput_ends_with_the_load(imported):
    run = imported("start_s,latency_ms\n" + "".join(f"{n / 100},300\n" for n in range(2000)))
    (line,) = throughput.draw(run).findobj(lambda artist: artist.get_gid() == "throughput")
    assert line.get_ydata()[-1] == 100


def test_different_slos_are_stated(imported, warnings):
    paths = [imported(stalled(1), f"--slo={ms}ms", out=name).path for name, ms in (("strict", 20), ("lax", 50))]
    shown = view(api.load(*paths, warn=warnings.append))
    assert "(strict: read 20 ms, write 20 ms; lax: read 50 ms, write 50 ms)" in tables.table(shown).caption
    assert shown.display_names == {"strict": "strict (SLO 20 ms)", "lax": "lax (SLO 50 ms)"}
    for chart, axis in (("percentiles", "y"), ("time-series", "y"), ("latency-tail", "x")):
        assert set(api.values(shown.study, chart, guides=True).filter(series="SLOs")[axis]) == {20, 50}
        assert "SLOs" in texts(api.draw(shown.study, chart))
        assert set(api.values(shown.study, chart)["series"]) == {"strict", "lax"}


def test_the_figure_of_compare_has_each_slo(imported):
    runs = [imported(stalled(1), f"--slo={ms}ms", out=f"slo{ms}") for ms in (20, 50)]
    with theme.applied():
        (comparison,) = comparisons(runs)
        lines = compare.figure(comparison).findobj(lambda artist: artist.get_label() == "SLOs")
    assert {line.get_xdata()[0] for line in lines if line.axes} == {20, 50}


def test_long_names_leave_room_for_the_panel(imported, tmp_path, warnings):
    paths = [imported(stalled(1), f"--slo={ms}ms", out=f"etcd{ms}").path for ms in (20, 30)]
    spec = {"system": "raft", "sites": ["east", "west"], "slo": {"read": "50ms", "write": "100ms"}}
    study = api.load(*paths, simulated(tmp_path / "sim", spec), warn=warnings.append)
    with theme.applied(theme.STYLES["acm"], 3.33):
        figure = render.figure(charts.make("site-slo", view(study))[0], *theme.current())
        FigureCanvasAgg(figure).draw()
        assert cut_off(figure) == []
        assert figure.axes[0].bbox.height / figure.dpi > 1


def test_a_site_keeps_its_colour_next_to_an_imported_run(imported, tmp_path):
    paths = imported(stalled(1)).path, simulated(tmp_path / "sim", {"system": "raft", "sites": ["east", "west"]})
    runs = api.load(*paths).runs
    own = next(run for run in runs if not run.has_only_operations).site_numbers
    assert palette.site_numbers(runs) == own | {"clients": len(own)}


def interrupted(imported, tmp_path):
    """Writes of 10 ms with an outage, just before which one succeeds within 1 ms."""
    (tmp_path / "events").write_text("time_s,end_s,event\n20,23,election\n")
    lines = [f"{n / 50 + 0.001},put,{1 if n == 1000 else 10}" for n in range(2250) if not 1000 < n < 1150]
    return imported("\n".join(["start_s,op,latency_ms", *lines]), "--events=events", "--pauses=idle")


@pytest.mark.parametrize("name", ["overview", "latency", "latency-by-site"])
def test_the_figures_of_one_run_omit_the_tail_of_a_single_success(imported, tmp_path, drawn, name):
    lines = drawn(name, interrupted(imported, tmp_path)).findobj(lambda artist: artist.get_gid() == "p99")
    assert min(np.nanmin(line.get_ydata()) for line in lines) == pytest.approx(10, rel=0.05)


@pytest.mark.parametrize(("chart", "panel"), [("time-series", "latency"), ("around-failovers", "update p99")])
def test_the_last_success_before_an_outage_is_no_improvement(imported, tmp_path, chart, panel):
    run = interrupted(imported, tmp_path)
    assert api.values(api.load(run.path), chart, panel=panel).filter(series="run")["y"].min() == pytest.approx(
        10, rel=0.05
    )


def test_imported_elections_show_only_what_was_recorded(imported, tmp_path, drawn):
    (tmp_path / "events").write_text("time_s,end_s,event,node,term\n10,11,election,a,\n20,21,election,b,7\n")
    runs = [imported(stalled(1), "--events=events", out=name) for name in ("one", "other")]
    shown = texts(drawn("elections", runs[0]))
    assert {text for text in shown if "term" in text or "unknown" in text} == {"term 7", "1,000 ms\nterm 7"}
    (comparison,) = comparisons(runs)
    assert "a from 11.0 to 20.0 s, b from 21.0 s on" in compare.as_text([comparison])
    shown = texts(compare.figure(comparison))
    assert {text for text in shown if text.startswith(("at ", "leader"))} == {"at clients", "leader, site not recorded"}
    said = [event.text for event in (*events.elections(runs[0]), *events.leaders(runs[0])["g0"])]
    assert ["term" in text.lower() for text in said] == [False, True] * 2
    assert not any("unknown" in text for text in said)
