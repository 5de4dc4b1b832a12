"""The charts of a simulated sweep, against numbers computed from each operation's row without the analysis."""

import csv
import subprocess
from functools import cache

import numpy as np
import pytest
from benchmark import ERAFT, needs_program
from matplotlib.backends.backend_agg import FigureCanvasAgg
from pictures import cut_off, overlaps

from eraft_analysis import api
from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import make, render
from eraft_analysis.plots.charts.view import view
from eraft_analysis.traces import bins
from eraft_analysis.traces.events import aligned
from eraft_analysis.traces.run import Run

pytestmark = needs_program

SPEC = """
name: placement
duration: 24s
warmup: 4s
sites: [us-east-1, eu-central-1]
system: geo-raft
group: {voters: {us-east-1: 3}, read_leases: {drift: 200ppm}}
resources: m5.large
fleet: {instance: m5.large, market: spot}
spot: {start_up: 1s, boot: 1s}
policy: {name: static, epoch: 1s}
clients: {read_from: nearest}
workload: [{mix: {read: 9, update: 1}, rate: 100/s, keys: {count: 100}}]
slo: {read: 50ms, write: 400ms}
faults: [{at: 10.5s, revoke: observer@eu-central-1, notice: 1s}, {at: 18.5s, crash: leader, restart_after: 2s}]
record: {history: false}
sweep:
  fleet.observers: [{}, {eu-central-1: 1}, {eu-central-1: 2}]
  seed: 1..2
"""
ONE = "eu-central-1: 1"


def swept(directory, *settings):
    (directory / "spec.yaml").write_text(SPEC)
    options = [part for setting in settings for part in ("--set", setting)]
    subprocess.run([ERAFT, "sweep", "spec.yaml", "--jobs", "1", *options], cwd=directory, check=True, timeout=300)
    return api.load(directory / "runs" / "placement-sweep")


@pytest.fixture(scope="module")
def study(tmp_path_factory):
    return swept(tmp_path_factory.mktemp("full"))


@pytest.fixture(scope="module")
def sampled(tmp_path_factory):
    faults = "faults=[{at: 300.5s, revoke: observer@eu-central-1, notice: 1s}]"
    sweep = "sweep={fleet.observers: [{eu-central-1: 1}], seed: [1]}"
    settings = ["duration=10min", "start=cold", "sampling=auto", "spot.boot=2min", faults, sweep]
    return swept(tmp_path_factory.mktemp("sampled"), *settings)


def runs(study, observers):
    return [member.path for member in study.where({"fleet.observers": observers})]


@cache
def rows(run, trace):
    with (run / f"{trace}.csv").open() as file:
        return list(csv.DictReader(file))


def operations(run, start=4, end=np.inf, by_end=False, **values):
    return [
        row
        for row in rows(run, "latency")
        if start <= float(row["intended_s"]) + by_end * float(row["latency_ms"]) / 1000 < end
        and values.items() <= row.items()
    ]


def good(found):
    slo = {"read": 50, "update": 400}
    succeeded = [row for row in found if row["outcome"] == "ok"]
    return sum(int(row["weight"]) for row in succeeded if float(row["latency_ms"]) <= slo[row["operation"]])


def percent(found):
    return 100 * good(found) / sum(int(row["weight"]) for row in found)


def p99(found):
    times, weights = zip(
        *((float(row["latency_ms"]), int(row["weight"])) for row in found if row["outcome"] == "ok"), strict=True
    )
    return np.quantile(np.repeat(times, weights), 0.99, method="inverted_cdf")


def bill(run):
    return sum(float(row["cost_usd"]) for row in rows(run, "cost"))


@pytest.mark.parametrize("which", ["study", "sampled"])
@pytest.mark.parametrize("site", ["us-east-1", "eu-central-1"])
def test_results_by_site(which, site, request):
    study = request.getfixturevalue(which)
    own, index = (runs(study, ONE), 1) if study.axes else ([study.members[0].path], 0)
    shown = api.values(study, "site-slo").filter(series=site)["y"][index]
    assert shown == pytest.approx(np.mean([percent(operations(run, site=site)) for run in own]))
    shown = api.values(study, "site-latency", panel="Read p99 (ms)").filter(series=site)["y"][index]
    assert shown == pytest.approx(np.mean([p99(operations(run, site=site, operation="read")) for run in own]), 0.005)


