"""What releases 0.1.0 to 0.6.0 recorded is read whole, by the command lines that they had."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import polars as pl
import pytest
from test_migration import sampled

from eraft_analysis.cli import main
from eraft_analysis.results.study import load
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import ALL, Run
from eraft_analysis.traces.schema import SCHEMAS
from eraft_analysis.traces.totals import Totals

RECORDED = Path(__file__).parents[2] / "Tests/Testbed/Traces/TracesTests"
WITH_SUMMARY = [f"Format{number}/{kind}" for number in (2, 3, 4, 5, 6) for kind in ("full", "sampled")]

#: What these runs have always given. Only a new definition of a metric may change a value.
EXPECTED = json.loads(Path(__file__).with_name("released_runs.json").read_text())


@pytest.fixture(params=["Format1", *WITH_SUMMARY])
def run(tmp_path: Path, request: pytest.FixtureRequest) -> Path:
    return Path(shutil.copytree(RECORDED / request.param, tmp_path / "run"))


@pytest.mark.parametrize("name", WITH_SUMMARY)
def test_totals_are_those_that_the_release_recorded(name: str) -> None:
    run = Run(RECORDED / name)
    totals, recorded = Totals(run), run.manifest.summary
    assert recorded is not None
    assert totals.whole is not None
    assert (run.is_sampled, run.is_weighted) == (
        name.endswith("sampled"),
        name in ("Format3/sampled", "Format4/sampled", "Format5/sampled", "Format6/sampled"),
    )
    assert totals.source == "latency.csv"
    (every,) = [row for row in recorded["operations"] if row["site"] == row["operation"] == "all"]
    assert (totals.whole.offered, totals.whole.good) == (every["offered"], every["good"])
    assert totals.goodput(totals.whole) == pytest.approx(every["goodput_per_s"], abs=0.001)
    assert 1000 * totals.unavailable("read", "write") == pytest.approx(recorded["unavailable_ms"], abs=0.01)


def values_of(path: Path) -> dict[str, object]:
    """A run's results, its events and its time series, and for each trace its rows and the sum of its times."""
    (member,) = load(path)
    run, totals = member.run, Totals(member.run)
    rates = bins.rates(run, ALL).select("start_s", "end_s", "offered_per_s", "goodput_per_s")
    return {
        "times": [run.duration, run.load_end, run.measured, totals.leaderless],
        "metrics": member.metrics,
        "lines": [[*line.counts, *line.latencies.values()] for line in totals.lines],
        "elections": [[each.lost, each.won, each.leaderless_ms] for each in run.elections],
        "rates": [len(rates), *rates.sum().row(0)],
        "traces": {
            name: [len(rows), sum(rows.select(pl.col("^.*_s$").sum()).row(0))]
            for name in SCHEMAS
            if len(rows := run.trace(name))
        },
    }


def rounded(values: object) -> object:
    return json.loads(json.dumps(values), parse_float=lambda text: float(f"{float(text):.10g}"))


@pytest.mark.parametrize("name", ["Format1", *WITH_SUMMARY])
def test_a_recorded_run_keeps_its_values(name: str) -> None:
    assert rounded(values_of(RECORDED / name)) == EXPECTED[name]


@pytest.mark.parametrize("number", [1, 2])
def test_a_long_run_of_fixed_windows_keeps_its_values(tmp_path: Path, number: int) -> None:
    assert rounded(values_of(sampled(tmp_path / "run", number).path)) == EXPECTED[f"two days in format {number}"]


def test_report(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["report", str(run)]) == 0
    assert capsys.readouterr().err == ""


def test_summary(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["summary", str(run)]) == 0
    captured = capsys.readouterr()
    assert captured.err == ""
    assert "verdict    pass" in captured.out


@pytest.mark.parametrize("formats", ["svg", pytest.param("png,svg", marks=pytest.mark.full)])
def test_every_figure(run: Path, formats: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["plot", str(run), "--out", str(run / "out"), "--formats", formats]) == 0
    assert capsys.readouterr().err == ""
    figures = ["latency", "latency-by-site", "latency-cdf", "throughput", "elections", "availability", "traffic"]
    for name in ["overview", *figures]:
        assert all((run / "out" / f"{name}.{suffix}").exists() for suffix in formats.split(",")), name


def test_two_runs(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    table = run / "compared.csv"
    assert main(["compare", str(run), str(run), "--csv", str(table), "--out", str(run), "--formats", "svg"]) == 0
    assert capsys.readouterr().err == ""
    assert len(table.read_text().splitlines()) > 2
