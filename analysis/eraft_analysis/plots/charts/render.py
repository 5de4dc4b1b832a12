"""Lays out charts with matplotlib, on a figure of their final size or on the user's axes."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Sequence

import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.layout_engine import ConstrainedLayoutEngine

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import marks, scales
from eraft_analysis.plots.charts.marks import Entries
from eraft_analysis.plots.charts.model import Chart, Panel, flaw_sentence
from eraft_analysis.plots.charts.text import WRAP, row_name, small_size, text_width, wrapped, zoom
from eraft_analysis.traces.quantity import spaced


def figure(chart: Chart, style: theme.Style, width: float) -> Figure:
    """Make a figure this many inches wide; call it within `theme.applied(style)`. A paper's has no title."""
    chart = chart.displayed()
    count, across = len(chart.panels), _columns(chart, is_narrow=width < style.double)
    heights = [
        max(_height(chart, panel, width / across) for panel in chart.panels[start : start + across])
        for start in range(0, count, across)
    ]
    if style.zoom > 1 and len(heights) == 1:
        # A slide has height to spare.
        heights = [1.4 * heights[0]]
    made = Figure(layout=ConstrainedLayoutEngine(w_pad=0.03, h_pad=0.03, hspace=0.02, wspace=0.03))
    grid = made.add_gridspec(len(heights), across, height_ratios=heights)
    places: list[Axes] = []
    keys = [scales.x_key(panel) for panel in chart.panels]
    for index, panel in enumerate(chart.panels):
        first = keys.index(keys[index])
        places.append(
            made.add_subplot(grid[index], sharex=None if panel.categories or first == index else places[first])
        )
    entries = _draw(chart, places, width / across)
    labelled_rows = _hide_repeated_labels(chart, places, across)
    if chart.is_stacked and _has_own_legends(entries):
        lines = sum(
            _legend(axes, own, "", width - 0.55 * style.zoom) for axes, own in zip(places, entries, strict=True)
        )
    else:
        lines = _legend(made, _merged(entries), chart.legend_title, width)
    # A paper's figure can be used without its caption, so it keeps the flaw.
    headings = [flaw_sentence(chart.flaw)] if style.is_paper else [chart.full_title, flaw_sentence(chart.flaw)]
    if title := [line for text in headings for line in textwrap.wrap(text, int(width * 105 / style.size))]:
        made.suptitle("\n".join(title), x=0.01, ha="left", fontweight="bold", fontsize=style.size * 1.1)
        lines += len(title) + 1
    if len(heights) > 1:
        made.align_ylabels(places)
    titles = len(heights) * (0.2 if any(axes.get_title() for axes in places) else 0.08)
    names = max(scales.overhang(panel, width / across) for panel in chart.panels[-across:])
    made.set_size_inches(width, style.zoom * (sum(heights) + titles + 0.36 * labelled_rows + 0.15 * lines) + names)
    return made


def draw_onto(chart: Chart, places: Sequence[Axes]) -> None:
    """Draw a panel onto each of the user's axes, with their settings."""
    chart = chart.displayed()
    with theme.literal_text():
        width = places[0].bbox.width / places[0].figure.dpi + 0.5
        entries = _draw(chart, places, width)
        # These were made with the axes, under the user's settings.
        for text in (text for axes in places for text in (axes.title, axes.xaxis.label, axes.yaxis.label)):
            if "$" in text.get_text():
                text.set_parse_math(False)
        legends = entries if _has_own_legends(entries) else [_merged(entries)]
        for axes, panel, own in zip(places, chart.panels, legends, strict=False):
            # Rows fill the panel. Elsewhere, a frame tells the legend's markers from data.
            if panel.is_horizontal and not axes.get_title():
                _legend(axes, own, chart.legend_title, width)
            elif own:
                axes.legend(
                    own.values(),
                    _names(own, chart.legend_title),
                    title=chart.legend_title,
                    handlelength=2.2,
                    labelspacing=0.25,
                    frameon=True,
                    framealpha=0.5,
                    edgecolor=theme.GREY,
                    fancybox=False,
                )


def _columns(chart: Chart, is_narrow: bool) -> int:
    count = len(chart.panels)
    if chart.columns:
        return min(chart.columns, count)
    if chart.is_stacked or (is_narrow and (chart.panels[0].rows_label or len(set(map(_left, chart.panels))) > 1)):
        return 1
    most = 3 if is_narrow and count == 3 and not chart.panels[0].categories else 2 if is_narrow else 4
    return math.ceil(count / math.ceil(count / most))


