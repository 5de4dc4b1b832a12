"""Sampled runs of format 3: every total, percentile and time series respects the weights."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import numpy as np
import polars as pl
import pytest
from matplotlib.figure import Figure
from pictures import cut_off, named, overlaps, words
from sweeps import Sweep
from synthetic import HEADERS, write_csv

from eraft_analysis.errors import TraceError
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.summary import summarise
from eraft_analysis.report.sweeps import SweepSection
from eraft_analysis.reproduce.experiments.traces import unserved
from eraft_analysis.results.comparison import comparisons, rows
from eraft_analysis.results.study import load_table
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import ALL, Run
from eraft_analysis.traces.totals import Totals, percentile, weighted_percentiles

Drawn = Callable[[str, Run], Figure]

#: Start, end, weight, reads, their latency in ms (None: they fail). Unweighted, most reads are slow; weighted, few are.
WINDOWS = [
    (0, 10, 1, 100, 500),
    (10, 11, 880, 10, 20),
    (890, 900, 1, 100, 500),
    (900, 902, 45, 20, None),
    (990, 1000, 1, 100, 500),
]


def weighted(directory: Path, duration: float = 1000, **summary: object) -> Path:
    """Ten reads a second for 1000 s, of which 33 s are simulated; all fail from 900 s to 990 s."""
    directory.mkdir()
    spec = f"{{duration: {duration}s, sampling: {{epoch: 1h, window: 1s}}, slo: {{read: 100ms}}}}"
    manifest = {"format": 3, "name": "weighted", "world": "simulated", "seed": 1, "duration_s": duration, "spec": spec}
    (directory / "manifest.json").write_text(json.dumps({**manifest, "summary": summary or None}))
    traces: dict[str, list[tuple[object, ...]]] = {name: [] for name in ("latency", "latency_windows", "availability")}
    traces["traffic"] = []
    for start, end, weight, count, ms in WINDOWS:
        ok, good = (count, count * (ms <= 100)) if ms else (0, 0)
        for at in np.linspace(start, end, count, endpoint=False):
            outcome = (ms, 1, "ok") if ms else (50, 1, "failed")
            traces["latency"].append((at, at, "s", 1, "read", "local", "g0", "s.0", "leader", *outcome, weight))
        for key in ((start, end, site, kind) for site in ("s", ALL) for kind in ("read", ALL)):
            traces["latency_windows"].append((*key, ok, *[ms] * 6, good / (end - start), weight))
            traces["availability"].append((*key, count, ok, count - ok, 0, ok / count, good / count, weight))
        sent = (1, 125_000 * (end - start), 1, 1, 0, 0)
        traces["traffic"].append((start, end, "s.0", "s", "leader", *sent, 0.5, 0, 0, 1, 1, 1, 0, weight))
    traces["segments"] = [(10, 11, 890, 880), (900, 902, 990, 45)]
    traces["outages"] = [("g0", "read", 899, 991, 92, "crash s.0"), ("g0", "write", 900.5, 901.5, 45, "crash s.0")]
    traces["elections"] = [
        ("g0", 1, "initial", "", "", "s.0", "s", 0, 0, 0, 1, 0, 1),
        ("g0", 2, "timeout", "s.0", "s", "s.0", "s", 900.5, 900.6, 900.7, 1, 9000, 45),
    ]
    for name, content in traces.items():
        write_csv(directory / f"{name}.csv", HEADERS[name].split(","), content)
    return directory


@pytest.fixture
def run(tmp_path: Path) -> Run:
    return Run(weighted(tmp_path / "run"))


def test_weighted_percentiles_are_those_of_repeated_rows() -> None:
    random = np.random.default_rng(1)
    for size in (1, 2, 20, 100, 333):
        values, weights = random.random(size), random.integers(1, 1 + size % 7 + 1, size)
        found = weighted_percentiles(pl.DataFrame({"latency_ms": values, "weight": weights}), [0, 0.5, 0.95, 0.99, 1])
        repeated = np.sort(np.repeat(values, weights)).tolist()
        assert found.tolist() == [percentile(repeated, share) for share in (0, 0.5, 0.95, 0.99, 1)]


@pytest.mark.parametrize("source", ["latency.csv", "availability.csv"])
def test_counts_estimate_the_whole_run(run: Run, source: str) -> None:
    if source != "latency.csv":
        (run.path / "latency.csv").unlink()
    totals = Totals(run)
    assert totals.source == source
    whole = totals.whole
    assert whole is not None
    assert (whole.offered, whole.ok, whole.failed, whole.good) == (10_000, 9100, 900, 8800)
    assert totals.goodput(whole) == pytest.approx(8.8)
    assert unserved(run, "read", 0, 1000) == 900


def test_percentiles_and_distributions(run: Run, drawn: Drawn) -> None:
    # 300 of 9100 reads are slow: 3.3 %.
    assert Totals(run).lines[-1].latencies == {"p50_ms": 20, "p95_ms": 20, "p99_ms": 500}
    (curve,) = named(drawn("latency-cdf", run), "cdf")
    latencies, shares = curve.get_data()
    assert shares[latencies == 20].max() == pytest.approx(8800 / 9100, abs=0.0025)
    table = {row.label: row.values for row in rows(comparisons([run, run])[0])}
    assert table["read all p95 ms"] == (20, 20)
    assert table["later leaderless ms"] == (9000, 9000)


def test_durations_are_integrals_of_the_weight(run: Run) -> None:
    totals = Totals(run)
    assert totals.unavailable("write") == pytest.approx(45)
    assert totals.unavailable("read") == totals.unavailable("read", "write") == pytest.approx(92)
    assert totals.leaderless == pytest.approx(9)


def test_an_event_in_a_steady_window_is_frequent_and_not_long(run: Run) -> None:
    assert Totals(run).elections == 46
    assert run.elections[-1].leaderless_ms == pytest.approx(200)
    assert run.segments.single(900.5, 901.5, 45) == 1
    assert run.segments.single(899, 991, 92) == 92
    assert run.segments.single(901, 991, 46) == 46


@pytest.mark.parametrize("most", [1000, 143, 1])
def test_bins_keep_rates_and_sums(run: Run, monkeypatch: pytest.MonkeyPatch, most: int) -> None:
    monkeypatch.setattr(bins, "MOST_BINS", most)
    offered = bins.availability(run, ALL, ALL)
    assert len(offered) == most
    assert offered["start_s"].to_list()[1:] == offered["end_s"].to_list()[:-1]
    assert (offered["offered"] / (offered["end_s"] - offered["start_s"])).to_list() == pytest.approx([10] * most)
    assert (offered["within_slo_ratio"] * offered["offered"]).sum() == pytest.approx(8800)
    done, rates = bins.throughput(run, ALL), bins.rates(run, ALL)
    assert (done["throughput_per_s"] * (done["end_s"] - done["start_s"])).sum() == pytest.approx(9100)
    assert (rates["goodput_per_s"] * (rates["end_s"] - rates["start_s"])).sum() == pytest.approx(8800)
    sent = bins.node_traffic(run, run.trace("traffic"))
    assert sent["bytes_out"].sum() == pytest.approx(125e6)
    assert sent["cpu_busy_ratio"].to_list() == pytest.approx([0.5] * most)


def test_a_bin_has_the_percentiles_of_its_operations(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    assert bins.latencies(run, ALL, "read")["p99_ms"].to_list()[9:12] == [500, 20, 20]
    monkeypatch.setattr(bins, "MOST_BINS", 1)
    pooled = bins.latencies(run, ALL, "read").select("p50_ms", "p95_ms", "p99_ms").row(0)
    assert pooled == pytest.approx((20, 20, 500), rel=0.001)


@pytest.mark.parametrize("name", ["overview", "latency", "latency-by-site", "throughput", "availability", "traffic"])
def test_figures_have_continuous_lines(run: Run, drawn: Drawn, name: str) -> None:
    figure = drawn(name, run)
    assert overlaps(figure) == cut_off(figure) == []
    assert name == "latency-by-site" or "estimated from the 3.3 % that was simulated" in words(figure)
    lines = [line for gid in ("p50", "offered", "success_ratio", "node") for line in named(figure, gid)]
    assert lines
    for line in lines:
        assert line.get_linestyle() != "None"
        x, y = line.get_data()
        before = np.nanargmax(np.where(x < 900, x, 0)) + 1
        assert before == 180
        assert np.isfinite(y[:before]).all()
    for line in named(figure, "offered"):
        assert line.get_ydata() == pytest.approx(10)


def test_summary_and_page_give_the_uncertainty_of_the_read_p99(tmp_path: Path) -> None:
    errors, intervals = {"read_p99_ms": 18.7}, {"read_p99_ms": {"low": 2.5, "high": 90.9}}
    run = Run(weighted(tmp_path / "run", simulated_s=33, standard_errors=errors, intervals=intervals))
    assert "std. error read p99 18.7 ms\n" in summarise(run)
    notes = {figure.label: figure.note for figure in RunSection(run, 1).figures}
    assert notes["Median read"].endswith("95 % interval of the read p99: 2.5 ms to 90.9 ms")


def test_summary_and_page_say_that_they_estimate(tmp_path: Path) -> None:
    errors = {"goodput_per_s": 0.25, "within_slo_ratio": 0.004, "p99_ms": None}
    run = Run(weighted(tmp_path / "run", simulated_s=33, standard_errors=errors))
    text = summarise(run)
    assert "sampled    33.000 s were simulated; results are weighted estimates for the whole run" in text
    assert "std. error goodput 0.25/s, within the SLO 0.400 points\n" in text
    assert "SLO        88.000 % of operations within it (read 100 ms)" in text
    section = RunSection(run, 1)
    assert {figure.label: figure.value for figure in section.figures}["Within the SLO"] == "88.00 %"
    offered = section.data["panels"][0]["choices"][ALL]["series"][0]
    assert offered["y"] == [10] * 1000


def test_intervals_and_the_resolution_are_read(tmp_path: Path) -> None:
    run = Run(weighted(tmp_path / "run", intervals={"unavailable_ms": {"low": 0, "high": 90.5}}, resolution_ms=4))
    assert Totals(run).interval("unavailable_ms") == (0, 90.5)
    assert Totals(run).interval("cost_usd") is None
    assert "latency resolution 4.0 ms" in summarise(run)


def test_a_window_whose_segment_is_not_written_yet_is_left_out(run: Run) -> None:
    write_csv(run.path / "segments.csv", HEADERS["segments"].split(","), [(10, 11, 890, 880)])
    assert bins.availability(run, ALL, ALL)["offered"].max() == pytest.approx(10)


@pytest.mark.parametrize(
    ("segments", "message"),
    [
        ([(10, 11, 890, 88)], "line 2: expected resume_s - start_s = weight"),
        ([(10, 11, 890, 880), (800, 802, 890, 45)], "line 3: expected start_s at or after the previous resume_s"),
        (None, "is missing"),
    ],
)
def test_bad_segments_are_rejected(tmp_path: Path, segments: list[tuple[int, ...]] | None, message: str) -> None:
    file = weighted(tmp_path / "run", simulated_s=33) / "segments.csv"
    file.unlink()
    if segments is not None:
        write_csv(file, HEADERS["segments"].split(","), segments)
    with pytest.raises(TraceError, match=message):
        summarise(Run(file.parent))


def test_a_missing_weight_is_rejected(run: Run) -> None:
    file = run.path / "elections.csv"
    file.write_text(file.read_text().replace(",9000,45", ",9000,"))
    with pytest.raises(TraceError, match="line 3, column weight: expected a whole number of at least 1"):
        run.trace("elections")


def test_the_results_that_a_sweep_adds_are_no_axes(tmp_path: Path, warnings: list[str]) -> None:
    made = Sweep(tmp_path / "sweep")
    for seed in ("1", "2"):
        made.add({"policy": "static", "seed": seed}, {}, goodput_per_s=100, cost_usd=1)
    made.write()
    file = made.directory / "sweep.csv"
    added = (",remarks,within_slo_ratio,simulated_s,goodput_per_s_se", ",,0.5,33,1.5", ",,0.6,34,2.5")
    file.write_text("".join(f"{line}{more}\n" for line, more in zip(file.read_text().split(), added, strict=True)))
    results = load_table(made.directory, warnings.append)
    assert results is not None
    assert all(row.labels == {"policy": "static"} for row in results)
    section = SweepSection(made.directory, 1, warnings.append)
    assert section.columns[:5] == ["policy", "seed", "verdict", "goodput/s ± standard error", "within SLO %"]
    assert section.rows[0][3:5] == ["100 ± 1.5", "50.00"]
    assert len(section.scores) == 1
