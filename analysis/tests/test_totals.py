"""The table that ends a run, counted from its raw files, and held against what the run itself recorded."""

from __future__ import annotations

from pathlib import Path

import pytest
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis.traces.run import Run
from eraft_analysis.traces.totals import SHARES, Totals, percentile


@pytest.mark.parametrize(
    ("count", "share", "place"),
    [(1, 0.5, 1), (2, 0.5, 1), (3, 0.5, 2), (20, 0.95, 19), (100, 0.99, 99), (101, 0.99, 100)],
)
def test_percentiles_are_by_nearest_rank(count: int, share: float, place: int) -> None:
    assert percentile(list(range(1, count + 1)), share) == place


def test_raw_figures_are_those_that_the_run_recorded(ordinary: Path) -> None:
    run = Run(ordinary)
    totals = Totals(run)
    assert totals.source == "latency.csv"
    assert run.manifest.summary is not None
    recorded = {(row["site"], row["operation"]): row for row in run.manifest.summary["operations"]}
    assert len(totals.lines) == len(recorded) == 12
    for line in totals.lines:
        row = recorded[line.site, line.operation]
        for name in ("offered", "ok", "failed", "unknown", "good"):
            assert getattr(line, name) == row[name]
        assert totals.goodput(line) == pytest.approx(row["goodput_per_s"])
        assert line.latencies == {name: pytest.approx(row[name], abs=0.001) for name in SHARES}
    assert totals.leaderless == pytest.approx(run.manifest.summary["leaderless_ms"] / 1000)


def small(directory: Path, latencies: list[tuple[float, str, float, str]], spec: str, **manifest: object) -> Run:
    """A run of the given operations: intended start, kind, latency and outcome."""
    import json

    directory.mkdir()
    rows = [(start, start, "s", 1, kind, "", "g0", "", "", ms, 1, outcome) for start, kind, ms, outcome in latencies]
    write_csv(directory / "latency.csv", HEADERS["latency"].split(","), rows)
    windows = [
        (0, 60, "s", "read", len(rows), len(rows), 0, 0, 1, 1),
        (0, 60, "all", "all", len(rows), len(rows), 0, 0, 1, 1),
    ]
    write_csv(directory / "availability.csv", HEADERS["availability"].split(","), windows)
    (directory / "manifest.json").write_text(json.dumps({"name": "small", "spec": spec, **manifest}))
    return Run(directory)


def test_goodput_is_over_the_load_without_what_ends_later(tmp_path: Path) -> None:
    operations = [
        (1.0, "read", 10.0, "ok"),
        (11.0, "read", 10.0, "ok"),
        (12.0, "read", 500.0, "ok"),
        (13.0, "read", 1.0, "failed"),
    ]
    run = small(tmp_path / "run", operations, "{duration: 20s, warmup: 10s, slo: {read: 100ms}}", duration_s=32.5)
    (*_, total) = Totals(run).lines
    assert (total.offered, total.ok, total.failed, total.good) == (3, 2, 1, 1)
    assert Totals(run).goodput(total) == pytest.approx(0.1)


def test_outages_cover_a_moment_once_and_only_after_the_warm_up(tmp_path: Path) -> None:
    run = small(tmp_path / "run", [(1.0, "read", 10.0, "ok")], "{duration: 60s, warmup: 10s}", duration_s=60)
    outages = [("g0", "read", 5, 12, 7, ""), ("g0", "write", 11, 14, 3, ""), ("g1", "read", 13, 13.5, 0.5, "")]
    write_csv(run.path / "outages.csv", HEADERS["outages"].split(","), outages)
    totals = Totals(run)
    assert totals.unavailable("read", "write") == pytest.approx(4)
    assert totals.unavailable("read") == pytest.approx(2.5)
    assert totals.unavailable("write") == pytest.approx(3)


def test_a_share_of_the_latencies_is_not_taken_for_all(tmp_path: Path) -> None:
    path = Synthetic(duration=8.0, rate=20.0, faults=[]).write(tmp_path / "run")
    whole = Totals(Run(path))
    latency = path / "latency.csv"
    lines = latency.read_text().splitlines(keepends=True)
    latency.write_text("".join(lines[:1] + lines[1::2]))
    part = Totals(Run(path))
    assert part.source == "manifest.json"
    assert [(line.site, line.operation, line.offered, line.good) for line in part.lines] == [
        (line.site, line.operation, line.offered, line.good) for line in whole.lines
    ]