def _height(chart: Chart, panel: Panel, width: float) -> float:
    if chart.panel_height:
        return chart.panel_height
    if names := scales.rows(panel):
        lines = max(row_name(name, width).count("\n") + 1 for name in names)
        slots = max(1 / marks.slot(panel, one)[1] for one in panel.series)
        label = 1.1 * text_width(panel.x_label) / zoom() if panel.labels_rows else 0
        return max(0.1 + len(names) * (0.08 + max(0.13 * lines, 0.08 * slots)), label)
    if chart.is_stacked:
        return 0.22 if panel.is_ticks else 0.7 if len(chart.panels) > 2 else 1.0
    return 1.2 if width < 2.5 * zoom() else 1.8 if any(one.mark == "scatter" for one in panel.series) else 1.55


def _left(panel: Panel) -> tuple[object, ...]:
    return scales.x_key(panel) if panel.is_horizontal else scales.y_key(panel)


def _bottom(panel: Panel) -> tuple[object, ...]:
    return scales.y_key(panel) if panel.is_horizontal else scales.x_key(panel)


def _hide_repeated_labels(chart: Chart, places: Sequence[Axes], across: int) -> int:
    """Label a shared axis only at the left or the bottom; returns the number of rows with labels below them."""
    labelled = set()
    for index, (axes, panel) in enumerate(zip(places, chart.panels, strict=True)):
        if index + across < len(places) and _bottom(chart.panels[index + across]) == _bottom(panel):
            axes.tick_params(labelbottom=False)
            axes.xaxis.label.set_visible(False)
        else:
            labelled.add(index // across)
        if index % across and _left(chart.panels[index - 1]) == _left(panel):
            axes.tick_params(labelleft=False)
            axes.yaxis.label.set_visible(False)
    return len(labelled)


def _draw(chart: Chart, places: Sequence[Axes], width: float) -> list[Entries]:
    """Draw the panels, each this many inches wide; returns the entries that each needs in a legend."""
    has_titles = chart.has_panel_titles and len(places) > 1 and not chart.is_stacked
    entries = [marks.draw(axes, panel, chart) for axes, panel in zip(places, chart.panels, strict=True)]
    for axes, panel in zip(places, chart.panels, strict=True):
        if panel.rows_label or (has_titles and panel.title != panel.y_label):
            axes.set_title(panel.title, pad=3)
        scales.apply(axes, panel, chart, width)
    return entries


def _legend(parent: Axes | Figure, entries: Entries, title: str, width: float) -> int:
    """Add a legend above axes or below a figure, with as many columns as fit; returns its lines of text."""
    if not entries:
        return 0
    names = [wrapped(name, 2 * WRAP) for name in _names(entries, title)]
    widths = [1.06 * text_width(name) + 0.4 * zoom() for name in names]
    columns = next(
        count
        for count in range(len(names), 0, -1)
        if count == 1 or sum(map(max, np.array_split(widths, count))) <= width
    )
    rows = math.ceil(len(names) / columns)
    parent.legend(
        entries.values(),
        names,
        loc="lower left" if isinstance(parent, Axes) else "outside lower center",
        bbox_to_anchor=(0, 1) if isinstance(parent, Axes) else None,
        ncols=math.ceil(len(names) / rows),
        title=wrapped(title, 2 * WRAP),
        title_fontproperties={"size": small_size(), "style": "italic"},
        borderaxespad=0.2,
        borderpad=0,
        columnspacing=1.0,
        handlelength=2.2,
        handletextpad=0.4,
        labelspacing=0.25,
    )
    return rows + bool(title) + sum(name.count("\n") for name in names)


def _names(entries: Entries, title: str) -> list[str]:
    """The names in a legend, which do not repeat its title."""
    return [spaced(name.removeprefix(f"{title} ")) for name in entries]


def _has_own_legends(entries: Sequence[Entries]) -> bool:
    """Whether the panels show different things."""
    named = [set(own) for own in entries if own]
    return len(named) > 2 and not set.intersection(*named)


def _merged(entries: Sequence[Entries]) -> Entries:
    return {name: artist for own in entries for name, artist in own.items()}
