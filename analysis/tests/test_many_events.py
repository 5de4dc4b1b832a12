"""The work of drawing and comparing runs does not multiply with their faults, elections and outages."""

from __future__ import annotations

import cProfile
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.collections import Collection
from matplotlib.figure import Figure
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis.plots import boxes, compare, frame, theme
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.plots.sequence import moments
from eraft_analysis.results.alike import spans
from eraft_analysis.results.comparison import comparisons
from eraft_analysis.traces.run import Fault, Run
from eraft_analysis.traces.totals import Totals

FEW, MANY = 200, 600


def crashes(path: Path, count: int) -> Path:
    """A run whose leader crashes this often, each time with an outage, an election and a transfer."""
    step = 60 / count
    times = [(number * step, (number + 0.3) * step) for number in range(count)]
    faults = [(start, end, "crash", "leader", "us-east-1.0", "injected", "") for start, end in times]
    faults += [(end, None, "transfer", "us-east-1.0", "", "injected", "") for _, end in times]
    Synthetic(rate=20.0, faults=faults).write(path, without=["wire"])
    outages = [("g0", "write", start, end, end - start, f"crash at {start}") for start, end in times]
    leader = ("us-east-1.0", "us-east-1")
    elections = [
        ("g0", term, "crash", *leader, *leader, start, start, end, 1, 1000 * (end - start))
        for term, (start, end) in enumerate(times, start=1)
    ]
    traces = {"elections": elections, "outages": outages, "site_outages": [("us-east-1", *row) for row in outages]}
    for name, rows in traces.items():
        write_csv(path / f"{name}.csv", HEADERS[name].split(","), rows)
    return path


@pytest.fixture(scope="module")
def paths(tmp_path_factory: pytest.TempPathFactory) -> list[Path]:
    return [crashes(tmp_path_factory.mktemp("run"), count) for count in (FEW, MANY)]


def calls(work: Callable[[], object]) -> int:
    """The function calls of some work, once the traces are read."""
    work()
    with cProfile.Profile() as profile:
        work()
    return sum(entry.callcount for entry in profile.getstats())


@pytest.mark.parametrize("name", ["overview", "latency-by-site", "elections", "availability", "comparison"])
def test_a_figure_has_no_artist_or_hatched_path_per_event(paths: list[Path], name: str) -> None:
    def counts(run: Run) -> tuple[int, int]:
        figure = compare.figure(comparisons([run, run])[0]) if name == "comparison" else FIGURES[name](run)
        hatched = [artist for artist in figure.findobj(Collection) if artist.get_hatch()]
        return len(figure.findobj()), sum(len(artist.get_paths()) for artist in hatched)

    with theme.applied():
        (few_artists, few_paths), (many_artists, many_paths) = (counts(Run(path)) for path in paths)
    assert many_artists < few_artists + 50
    assert many_paths == few_paths


@pytest.mark.parametrize("name", ["elections", "availability"])
def test_captions_without_room_are_not_measured(paths: list[Path], name: str) -> None:
    frame._line_width.cache_clear()
    with theme.applied():
        FIGURES[name](Run(paths[1]))
    assert frame._line_width.cache_info().misses < 100


def test_shaded_times_are_darker_where_they_overlap() -> None:
    figure = Figure(figsize=(1, 1), dpi=100)
    panel = figure.add_axes((0, 0, 1, 1), xlim=(0, 100))
    boxes.shade(panel, [(0, 20), (10, 30), *((at, at + 1) for at in range(50, 100))], facecolor=("black", 0.3))
    canvas = FigureCanvasAgg(figure)
    canvas.draw()
    alone, both, none = (canvas.buffer_rgba()[50, column, 0] for column in (5, 15, 40))
    assert both < alone < none


def test_spans_do_not_search_all_faults_at_every_change(paths: list[Path]) -> None:
    class Counted(list[Fault]):
        passes = 0

        def __iter__(self) -> Iterator[Fault]:
            self.passes += 1
            return super().__iter__()

    run = Run(paths[0])
    run.faults = Counted(run.faults)
    assert len(spans([[run]])) > FEW
    assert run.faults.passes <= 2


def test_operations_and_outages_are_not_counted_event_by_event(paths: list[Path]) -> None:
    def counts(run: Run) -> list[int]:
        (comparison,) = comparisons([run, run])
        return [
            calls(lambda: comparison.weighted_latencies(0, "read", None)),
            calls(lambda: Totals(run).unavailable("write")),
            calls(lambda: moments.election(run)),
        ]

    few, many = (counts(Run(path)) for path in paths)
    assert many == pytest.approx(few, abs=50)
