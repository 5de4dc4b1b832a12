"""Draws the series of one panel."""

from __future__ import annotations

from typing import Any

import matplotlib as mpl
import numpy as np
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.colors import LogNorm, Normalize, to_rgb
from matplotlib.lines import Line2D
from matplotlib.patches import Patch

from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.charts.model import Chart, Panel, Series, Spread, extent
from eraft_analysis.plots.charts.notes import PointNotes
from eraft_analysis.plots.charts.text import small_size

#: By series number: how much white a fill has, so that neighbours differ in grey too, and its hatch if it is spot.
_FILLS = {0: (0.1, "xxxx"), 4: (0.25, "...."), 3: (0.2, "\\\\\\\\"), 5: (0.55, "////"), 6: (0.93, "")}
#: By the number of a part of a bill or a fleet: the roles, the states, and the rest.
_PART_HATCHES = ("xxxx", "....", "\\\\\\\\", "////", *(hatch for _, hatch in palette.STATES.values()), "oo", "++++")
_RULES = ((0, (4, 2)), (0, (1, 1.5)), (0, (6, 1.5, 1, 1.5)))
_HATCHES = ("////", "....", "xxxx")
_FAINT = "#999999"

#: What a legend shows for each name.
Entries = dict[str, Artist]


def draw(axes: Axes, panel: Panel, chart: Chart) -> Entries:
    """Draw a panel of a chart."""
    if panel.rows_label:
        return _cells(axes, panel)
    entries: Entries = {}
    base = np.zeros(1)
    for index, one in enumerate(panel.series):
        colour, name = _colour(one), one.name if one.entry is None else one.entry
        offset, share = slot(panel, one)
        match one.mark:
            case "points" | "scatter" | "dots":
                x = one.x + 0.6 * offset
                _spread(axes, panel, one, x, chart.spread, colour)
                marker = _points(axes, panel, one, x)
                if one.name not in panel.categories:
                    entries[name] = marker
            case "line":
                entries[name] = _line(axes, one, chart.spread)
            case "steps":
                (line,) = axes.step(one.x, one.y, where="post", **_line_style(one))
                if panel.y_label.startswith("Share"):
                    # Staggered markers show a curve that lies on another.
                    line.set_markevery(_marked(one, (index + 0.5) / len(panel.series), panel.y_log))
                    _set_marker(line, one)
                entries[name] = line
            case "reference":
                faint = (one.colour, 0.45) if one.colour else _FAINT
                axes.plot(one.x, one.y, color=faint, linewidth=1.3 * _thin(), zorder=1.5)
                entries[name] = Line2D([], [], color=_FAINT, linewidth=1.3 * _thin())
            case "limits":
                x, tick = one.x + 0.6 * offset, {"marker": "|" if panel.is_horizontal else "_", "linestyle": ""}
                look: dict[str, Any] = {"markersize": 2.6 * _size(), "markeredgewidth": 2 * _thin(), **tick}
                axes.plot(*((one.y, x) if panel.is_horizontal else (x, one.y)), color=one.colour or "#404040", **look)
                entries[name] = Line2D([], [], color="#404040", **look)
            case "frontier" if len(one.x):
                x, y = np.append(one.x, extent([other.x for other in panel.series])[1]), np.append(one.y, one.y[-1])
                (entries[name],) = axes.step(x, y, where="post", color="#BBBBBB", lw=2.5 * _thin(), zorder=1.5)
            case "x-rule" | "y-rule":
                rule = axes.axvline if (one.mark == "x-rule") != panel.is_horizontal else axes.axhline
                at, dash = (one.x if one.mark == "x-rule" else one.y)[0], _RULES[one.number % len(_RULES)]
                entries[name] = rule(at, color="#404040", linewidth=1.2 * _thin(), linestyle=dash, zorder=1.6)
                if one.slo_dash:
                    entries[name].set(color=palette.SLO["color"], linewidth=1.8 * _thin(), linestyle=one.slo_dash)
            case "span":
                entries[name] = axes.axvspan(*one.x, color="#E6E6E6", linewidth=0, zorder=0.2)
            case "warm-up":
                entries[name] = axes.axvspan(*one.x, zorder=0.1, **palette.WARM_UP)
            case "fault":
                entries[name] = axes.axvspan(*one.x, facecolor=(palette.FAULT, 0.22), linewidth=0, zorder=0.2)
                entries[name].set(edgecolor=(palette.FAULT, 0.35), hatch=palette.fault_hatch(one.fault))
            case "period":
                entries[name] = axes.axvspan(*one.x, color=(theme.BLACK, 0.06), linewidth=0, zorder=0.2)
                axes.axvline(max(one.x, key=abs), linewidth=1.2 * _thin(), zorder=1.6, **_line_style(one))
            case "events":
                axes.plot(one.x, one.y, "|", color=colour, markeredgewidth=1.5 * _thin())
            case "area":
                fill = _fill(one, 0)
                axes.fill_between(one.x, base, base + one.y, step="post").update(fill)
                entries[name], base = _patch(fill), base + one.y
            case "stack":
                fill = _fill(one, _thin())
                for bar in axes.barh(one.x, np.nan_to_num(one.y), 0.65, left=base):
                    bar.update(fill)
                entries[name], base = _patch(fill), base + np.nan_to_num(one.y)
            case "columns":
                fill = _fill(one, _thin())
                if one.is_hatched:
                    fill |= {"facecolor": "white", "hatch": _HATCHES[one.number % len(_HATCHES)]}
                for bar in axes.bar(one.x + 0.8 * offset, np.nan_to_num(one.y), 0.74 * share):
                    bar.update(fill)
                _spread(axes, panel, one, one.x + 0.8 * offset, chart.spread, theme.BLACK)
                entries[name] = _patch(fill)
            case "bars" | "total":
                if one.mark == "bars":
                    bars = axes.barh(one.x, np.nan_to_num(one.y), 0.65, facecolor=(colour, 0.75), edgecolor=colour)
                    for row in np.flatnonzero(one.hollow):
                        bars[row].set_facecolor("white")
                _spread(axes, panel, one, one.x, chart.spread, theme.BLACK)
        if one.mark in ("bars", "total", "dots"):
            _row_notes(axes, one, one.x + 0.6 * offset)
    if any(one.mark != "columns" and slot(panel, one)[1] < 1 for one in panel.series):
        for between in np.arange(1, len(panel.categories)) - 0.5:
            (axes.axhline if panel.is_horizontal else axes.axvline)(between, color="#D0D0D0", lw=_thin(), zorder=0.6)
    if any(one.mark == "scatter" and any(one.notes) for one in panel.series):
        axes.add_artist(PointNotes(axes, panel))
    if hollow := [one.mark for one in panel.series if any(one.hollow)]:
        shape = "s" if "bars" in hollow else "o"
        entries[chart.hollow_label] = Line2D([], [], color=theme.GREY, ms=_size(), marker=shape, mfc="white", ls="")
    entries.pop("", None)
    return entries