def test_cost_against_results(study):
    own = runs(study, ONE)
    expected = np.mean([(bill(run), percent(operations(run))) for run in own], axis=0)
    assert api.values(study, "cost-slo").filter(series=ONE).select("x", "y").row(0) == pytest.approx(expected)
    shown = api.values(study, "cost-latency", panel="read p99").filter(series=ONE)["y"].item()
    assert shown == pytest.approx(np.mean([p99(operations(run, operation="read")) for run in own]), 0.005)


@pytest.mark.parametrize(("panel", "measure"), [("SLO", lambda run: percent(operations(run))), ("cost", bill)])
def test_differences(study, panel, measure):
    first, second = (measure(a) - measure(b) for a, b in zip(runs(study, "{}"), runs(study, ONE), strict=True))
    mean, half = (first + second) / 2, 12.706 * abs(first - second) / 2
    shown = api.values(study, "differences", panel=panel, baseline=ONE).filter(x="none")
    assert shown.select("y", "y_low", "y_high").row(0) == pytest.approx((mean, mean - half, mean + half))


@pytest.mark.parametrize(
    ("name", "trace", "column"),
    [
        ("scale-outs", "instances", "requested_s"),
        ("revocations", "revocations", "at_s"),
        ("failovers", "elections", "lost_s"),
    ],
)
def test_results_around_events(study, name, trace, column):
    shown = api.values(study, f"around-{name}", span="4s").filter(series=ONE)
    times = {run: float(rows(run, trace)[-1][column]) for run in runs(study, ONE)}
    for panel, measure, tolerance in (("goodput", good, 1e-9), ("SLO", percent, 1e-4), ("read p99", p99, 1e-9)):
        expected, kind = [], {"operation": "read"} if measure is p99 else {}
        for second in range(-4, 4):
            found = [operations(run, at + second, at + second + 1, measure is p99, **kind) for run, at in times.items()]
            expected.append(np.mean([measure(own) for own in found if own or panel == "goodput"]))
        assert shown.filter(panel=panel)["y"].to_list() == pytest.approx(expected, tolerance)


def test_the_p99_of_several_events_is_that_of_all_their_operations(study):
    run, origins = runs(study, ONE)[0], (6, 7, 12)
    pooled = [
        [row for at in origins for row in operations(run, at + k, at + k + 1, True, operation="read")] for k in range(8)
    ]
    assert list(aligned(Run(run), origins, np.arange(9.0), "read")["p99_ms"]) == list(map(p99, pooled))


def test_skipped_time_around_an_event_has_the_rate_of_its_steady_window(sampled):
    run, shown = sampled.members[0].path, api.values(sampled, "around-revocations", span="1min")
    rates = []
    for x in (-50.5, 50.5):
        segments = [[float(cell) for cell in row.values()] for row in rows(run, "segments")]
        ((start, _, resume, _),) = (one for one in segments if one[1] < 301 + x < one[2])
        rates.append(good(operations(run, start, resume)) / (resume - start))
        assert shown.filter(x=x, panel="goodput")["y"].item() == pytest.approx(rates[-1], 0.01)
        assert shown.filter(x=x, panel="read p99")["y"].item() == p99(operations(run, start, resume, operation="read"))
    assert rates[1] < 0.7 * rates[0]


@pytest.mark.parametrize("name", ["site-latency", "site-slo", "differences", "cost-latency", "around-revocations"])
def test_charts_are_legible_in_one_column(study, name):
    (chart,), style = make(name, view(study)), theme.STYLES["acm"]
    with theme.applied(style):
        figure = render.figure(chart, style, style.single)
        FigureCanvasAgg(figure).draw()
        assert overlaps(figure) == cut_off(figure) == []


def test_a_bin_has_the_percentiles_of_its_operations_even_where_the_tail_is_apart(tmp_path):
    """Distant clients send about 1 % of the reads, so the p99 of a window is on either side of a gap."""
    (tmp_path / "gap.yaml").write_text("""
name: gap
duration: 100s
sites: [us-east-1, ap-southeast-1]
group: {voters: {us-east-1: 3}}
workload: [{mix: {read: 1}, rate: {us-east-1: 200/s, ap-southeast-1: 1.8/s}, keys: {count: 10}}]
record: {history: false}
""")
    subprocess.run([ERAFT, "run", "gap.yaml", "--out", "run"], cwd=tmp_path, check=True, timeout=300)
    run = tmp_path / "run"
    expected = [p99(operations(run, start + 1e-7, start + 10 + 1e-7, by_end=True)) for start in range(10, 100, 10)]
    assert max(expected) > 20 * min(expected)
    assert bins.latencies(Run(run), "all", "read", 10)["p99_ms"].to_list()[1:] == pytest.approx(expected, 0.0625)
