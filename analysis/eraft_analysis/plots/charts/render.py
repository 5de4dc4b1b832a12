"""Draws charts with matplotlib, onto a figure of their final size or onto the user's axes."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Sequence
from typing import Any

import matplotlib as mpl
import numpy as np
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.axis import Axis
from matplotlib.colors import LogNorm, Normalize, to_rgb
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.ticker import FuncFormatter, MaxNLocator

from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.plots.figures.windows import log_numbers

#: The marks whose x is drawn down the left side, as rows.
_HORIZONTAL = ("bars", "stack", "total")
#: By series number: how much white a fill has, so that neighbours differ in grey too, and its hatch if it is spot.
_FILLS = {0: (0.1, "xxxx"), 4: (0.25, "...."), 3: (0.2, "\\\\\\\\"), 5: (0.55, "////"), 6: (0.93, "")}
_LEGEND = {"handlelength": 2.2, "handletextpad": 0.4, "columnspacing": 1.0, "borderpad": 0, "labelspacing": 0.25}
#: The characters of a line of a label.
_WRAP = 24

Entries = dict[str, Artist]


def figure(chart: Chart, style: theme.Style, width: float) -> Figure:
    """Make a figure this many inches wide; call it within `theme.applied(style)`. A paper's has no title."""
    count, is_narrow, first = len(chart.panels), width < style.double, chart.panels[0]
    has_rows = _is_horizontal(first) or bool(first.rows_label)
    across = 1 if chart.is_stacked or (is_narrow and first.rows_label) else min(count, 2 if is_narrow else 4)
    down = math.ceil(count / across)
    if chart.is_stacked:
        heights = [0.22 if _is_ticks(panel) else 0.7 if count > 2 else 1.0 for panel in chart.panels]
    elif has_rows:
        names = [series.name for series in first.series] if first.rows_label else first.categories
        heights = [0.1 + len(names) * (0.08 + 0.13 * max(_wrapped(name).count("\n") + 1 for name in names))] * down
    else:
        heights = [1.2 if across > 1 and (is_narrow or across > 2) else 1.55] * down
    if style.zoom > 1 and len(heights) == 1:
        # A slide has height to spare.
        heights = [1.4 * heights[0]]
    made = Figure(layout="constrained")
    made.get_layout_engine().set(w_pad=0.03, h_pad=0.03, hspace=0.02, wspace=0.03)
    shared = {"sharex": not first.rows_label, "sharey": not chart.is_stacked}
    grid = made.subplots(down, across, squeeze=False, height_ratios=heights, **shared)
    for unused in grid.flat[count:]:
        unused.remove()
    places = list(grid.flat[:count])
    entries = _draw(chart, places, width / across)
    for number, axes in enumerate(places):
        is_lowest = number + across >= count
        axes.tick_params(labelbottom=is_lowest)
        axes.xaxis.label.set_visible(is_lowest)
        axes.yaxis.label.set_visible(number % across == 0)
    lines = 0
    if _has_own_legends(entries):
        for axes, own in zip(places, entries, strict=True):
            lines += _legend(axes, own, width - 0.55 * style.zoom, loc="lower left", bbox_to_anchor=(0, 1))
    else:
        lines += _legend(made, _merged(entries), width, loc="outside lower center")
    if "pdf" not in style.formats:
        title = textwrap.wrap(
            f"{chart.title}{f' ({chart.context})' if chart.context else ''}", int(width * 105 / style.size)
        )
        made.suptitle("\n".join(title), x=0.01, ha="left", fontweight="bold", fontsize=style.size * 1.1)
        lines += len(title) + 1
    if chart.is_stacked:
        made.align_ylabels(places)
    titles = down * (0.08 if chart.is_stacked or count == 1 else 0.2)
    made.set_size_inches(width, style.zoom * (sum(heights) + titles + 0.36 + 0.15 * lines))
    return made


def draw_onto(chart: Chart, places: Sequence[Axes]) -> None:
    """Draw a panel onto each of the user's axes, with their settings."""
    with mpl.rc_context({"text.parse_math": False}):
        entries = _draw(chart, places, places[0].bbox.width / places[0].figure.dpi + 0.5)
        for axes, own in zip(places, entries if _has_own_legends(entries) else [_merged(entries)], strict=False):
            if own:
                axes.legend(own.values(), own.keys(), **_LEGEND)