def slot(panel: Panel, one: Series) -> tuple[float, float]:
    """The centre and the width of a series' part of a category, if several series share one."""
    peers = [other for other in panel.series if other.mark == one.mark]
    if not panel.categories or one.mark not in ("points", "dots", "columns", "limits"):
        return 0, 1
    if len({x for other in peers for x in other.x}) == sum(len(other.x) for other in peers):
        return 0, 1
    return ([other is one for other in peers].index(True) + 0.5) / len(peers) - 0.5, 1 / len(peers)


def _colour(one: Series) -> str:
    return one.colour or theme.colour(one.number)


def _line_style(one: Series) -> dict[str, Any]:
    return theme.line_style(one.number) | {"color": _colour(one)}


def _line(axes: Axes, one: Series, spread: Spread) -> Artist:
    colour = _colour(one)
    if spread != "seeds" and one.low is not None and one.high is not None:
        axes.fill_between(one.x, one.low, one.high, color=colour, alpha=0.16, linewidth=0)
    if spread != "intervals" and len(seeds := np.array(one.samples).T) > 1:
        for y in seeds:
            axes.plot(one.x, y, color=colour, alpha=0.35, linewidth=0.7 * _thin(), zorder=1.8, gid="seeds")
    return frame.line(axes, one.x, one.y, **_line_style(one))


