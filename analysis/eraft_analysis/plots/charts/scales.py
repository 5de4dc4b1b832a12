"""The ranges, ticks and labels of a panel's axes."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence

import numpy as np
from matplotlib.axes import Axes
from matplotlib.axis import XAxis, YAxis
from matplotlib.ticker import FuncFormatter, MaxNLocator

from eraft_analysis.plots.charts.model import SPANS, Chart, Panel, extent
from eraft_analysis.plots.charts.text import row_name, text_width, wrapped, zoom
from eraft_analysis.plots.figures.windows import log_numbers

#: Of the names of categories that would touch, in degrees.
_ROTATION = 40


def x_key(panel: Panel) -> tuple[object, ...]:
    """Equal for panels that share their x axis."""
    return panel.x_label, panel.x_log, panel.x_limits, tuple(panel.categories), panel.is_horizontal


def y_key(panel: Panel) -> tuple[object, ...]:
    """Equal for panels that share their y axis."""
    return (
        (panel.rows_label,) if panel.rows_label else (panel.y_label, panel.y_log, panel.y_limits, panel.is_horizontal)
    )


def rows(panel: Panel) -> Sequence[str]:
    """The names down the left side, if it has no numbers."""
    return [one.name for one in panel.series] if panel.rows_label else panel.categories if panel.is_horizontal else ()


def apply(axes: Axes, panel: Panel, chart: Chart, width: float) -> None:
    """Set up the axes of a panel that is this many inches wide."""
    if names := rows(panel):
        axes.set_yticks(range(len(names)), [row_name(name, width) for name in names], parse_math=False)
        axes.set_ylim(len(names) - 0.5, -0.5)
    if names or panel.is_ticks:
        axes.tick_params(axis="y", length=0)
        axes.grid(axis="y", visible=False)
    if panel.is_horizontal:
        axes.set_ylabel(panel.x_label if panel.labels_rows else "")
        axes.set(xlabel=panel.y_label, xscale="log" if panel.y_log else "linear", xlim=_y_range(panel, chart))
        axes.set_xlim(*panel.y_limits)
        _numbers(axes.xaxis, panel.y_log, _x_tick_count(width, 1.1))
        return
    axes.set_xlabel(panel.x_label)
    if panel.categories:
        _categories(axes, panel.categories, width)
    else:
        _x_axis(axes, panel, chart, width)
    if panel.rows_label:
        axes.set_ylabel(panel.rows_label)
        axes.spines[:].set_visible(False)
    elif panel.is_ticks:
        axes.set_yticks([1], [panel.y_label])
    else:
        label = wrapped(panel.y_label, 12) if chart.is_stacked and len(chart.panels) > 2 else panel.y_label
        axes.set(ylabel=label, yscale="log" if panel.y_log else "linear", ylim=_y_range(panel, chart))
        axes.set_ylim(*panel.y_limits)
        is_count = any(one.mark == "area" for one in panel.series)
        _numbers(axes.yaxis, panel.y_log, 4 if chart.is_stacked else 6, is_count)


def _x_axis(axes: Axes, panel: Panel, chart: Chart, width: float) -> None:
    series = [one for other in chart.panels if x_key(other) == x_key(panel) for one in other.series]
    start, end = extent([one.x for one in series if one.mark not in SPANS])
    axes.set_xscale("log" if panel.x_log else "linear")
    if any(one.mark == "scatter" for one in series):
        axes.set_xmargin(0.1)
    axes.autoscale_view()
    if chart.is_stacked and start < end:
        axes.set_xlim(start, end)
    elif (panel.x_label.endswith("(ops/s)") or panel.y_label.startswith("Share")) and not panel.x_log:
        axes.set_xlim(0, 1.08 * end or 1)
    if panel.x_limits != (None, None):
        axes.set_xlim(*panel.x_limits)
    is_count = start < end and all((np.nan_to_num(one.x) % 1 == 0).all() for one in series)
    # Long numbers, such as key counts, need more than the usual room.
    fitting = width / (1.5 * text_width(f"{axes.get_xlim()[1]:,.0f}"))
    usual = _x_tick_count(width, 0.4 if panel.x_log else 0.55)
    _numbers(axes.xaxis, panel.x_log, min(usual, max(fitting, 3 if panel.x_log else 2)), is_count)
    if panel.x_ticks:
        axes.set_xticks(panel.x_ticks)
        axes.set_xticks([], minor=True)


def _x_tick_count(width: float, spacing: float) -> float:
    """For ticks that are `spacing` inches apart at the size of a paper."""
    return max(width / spacing / zoom(), 3)


def _y_range(panel: Panel, chart: Chart) -> tuple[float, float]:
    """The range of the values of all panels that share the axis."""
    alike = [other for other in chart.panels if y_key(other) == y_key(panel)]
    series = [one for other in alike for one in other.series]
    values = [one.y for one in series]
    for other in alike:
        if stacked := [one.y for one in other.series if one.mark in ("area", "stack")]:
            values.append(np.nansum(stacked, axis=0))
    if chart.spread != "intervals":
        values += [np.concatenate(one.samples) for one in series if one.samples]
    ends = [end for one in series for end in (one.low, one.high) if end is not None and chart.spread != "seeds"]
    if panel.y_log:
        values, ends = ([part[part > 0] for part in parts] for parts in (values, ends))
    (least, most), (low, high) = extent(values), extent(values + ends)
    has_notes = panel.is_horizontal and any(any(one.notes) for one in series)
    if not has_notes:
        # An interval of few seeds can be many times its mean, and would flatten everything else.
        reach = max(abs(least), abs(most))
        low, high = max(low, least / 2 if panel.y_log else least - reach), min(high, most + reach)
    if panel.y_label.startswith("Share") and most <= 1 + 1e-9:
        return (min(low / 1.4, 0.08), 1.2) if panel.y_log else (0, 1.02)
    if panel.y_log:
        return low / 1.4, high * 1.4 * (high / low) ** (0.2 * has_notes)
    if not panel.has_zero:
        margin = 0.1 * (high - low) or 0.01 * abs(high) or 1
        if panel.y_label.endswith("(%)") and 0 <= low <= high <= 100:
            # Room for a marker at a bound, but not for a tick beyond it.
            return max(low - margin, -margin / 2), min(high + margin, 100 + margin / 2)
        return low - margin, high + margin * (1 + 2 * has_notes)
    is_signed = least < 0 or any(one.mark == "y-rule" and one.y[0] == 0 for one in series)
    low, high = min(low, 0) if is_signed else 0, max(high, 0)
    margin = 0.06 * (high - low) or 1
    return low - margin * is_signed, high + margin * (1 + 3 * has_notes)


def _numbers(axis: XAxis | YAxis, is_log: bool, ticks: float, is_whole: bool = False) -> None:
    """Label an axis with plain numbers, of which about this many fit."""
    if is_log:
        log_numbers(axis, min(ticks, 7.9))
        return
    axis.set_major_locator(MaxNLocator(min(round(ticks), 10), steps=[1, 2, 5, 10], integer=is_whole))
    axis.set_major_formatter(FuncFormatter(lambda value, _: _plain(value)))


def _plain(value: float) -> str:
    return f"{round(value, 10) + 0.0:,.10f}".rstrip("0").rstrip(".").replace("-", "\N{MINUS SIGN}")


def overhang(panel: Panel, width: float) -> float:
    """How many inches more than a line of text the rotated names of a panel's categories need below it."""
    if not panel.categories or panel.is_horizontal:
        return 0
    names, is_rotated = _category_names(panel.categories, width)
    return is_rotated * max(0, math.sin(math.radians(_ROTATION)) * max(map(text_width, names)) - 0.1 * zoom())


def _category_names(names: Sequence[str], width: float) -> tuple[list[str], bool]:
    """The names with their line breaks, and whether they would touch unless they are rotated."""
    # A series' origin and its SLO each get a line.
    parts = [re.split(r" (?=\((?:measured|simulated), |\(?(?:no SLO|SLO [\d.,/]+ ms)\)$)", name) for name in names]
    broken = ["\n".join(map(wrapped, lines)) for lines in parts]
    return broken, max(map(text_width, broken)) * 1.1 * len(broken) > max(width - 0.9 * zoom(), 0.7 * width)


def _categories(axes: Axes, categories: Sequence[str], width: float) -> None:
    """Name the positions along x."""
    names, is_rotated = _category_names(categories, width)
    axes.set_xticks(range(len(names)), names, parse_math=False)
    if is_rotated:
        for label in axes.get_xticklabels():
            label.set(rotation=_ROTATION, ha="right", rotation_mode="anchor")
    axes.set_xlim(-0.5, len(names) - 0.5)
    axes.grid(axis="x", visible=False)