def _draw(chart: Chart, places: Sequence[Axes], width: float) -> list[Entries]:
    """Draw the panels, each this many inches wide; returns the entries that each needs in a legend."""
    entries = []
    for axes, panel in zip(places, chart.panels, strict=True):
        entries.append(_cells(axes, panel) if panel.rows_label else _series(axes, panel))
        if panel.rows_label or (len(places) > 1 and not chart.is_stacked):
            axes.set_title(panel.title, pad=3)
    for axes, panel in zip(places, chart.panels, strict=True):
        _scales(axes, panel, [panel] if chart.is_stacked else chart.panels, width)
        start, end = _extent([one.x for part in chart.panels for one in part.series if one.mark != "span"])
        if chart.is_stacked and start < end:
            axes.set_xlim(start, end)
    return entries


def _series(axes: Axes, panel: Panel) -> Entries:
    entries: Entries = {}
    base: Any = 0.0
    thin = mpl.rcParams["axes.linewidth"]
    for place, one in enumerate(panel.series):
        line = theme.line_style(one.number)
        match one.mark:
            case "points":
                shift = (place - (len(panel.series) - 1) / 2) * 0.6 / len(panel.series) if panel.categories else 0
                entries[one.name] = _points(axes, one, one.x + shift, is_joined=not panel.categories)
            case "line":
                if one.low is not None:
                    axes.fill_between(one.x, one.low, one.high, color=line["color"], alpha=0.16, linewidth=0)
                entries[one.name] = frame.line(axes, one.x, one.y, **line)
            case "steps":
                # Staggered markers show a curve that lies on another.
                marks = _marker(one)
                marks["markevery"] = _marked(one, (place + 0.5) / len(panel.series), panel.y_log)
                is_share = panel.y_label.startswith("Share")
                (entries[one.name],) = axes.step(one.x, one.y, where="post", **line, **marks if is_share else {})
            case "reference":
                (entries[one.name],) = axes.plot(one.x, one.y, color="#999999", linewidth=1.3 * thin, zorder=1.5)
            case "span":
                entries[one.name] = axes.axvspan(*one.x, color="#E6E6E6", linewidth=0, zorder=0.2)
            case "events":
                axes.plot(one.x, one.y, "|", color=line["color"], markeredgewidth=1.5 * thin)
            case "area":
                fill = _fill(one) | {"linewidth": 0}
                axes.fill_between(one.x, base, base + one.y, step="post", **fill)
                entries[one.name], base = Patch(**fill), base + one.y
            case "stack":
                axes.barh(one.x, np.nan_to_num(one.y), 0.65, left=base, linewidth=thin, **_fill(one))
                entries[one.name], base = Patch(linewidth=thin, **_fill(one)), base + np.nan_to_num(one.y)
            case "bars" | "total":
                if one.mark == "bars":
                    face = "white" if any(one.hollow) else (line["color"], 0.75)
                    axes.barh(one.x, np.nan_to_num(one.y), 0.65, facecolor=face, edgecolor=line["color"])
                axes.errorbar(one.y, one.x, xerr=_errors(one), fmt="none", ecolor=theme.BLACK, elinewidth=1.3 * thin)
                for row in one.x[np.isnan(one.y)]:
                    axes.text(0, row, " unknown", va="center_baseline", color=theme.GREY)
    if any(any(one.hollow) for one in panel.series):
        hollow = {"marker": "s" if _is_horizontal(panel) else "o", "markerfacecolor": "white", "linestyle": ""}
        entries["over 1% failed"] = Line2D([], [], color=theme.GREY, markersize=_marker_size(), **hollow)
    return entries


def _points(axes: Axes, one: Series, x: np.ndarray, is_joined: bool) -> Artist:
    thin = mpl.rcParams["axes.linewidth"]
    look = theme.line_style(one.number) | _marker(one) | ({} if is_joined else {"linestyle": ""})
    axes.errorbar(x, one.y, yerr=_errors(one), fmt="none", ecolor=look["color"], elinewidth=thin, alpha=0.7)
    (line,) = axes.plot(x, one.y, **look)
    if any(one.hollow):
        hollow = np.array(one.hollow)
        ring = {"markerfacecolor": "white", "markeredgecolor": look["color"], "markeredgewidth": 1.3 * thin}
        axes.plot(x[hollow], one.y[hollow], **look | ring | {"linestyle": "", "markersize": _marker_size()})
    return line


