"""Sampled runs of formats 1 and 2: where their parts stand on the run's clock, and what figures make of them."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import numpy as np
import pytest
from matplotlib.figure import Figure
from pictures import cut_off, named, overlaps, words
from synthetic import HEADERS, write_csv

from eraft_analysis.cli import main
from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces import bins
from eraft_analysis.traces.migration import FixedWindows
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.scope import Scope
from eraft_analysis.traces.totals import Totals

HOUR = 3600
#: Five seconds of every hour, for ten hours and two seconds.
CLOCK = FixedWindows(HOUR, 5, 10 * HOUR + 2)


@pytest.mark.parametrize(
    ("simulated", "run", "end"),
    [
        (0, 0, 0),
        (4.9, 4.9, 4.9),
        (5, HOUR, 5),
        (5.1, HOUR + 0.1, HOUR + 0.1),
        (50, 10 * HOUR, 9 * HOUR + 5),
        (51, 10 * HOUR + 1, 10 * HOUR + 1),
        (52, 10 * HOUR + 2, 10 * HOUR + 2),
        (53.5, 10 * HOUR + 3.5, 10 * HOUR + 3.5),
    ],
)
def test_parts_stand_at_the_start_of_their_epochs(simulated: float, run: float, end: float) -> None:
    assert CLOCK.on_the_clock(simulated) == pytest.approx(run)
    assert CLOCK.on_the_clock(simulated, is_end=True) == pytest.approx(end)
    assert CLOCK.integral(run) == pytest.approx(simulated)
    assert CLOCK.integral(end) == pytest.approx(simulated)


def test_what_is_between_two_parts_is_their_border() -> None:
    assert CLOCK.integral(HOUR / 2) == 5
    assert CLOCK.covered(HOUR / 2, 2.5 * HOUR) == 10


def sampled(directory: Path, number: int) -> Run:
    """Two days of which two seconds of every hour are simulated, with a read of 100 ms + the hour in each second."""

    def place(second: float, is_end: bool = False) -> float:
        """Where a simulated second stands in a file of the format."""
        if number == 1:
            return second
        hour = min(-(-second // 2) - 1 if is_end and second else second // 2, 47)
        return hour * HOUR + second - 2 * hour if second <= 96 or is_end else 48 * HOUR + second - 96

    directory.mkdir()
    spec = "{duration: 48h, warmup: 2h, sampling: {epoch: 1h, window: 2s}, slo: {read: 120ms}}"
    length = 96.0 if number == 1 else 48.0 * HOUR
    manifest = {"format": number, "name": "days", "world": "simulated", "seed": 1, "duration_s": length, "spec": spec}
    (directory / "manifest.json").write_text(json.dumps(manifest))
    latency, windows, counts, epochs, traffic = [], [], [], [], []
    for second in range(96):
        ms = 100 + second // 2
        start, end = place(second), place(second + 1, is_end=True)
        latency.append((start + 0.5, start + 0.5, "s", 1, "read", "local", "g0", "s.0", "leader", ms, 1, "ok"))
        for site in ("s", "all"):
            for kind in ("read", "all"):
                good = int(ms <= 120)
                windows.append((start, end, site, kind, 1, ms, ms, ms, ms, ms, ms, good))
                counts.append((start, end, site, kind, 1, 1, 0, 0, 1, good))
        traffic.append((start, end, "s.0", "s", "leader", 1, 1000, 1, 1, 0, 0, 0.5, 0.1, 0.1, second, second, second))
        # One that never leads, of which nothing is drawn as a leader's.
        traffic.append((start, end, "s.1", "s", "follower", 1, 500, 1, 1, 0, 0, 0.2, 0.1, 0.1, second, second, second))
    for hour in range(48):
        part = [place(2 * hour), place(2 * hour + 2, is_end=True)]
        gauges = [100 + hour, 100 + hour, "", "", 1, 0, 0, 0, 0, 0.1, 0, 0, ""]
        epochs.append((hour, hour * HOUR, (hour + 1) * HOUR, *part, 2, 2, 2, *gauges))
    # The leader is lost a second before the end of a part, and the next one is elected in the part of the next hour.
    elections = [
        ("g0", 1, "initial", "", "", "s.0", "s", 0, 0.5, 0.6, 1, "600.000"),
        ("g0", 2, "crash", "s.0", "s", "s.1", "s", place(19), place(20), place(20) + 0.5, 1, "1500.000"),
    ]
    outages = [("g0", "read", place(19), place(20) + 0.7, 1.7, "crash s.0")]
    rows = {"latency": latency, "latency_windows": windows, "availability": counts, "epochs": epochs}
    for name, content in {**rows, "traffic": traffic, "elections": elections, "outages": outages}.items():
        write_csv(directory / f"{name}.csv", HEADERS[name].split(","), content)
    return Run(directory)


@pytest.mark.parametrize("number", [1, 2])
def test_both_formats_tell_the_same(tmp_path: Path, number: int) -> None:
    run = sampled(tmp_path / "run", number)
    assert run.duration == 48 * HOUR
    assert run.measured == pytest.approx(92)
    starts = run.trace("latency_windows")["start_s"].unique().sort().to_list()
    assert starts[:5] == [0, 1, HOUR, HOUR + 1, 2 * HOUR]
    assert run.trace("latency_windows")["end_s"].to_list()[4 * 1] == 2
    (*_, total) = Totals(run).lines
    # From the second hour on: 92 reads of 102 to 147 ms, of which those up to 120 ms are good.
    assert (total.offered, total.good) == (92, 38)
    assert total.latencies == {"p50_ms": 124, "p95_ms": 145, "p99_ms": 147}
    assert Totals(run).goodput(total) == pytest.approx(38 / 92)
    assert Totals(run).leaderless == pytest.approx(1.5)
    assert Totals(run).unavailable("read") == pytest.approx(1.7)


def test_without_a_spec_the_epochs_show_the_parts(tmp_path: Path) -> None:
    path = sampled(tmp_path / "run", 1).path
    (path / "manifest.json").write_text('{"format": 1, "name": "days", "spec": "{day: 2020-01-99}"}')
    run = Run(path)
    assert (run.segments.epoch, run.segments.window, run.segments.end) == (HOUR, 2, 48 * HOUR)
    assert run.trace("latency")["intended_s"].to_list()[2] == HOUR + 0.5


@pytest.mark.parametrize("number", [1, 2])
@pytest.mark.parametrize(
    "name", ["overview", "latency", "latency-by-site", "throughput", "elections", "availability", "traffic"]
)
def test_figures_show_parts_as_dots_on_the_clock_of_the_run(
    tmp_path: Path, drawn: Callable[[str, Run], Figure], name: str, number: int
) -> None:
    figure = drawn(name, sampled(tmp_path / "run", number))
    assert "(hours)" in words(figure)
    assert figure.axes[0].get_xlim() == (0, 48)
    assert overlaps(figure) == cut_off(figure) == []
    for gid in ("p50", "throughput", "success_ratio", "node"):
        for line in named(figure, gid):
            is_drawn = np.isfinite(line.get_ydata())
            assert not (is_drawn[1:] & is_drawn[:-1]).any(), "a line would join two parts"
            assert line.get_xdata()[-1] == pytest.approx(47, abs=0.1)


@pytest.mark.parametrize("number", [1, 2])
def test_bins_have_the_rates_of_the_simulated_time(tmp_path: Path, number: int) -> None:
    run = sampled(tmp_path / "run", number)
    for width, count in ((600, 48), (6 * HOUR, 8)):
        assert bins.rates(run, "all", width)["offered_per_s"].to_list() == pytest.approx([1] * count)
        assert bins.throughput(run, "all", width)["throughput_per_s"].to_list() == pytest.approx([1] * count)


def test_a_window_over_several_parts_is_shared_among_them(tmp_path: Path) -> None:
    path = sampled(tmp_path / "run", 1).path
    write_csv(path / "availability.csv", HEADERS["availability"].split(","), [(1, 6, "all", "all", 15, 15, 0, 0, 1, 1)])
    rates = bins.rates(Run(path), "all", 600)
    assert rates["start_s"].to_list() == [1, HOUR, 2 * HOUR]
    assert rates["offered_per_s"].to_list() == pytest.approx([3, 3, 3])


@pytest.mark.parametrize("number", [1, 2])
def test_results_say_what_was_simulated(tmp_path: Path, capsys: pytest.CaptureFixture[str], number: int) -> None:
    path = str(sampled(tmp_path / "run", number).path)
    for command in (["summary", path], ["compare", path, path, "--formats=svg"]):
        assert main(command) == 0
        printed = capsys.readouterr().out
        assert "only 2 s of every 3600 s were simulated" in printed
        assert ("recorded in format 1" in printed) == (number == 1)


@pytest.mark.parametrize("scope", [Scope(start=HOUR), Scope(end=5 * HOUR), Scope(warmup=0)])
def test_no_time_can_be_selected(tmp_path: Path, scope: Scope) -> None:
    with pytest.raises(AnalysisError, match="takes no --from, --to or --warmup"):
        Run(sampled(tmp_path / "run", 2).path, scope=scope)
