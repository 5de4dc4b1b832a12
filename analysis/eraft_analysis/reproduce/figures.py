"""Builds the charts of the experiments from their runs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import chain, count

from matplotlib.figure import Figure

from eraft_analysis.design.design import FAMILIES
from eraft_analysis.plots import palette, theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.results.statistics import NON_NEGATIVE, Bounds, Interval, interval
from eraft_analysis.results.study import Member, Study

#: The series number of each system, which looks the same in every experiment and in the figures of other commands.
SYSTEMS = theme.numbers(FAMILIES) | {"raft-paper": 5, "geo-raft-paper": 7, "multi-raft-paper": 6}
#: Those that no system has, for other series in the same figure.
OTHERS = (9, 8)
#: A result of one run.
Value = Callable[[Member], float]


def column(name: str, factor: float = 1) -> Value:
    """A column of the sweep's table, in another unit if there is a factor."""
    return lambda row: factor * row.number(name)


def figure(title: str, results: Study, panels: Sequence[Panel], legend: str = "", columns: int = 0) -> Figure:
    """Draw panels side by side in the current style."""
    seeds = len(results.values("seed"))
    context = f"{len(results)} runs, {seeds} seed{'s' * (seeds > 1)}"
    if seeds > 1 and any(one.low is not None for panel in panels for one in panel.series):
        context += ", 95% confidence intervals"
    chart = Chart(title, "", panels, context=context, legend_title=legend, columns=columns, panel_height=1.8)
    return render.figure(chart, *theme.current())


def curve(name: str, number: int, results: Study, x: str, value: Value, bounds: Bounds = NON_NEGATIVE) -> Series:
    """The means over seeds along a numeric axis."""
    parts = results.split([x]).values()
    means = [_mean(part, value, bounds) for part in parts]
    return Series.of(name, "points", [part.members[0].number(x) for part in parts], means, number)


def curves(results: Study, by: str, x: str, value: Value, bounds: Bounds = NON_NEGATIVE) -> list[Series]:
    """A curve for each system on the axis `by`."""
    known = numbers(results, by)
    return [curve(name, known[name], part, x, value, bounds) for (name,), part in results.split([by]).items()]


def numbers(results: Study, by: str) -> dict[str, int]:
    """The series number of each system on an axis."""
    return numbered(results.whole.values(by))


def numbered(systems: Iterable[str]) -> dict[str, int]:
    """The series number of each system. Those of a user's spec take the free ones."""
    free = chain(OTHERS, count(len(theme.PALETTE)))
    return {name: SYSTEMS[name] if name in SYSTEMS else next(free) for name in dict.fromkeys(systems)}


def bars(
    results: Study, x: str, value: Value, name: str = "", number: int = 0, bounds: Bounds = NON_NEGATIVE
) -> Series:
    """The mean over seeds for each value of an axis, at the position that the value has in the whole sweep."""
    parts, categories = results.split([x]), results.whole.values(x)
    means = [_mean(part, value, bounds) for part in parts.values()]
    series = Series.of(name, "columns", [categories.index(category) for (category,) in parts], means, number)
    # The second and third colours are the same grey in print.
    return replace(series, is_hatched=number == 1, colour=None if name else palette.NEUTRAL)


def bar_panel(results: Study, x: str, x_label: str, y_label: str, *series: Series) -> Panel:
    """A panel of `bars` on the same axis."""
    return Panel("", x_label, y_label, series, categories=results.whole.values(x))


def _mean(results: Study, value: Value, bounds: Bounds) -> Interval:
    return interval([value(row) for row in results], bounds)