def _marker(one: Series) -> dict[str, Any]:
    """A white edge keeps a marker's shape visible on top of another of the same grey."""
    edge = {"markeredgecolor": "white", "markeredgewidth": 0.7 * mpl.rcParams["axes.linewidth"]}
    return {"marker": theme.marker(one.number), "markersize": 1.3 * _marker_size(), **edge}


def _marked(one: Series, offset: float, is_log: bool) -> list[int]:
    """The indices of three points of a curve, evenly spaced along y and shifted by a share of that space."""
    known = np.flatnonzero(np.isfinite(one.y) & ((one.y > 0) | (not is_log)))
    if not len(known):
        return []
    heights = np.log(one.y[known]) if is_log else one.y[known]
    wanted = heights.min() + (np.arange(3) + offset) / 3 * np.ptp(heights)
    return [int(known[np.abs(heights - height).argmin()]) for height in wanted]


def _cells(axes: Axes, panel: Panel) -> Entries:
    values = np.array([one.y for one in panel.series])
    low, high = _extent([values.ravel()])
    # From 0: otherwise the smallest difference would span all shades.
    norm = LogNorm(low, high) if panel.y_log else Normalize(0, high or 1)
    edges = [np.arange(count + 1) - 0.5 for count in reversed(values.shape)]
    axes.pcolormesh(*edges, np.ma.masked_invalid(values), cmap="Blues", norm=norm, edgecolors="white", linewidth=0.5)
    for (row, column), value in np.ndenumerate(values):
        text = (
            "–"
            if np.isnan(value)
            else f"{value:,.0f}"
            if value >= 99.95
            else f"{value:.1f}"
            if value >= 1
            else f"{value:.2g}"
        )
        if panel.y_label.endswith("(%)") and 99.95 <= value < 100:
            text = ">99.9"
        colour = "white" if np.isfinite(value) and norm(value) > 0.6 else theme.BLACK
        axes.text(
            column, row, text, ha="center", va="center_baseline", color=colour, fontsize=mpl.rcParams["ytick.labelsize"]
        )
    return {}


def _scales(axes: Axes, panel: Panel, alike: Sequence[Panel], width: float) -> None:
    """Label the axes, and give the value axis the range of all panels that are `alike`."""
    if panel.rows_label or _is_horizontal(panel):
        names = [one.name for one in panel.series] if panel.rows_label else panel.categories
        axes.set_yticks(range(len(names)), [_wrapped(name) for name in names], parse_math=False)
        axes.set_ylim(len(names) - 0.5, -0.5)
        axes.tick_params(axis="y", length=0)
        axes.grid(axis="y", visible=False)
    if _is_horizontal(panel):
        axes.set_xlabel(panel.y_label)
        _value_axis(axes.xaxis, panel, alike, width / 1.1)
        return
    axes.set_xlabel(panel.x_label)
    if panel.categories:
        _categories(axes, panel.categories, width)
    else:
        _numbers(axes.xaxis, panel.x_log, width / (0.4 if panel.x_log else 0.55))
        if (panel.x_label.endswith("(ops/s)") or panel.y_label.startswith("Share")) and not panel.x_log:
            axes.set_xlim(0, 1.08 * _extent([one.x for part in alike for one in part.series])[1] or 1)
    if panel.rows_label:
        axes.set_ylabel(panel.rows_label)
        axes.spines[:].set_visible(False)
    elif _is_ticks(panel):
        axes.set_yticks([1], [panel.y_label])
        axes.tick_params(axis="y", length=0)
        axes.grid(axis="y", visible=False)
    else:
        axes.set_ylabel(panel.y_label)
        _value_axis(axes.yaxis, panel, alike, 4 if panel.x_label.startswith("Time (") else 6)


def _value_axis(axis: Axis, panel: Panel, alike: Sequence[Panel], ticks: float) -> None:
    series = [one for part in alike for one in part.series]
    stacked = [one.y for one in panel.series if one.mark == "area"]
    low, high = _extent([one.y for one in series] + ([np.sum(stacked, axis=0)] if stacked else []))
    # An interval of few seeds can be many times its mean, and would flatten everything else.
    high = min(_extent([np.array([high]), *(one.high for one in series if one.high is not None)])[1], 2 * high)
    limits = (low / 1.4, high * 1.4) if panel.y_log else (0, high * 1.06 or 1)
    if panel.y_label.startswith("Share"):
        limits = (min(limits[0], 0.08), 1.2) if panel.y_log else (0, 1.02)
    axis.axes.set(**{f"{axis.axis_name}scale": "log" if panel.y_log else "linear", f"{axis.axis_name}lim": limits})
    _numbers(axis, panel.y_log, ticks, is_whole=bool(stacked))