def _points(axes: Axes, panel: Panel, one: Series, x: np.ndarray) -> Artist:
    across, up = (one.y, x) if panel.is_horizontal else (x, one.y)
    (line,) = axes.plot(across, up, **_line_style(one))
    _set_marker(line, one)
    if one.mark != "points" or panel.categories:
        line.set_linestyle("")
    if any(one.hollow):
        hollow = np.array(one.hollow)
        (rings,) = axes.plot(across[hollow], up[hollow], color=line.get_color(), marker=line.get_marker(), linestyle="")
        rings.set(markerfacecolor="white", markeredgewidth=1.3 * _thin(), markersize=_size())
    return line


def _spread(axes: Axes, panel: Panel, one: Series, x: np.ndarray, spread: Spread, colour: str) -> None:
    """Draw error bars, a small marker for each seed, or both."""
    if spread != "seeds":
        along_y = axes.hlines if panel.is_horizontal else axes.vlines
        for lines, at, low, high in ((along_y, x, one.low, one.high), (axes.hlines, one.y, one.x_low, one.x_high)):
            if low is not None and high is not None and (known := np.isfinite(at + low + high)).any():
                lines(at[known], low[known], high[known], colour, linewidth=1.2 * _thin(), alpha=0.8, gid="intervals")
    if spread != "intervals" and any(len(values) > 1 for values in one.samples):
        xs = np.concatenate(one.x_samples) if one.x_samples else np.repeat(x, [len(values) for values in one.samples])
        ys = np.concatenate(one.samples)
        (dots,) = axes.plot(*((ys, xs) if panel.is_horizontal else (xs, ys)), color=colour, linestyle="", gid="seeds")
        shape = "o" if one.mark in ("bars", "total", "columns") else theme.marker(one.number)
        dots.set(marker=shape, markersize=0.65 * _size(), markeredgewidth=0, alpha=0.55, zorder=1.9)


def _row_notes(axes: Axes, one: Series, rows: np.ndarray) -> None:
    """Write each note after the end of its bar or interval."""
    ends = one.y if one.high is None else np.fmax(one.y, one.high)
    for row, end, note in zip(rows, ends, one.notes or [""] * len(rows), strict=True):
        if np.isnan(end) and (note or one.mark != "dots"):
            text = axes.text(0, row, f" {note or 'unknown'}", color=theme.GREY, transform=axes.get_yaxis_transform())
        elif note:
            at = end if one.mark == "dots" else max(end, 0)
            text = axes.annotate(note, (at, row), (_size(), 0), textcoords="offset points")
        else:
            continue
        text.set(verticalalignment="center_baseline", fontsize=small_size())


def _set_marker(line: Line2D, one: Series) -> None:
    """A white edge keeps a marker's shape visible on top of another of the same grey."""
    line.set(marker=theme.marker(one.number), markersize=1.3 * _size())
    line.set(markeredgecolor="white", markeredgewidth=0.7 * _thin())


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
    low, high = extent([values.ravel()])
    # From 0: otherwise the smallest difference would span all shades.
    norm = LogNorm(low, high) if panel.y_log else Normalize(0, high or 1)
    if panel.is_low_worse:
        norm = Normalize(0, 100)
    shades = "Blues_r" if panel.is_low_worse else "Blues"
    edges = [np.arange(count + 1) - 0.5 for count in reversed(values.shape)]
    axes.pcolormesh(*edges, np.ma.masked_invalid(values), cmap=shades, norm=norm, edgecolors="white", linewidth=0.5)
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
        is_dark = np.isfinite(value) and (1 - norm(value) if panel.is_low_worse else norm(value)) > 0.6
        colour = "white" if is_dark else theme.BLACK
        axes.text(column, row, text, ha="center", va="center_baseline", color=colour, fontsize=small_size())
    return {}


def _fill(one: Series, edge: float) -> dict[str, object]:
    white, hatch = (
        (0, _PART_HATCHES[one.number % len(_PART_HATCHES)]) if one.colour else _FILLS.get(one.number, (0.2, ""))
    )
    face = tuple(white + (1 - white) * np.array(to_rgb(_colour(one))))
    return {"facecolor": face, "edgecolor": "#404040", "hatch": hatch if one.is_hatched else None, "linewidth": edge}


def _patch(fill: dict[str, object]) -> Patch:
    patch = Patch()
    patch.update(fill)
    return patch


def _thin() -> float:
    return float(mpl.rcParams["axes.linewidth"])


def _size() -> float:
    return 0.62 * float(mpl.rcParams["lines.markersize"])
