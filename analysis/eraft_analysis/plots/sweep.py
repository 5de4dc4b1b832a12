"""One figure of a sweep: a column of its table against another, one mark for each run.

Runs that differ in their seed alone have a cross over their mean, as long as its 95 % confidence intervals, when there
are three or more of them: the interval of two says nothing.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import frame, theme
from eraft_analysis.reproduce import canvas
from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.results.statistics import interval
from eraft_analysis.results.sweep_table import column_scale, remarks_of
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.quantity import Scale

#: The minimum number of seeds for an interval.
_SEEDS = 3
#: How much room a frame leaves beyond its outermost mark or interval, as a share of the axis.
_ROOM = 0.06
#: How columns end, and the unit that this stands for; the first that fits counts.
_UNITS = (
    ("_bytes_per_s", "B/s"),
    ("goodput_per_s", "operations/s"),
    ("_per_s", "1/s"),
    ("_ms", "ms"),
    ("_usd", "USD"),
    ("_s", "s"),
)


def draw_sweep(
    directory: Path, x: str, y: str, by: str, panels: str | None, formats: Sequence[str], warn: Warn
) -> list[Path]:
    """Draw column `y` of a sweep's table against column `x`, the runs told apart by column `by`; returns the files.

    A panel shows the runs of one value of the column `panels`, or all when there is none.

    Runs that failed, or lack one of the numbers, are left out with a warning.
    """
    results = Results.read(directory, warn)
    if results is None:
        raise AnalysisError(f"{directory / 'sweep.csv'}: there is no complete run")
    for remark in remarks_of(results):
        warn(f"remark: {remark}")
    try:
        with theme.applied():
            return theme.save(figure(results, x, y, by, warn, panels), directory / f"{y}-against-{x}", formats)
    except OSError as error:
        raise AnalysisError(f"{error.filename or directory}: cannot be written: {error.strerror}") from error


def figure(results: Results, x: str, y: str, by: str, warn: Warn, panels: str | None = None) -> Figure:
    """Make the figure; raises AnalysisError when the table lacks a column, or no run has both numbers."""
    for name in (x, y, by, *([panels] if panels else [])):
        if name not in results.rows[0].cells:
            names = dict.fromkeys([*results.rows[0].axes, *results.rows[0].cells])
            raise AnalysisError(
                f"{results.directory / 'sweep.csv'}: found no column {name}, expected one of {', '.join(names)}"
            )
    made = Figure(figsize=(theme.WIDTH, 3.6), layout="constrained")
    made.get_layout_engine().set(w_pad=0.05, h_pad=0.05)
    title = f"{_label(y, unit=False)} against {_label(x, unit=False).lower()}"
    made.suptitle(title, x=0.012, ha="left", fontsize=10, fontweight="bold")
    shown = results.values(panels) if panels else [None]
    every = made.subplots(1, len(shown), sharex=True, sharey=True, squeeze=False)[0]
    looks = {value: _look(number) for value, number in theme.numbers(results.values(by)).items()}
    scales = {name: column_scale(results, name) for name in (x, y)}
    handles: dict[str, Line2D] = {}
    ends = [0.0, 0.0]
    has_intervals = False
    for axes, panel in zip(every, shown, strict=True):
        rows = [row for row in results if panels is None or row[panels] == panel]
        for value, look in looks.items():
            points = [
                (row, point)
                for row in rows
                if row[by] == value and (point := _point(row, x, y, scales, warn)) is not None
            ]
            if not points:
                continue
            axes.plot(*zip(*(point for _, point in points), strict=True), gid=f"runs-{value}", **look)
            handles[value] = Line2D([], [], label=value, **look)
            ends = [max(end, *(point[place] for _, point in points)) for place, end in enumerate(ends)]
            for alike in _alike(points):
                if len(alike) < _SEEDS:
                    continue
                across, up = (interval(values) for values in zip(*alike, strict=True))
                axes.errorbar(
                    across.mean,
                    up.mean,
                    xerr=across.half,
                    yerr=up.half,
                    fmt="none",
                    ecolor=look["color"],
                    elinewidth=0.9,
                )
                ends = [max(ends[0], across.mean + across.half), max(ends[1], up.mean + up.half)]
                has_intervals = True
        axes.set_xlabel(_axis_label(x, scales[x]))
        all_runs = f"{_marks(results, has_intervals)}, by {by}"
        frame.panel_title(axes, f"{panels}: {panel}" if panels else all_runs)
    if not handles:
        raise AnalysisError(f"{results.directory / 'sweep.csv'}: no sound run has both {x} and {y}")
    every[0].set_ylabel(_axis_label(y, scales[y]))
    every[0].set_ylim(0, ends[1] * (1 + _ROOM) or 1)
    every[0].set_xlim(right=ends[0] + _ROOM * (ends[0] - min(every[0].get_xlim()[0], ends[0])) or 1)
    if panels:
        label = _marks(results, has_intervals)
        made.text(0.988, 1 - 0.07 / 3.6, label, ha="right", va="top", fontsize=8, color=theme.GREY, gid="run-label")
    frame.legend(made, [handles[value] for value in looks if value in handles])
    return made


def _marks(results: Results, has_intervals: bool) -> str:
    """What the marks stand for."""
    crosses = "; crosses: mean over seeds, 95 %" if has_intervals else ""
    return f"one mark for each run of {results.directory.name}{crosses}"


def _alike(points: Sequence[tuple[RunRow, tuple[float, float]]]) -> list[list[tuple[float, float]]]:
    """The points of runs that differ in their seed alone."""
    groups: dict[frozenset[tuple[str, str]], list[tuple[float, float]]] = {}
    for row, point in points:
        groups.setdefault(row.settings, []).append(point)
    return list(groups.values())


def _look(number: int) -> dict[str, object]:
    return {
        "color": theme.colour(number),
        "marker": canvas.MARKERS[number % len(canvas.MARKERS)],
        "linestyle": "none",
        "markersize": 5.5,
        "markerfacecolor": theme.colour(number) if number < len(theme.PALETTE) else "none",
    }


def _point(row: RunRow, x: str, y: str, scales: Mapping[str, Scale], warn: Warn) -> tuple[float, float] | None:
    if row["verdict"] not in ("pass", "unknown"):
        warn(f"{row['run']} is left out: its verdict is {row['verdict']}")
        return None
    for name in (x, y):
        if row[name] not in scales[name].values:
            warn(f"{row['run']} is left out: {row['run']} has no {name}")
            return None
    return scales[x].values[row[x]], scales[y].values[row[y]]


def _axis_label(column: str, numbers: Scale) -> str:
    return numbers.label(column) if numbers.unit else _label(column)


def _label(column: str, unit: bool = True) -> str:
    """The name of a column in words, with its unit in parentheses when wanted."""
    for ending, text in _UNITS:
        if column.endswith(ending):
            stem = column.removesuffix("_per_s").removesuffix("_bytes").removesuffix(ending)
            words = stem.replace("_", " ").strip()
            words = words[:1].upper() + words[1:]
            return f"{words} ({text})" if unit else words
    words = column.replace("_", " ")
    return words[:1].upper() + words[1:]