def _numbers(axis: Axis, is_log: bool, ticks: float, is_whole: bool = False) -> None:
    """Label an axis with plain numbers, of which about this many fit at the size of a paper."""
    if is_log:
        axis.axes.set(**{f"{axis.axis_name}scale": "log"})
        axis.axes.autoscale_view()
        log_numbers(axis, min(max(ticks / _zoom(), 3) if axis.axis_name == "x" else ticks, 7.9))
        return
    count = max(round(ticks / _zoom()), 3) if axis.axis_name == "x" else round(ticks)
    axis.set_major_locator(MaxNLocator(min(count, 10), steps=[1, 2, 5, 10], integer=is_whole))
    axis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:,.10f}".rstrip("0").rstrip(".")))


def _categories(axes: Axes, names: Sequence[str], width: float) -> None:
    """Name the places along x; turned if they would touch."""
    names = [_wrapped(name) for name in names]
    widest = max(_text_width(name, "xtick.labelsize") for name in names)
    is_turned = widest * 1.1 * len(names) > width - 0.9 * _zoom()
    turned = {"rotation": 40, "ha": "right", "rotation_mode": "anchor"} if is_turned else {}
    axes.set_xticks(range(len(names)), names, parse_math=False, **turned)
    axes.set_xlim(-0.5, len(names) - 0.5)
    axes.grid(axis="x", visible=False)


def _legend(parent: Axes | Figure, entries: Entries, width: float, **place: Any) -> int:
    """Add a legend with as many columns as fit; returns its lines of text."""
    if not entries:
        return 0
    names = [_wrapped(name, 2 * _WRAP) for name in entries]
    widths = [1.06 * _text_width(name, "legend.fontsize") + 0.4 * _zoom() for name in names]
    columns = next(
        count
        for count in range(len(names), 0, -1)
        if count == 1 or sum(map(max, np.array_split(widths, count))) <= width
    )
    rows = math.ceil(len(names) / columns)
    parent.legend(entries.values(), names, ncols=math.ceil(len(names) / rows), borderaxespad=0.2, **_LEGEND, **place)
    return rows + sum(name.count("\n") for name in names)


def _has_own_legends(entries: Sequence[Entries]) -> bool:
    """Whether the panels show different things."""
    named = [set(own) for own in entries if own]
    return len(named) > 2 and not set.intersection(*named)


def _merged(entries: Sequence[Entries]) -> Entries:
    return {name: artist for own in entries for name, artist in own.items()}


def _fill(one: Series) -> dict[str, Any]:
    white, hatch = _FILLS.get(one.number, (0.2, ""))
    face = tuple(white + (1 - white) * np.array(to_rgb(theme.colour(one.number))))
    return {"facecolor": face, "edgecolor": "#404040", "hatch": hatch if one.is_hatched else None}


def _errors(one: Series) -> np.ndarray:
    return np.zeros(len(one.y)) if one.high is None else np.maximum(np.nan_to_num(one.high - one.y), 0)


def _extent(values: Sequence[np.ndarray]) -> tuple[float, float]:
    known = np.concatenate(values)
    known = known[np.isfinite(known)]
    return (float(known.min()), float(known.max())) if len(known) else (1.0, 1.0)


def _is_horizontal(panel: Panel) -> bool:
    return panel.series[0].mark in _HORIZONTAL


def _is_ticks(panel: Panel) -> bool:
    return panel.series[0].mark == "events"


def _wrapped(text: str, length: int = _WRAP) -> str:
    return text if len(text) <= length else textwrap.fill(text, length)


def _text_width(text: str, setting: str) -> float:
    size = FontProperties(size=mpl.rcParams[setting]).get_size_in_points()
    return max(frame.text_width(line, size, mpl.rcParams["font.family"][0]) for line in text.split("\n"))


def _zoom() -> float:
    return max(float(mpl.rcParams["font.size"]) / 8.5, 1.0)


def _marker_size() -> float:
    return 0.62 * float(mpl.rcParams["lines.markersize"])
