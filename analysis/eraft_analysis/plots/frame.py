"""The frame that figures share: title, run name, panels, legend, and the placeholder for missing data.

Lengths and font sizes are given as on the screen. A style with larger type scales both by the same factor.
"""

from __future__ import annotations

import math
import re
from bisect import bisect
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from typing import Any, cast

import numpy as np
import polars as pl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure, FigureBase
from matplotlib.font_manager import FontProperties
from matplotlib.lines import Line2D
from matplotlib.textpath import text_to_path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.plots.layout import FittedLayout
from eraft_analysis.traces.run import Run

_INCH = 72.0
#: The labels of artists that have none, or that stay out of legends. A user's `_baseline` is not among them.
_UNLABELLED = re.compile(r"|_(child\d+|container\d+|nolegend_|alone)")
#: The axes whose place the next figure takes.
_PLACE: ContextVar[Axes | None] = ContextVar("place", default=None)
#: A panel's legend with more entries is set more tightly, to leave room for the title.
_MOST_SPACED = 6
#: The heights of the title and of a legend's row, in inches.
_TITLE, _ROW = 0.25, 0.145


@contextmanager
def in_place_of(axes: Axes) -> Iterator[None]:
    """Make the figure that is drawn meanwhile a subfigure that replaces these axes."""
    token = _PLACE.set(axes)
    try:
        yield
    finally:
        _PLACE.reset(token)


def label_of(artist: Artist) -> str | None:
    """The label that an artist was given; None if it has none."""
    label = str(artist.get_label() or "")
    return None if _UNLABELLED.fullmatch(label) else label


def scaled(size: float) -> float:
    """A font size or a length of the screen in the current style."""
    return size * theme.current()[0].size / theme.SCREEN.size


def full_width() -> float:
    """The width of a figure in the current style, before it is `scaled`."""
    return theme.current()[1] / scaled(1)


def panel_width() -> float:
    """The least that axis labels leave of `full_width`."""
    return full_width() - (0.7 if is_narrow() else 1.1)


def is_narrow() -> bool:
    """Whether figures are one column wide."""
    style, width = theme.current()
    return width < style.double


def figure(run: Run, title: str, height: float, width: float | None = None) -> Figure:
    """Make an empty figure that is labelled with the run's name."""
    caveat = ""
    if not run.manifest.complete:
        caveat = "Incomplete run: events may be missing" if run.manifest.is_cut_off else "Incomplete run"
    return titled(title, run.manifest.label, height, width, caveat)


def titled(title: str, label: str, height: float, width: float | None = None, caveat: str = "") -> Figure:
    """Make an empty figure with a title at the left and a label at the right.

    A paper's caption replaces both, but not the caveat, which is shown in every style.
    """
    place, (style, _), width = _PLACE.get(), theme.current(), width or full_width()
    if place is None:
        size = (scaled(width), scaled(height - _TITLE * style.is_paper))
        made = Figure(figsize=size, layout=FittedLayout(style))
    else:
        cell = place.get_subplotspec()
        if cell is None:
            raise AnalysisError("found Axes outside a grid, expected a subplot")
        # Figures use only the methods that a subfigure has too.
        made = cast(Figure, place.figure.add_subfigure(cell))
        place.remove()
    if headings := list(filter(None, [caveat] if style.is_paper else [title, caveat])):
        # Bold type is this much wider.
        lines = "\n".join(wrapped(text, (width - 0.1) / 1.15, 10) for text in headings)
        made.suptitle(lines, x=0.012, ha="left", fontsize=scaled(10), fontweight="bold")
    if not style.is_paper:
        label = "" if is_narrow() else shorten(label, width - text_width(title, 10) * 1.15 - 0.4, 8)
        made.text(0.988, 1 - 0.07 / height, label, ha="right", va="top", color=theme.GREY, gid="run-label")
    return made


def without_data(run: Run, title: str, reasons: Sequence[str]) -> Figure:
    """Make a figure that says why there is nothing to draw."""
    made = figure(run, title, height=1.6)
    axes = made.subplots()
    axes.set_axis_off()
    axes.text(0.5, 0.5, f"No data: {'; '.join(reasons)}", ha="center", va="center", color=theme.GREY, gid="no-data")
    return made


def why_empty(made: Figure) -> str | None:
    """The reason that a figure of `without_data` gives; None for any other figure."""
    if len(made.axes) != 1 or made.axes[0].axison:
        return None
    return str(made.axes[0].texts[0].get_text()).removeprefix("No data: ")


def say_no_data(axes: Axes, text: str = "No data") -> None:
    """Say in a panel that it has nothing to draw."""
    axes.text(0.5, 0.5, text, ha="center", va="center", color=theme.GREY, transform=axes.transAxes, gid="no-data")


def panel_title(axes: Axes, text: str, pad: float = 3, has_labels: bool = False) -> None:
    """Name a panel at its upper left. Avoiding tick labels there is slow, so it is done only if it `has_labels`."""
    axes.set_title(
        text, loc="left", fontweight="bold", pad=scaled(pad), y=None if has_labels else 1.0, gid="panel-title"
    )


def panel_legend(axes: Axes, handles: Sequence[Artist]) -> None:
    """Put a legend above a panel, whose title serves both: to the right of it, in as many rows as it needs."""
    length, pad, spacing = (1.3, 0.3, 0.7) if len(handles) > _MOST_SPACED or is_narrow() else (1.5, 0.5, 1.1)
    labels = [str(handle.get_label()) for handle in handles]
    room = full_width() - 0.6 - 1.15 * text_width(axes.get_title(loc="left"), 8)
    columns, rows = _grid([text_width(label, 7) + (length + pad + spacing) * 7 / _INCH for label in labels], room)
    axes.legend(
        handles,
        labels,
        loc="lower right",
        bbox_to_anchor=(1, 1),
        ncols=columns,
        fontsize=scaled(7),
        borderpad=0,
        borderaxespad=0.25,
        labelspacing=0.25,
        handlelength=length,
        handletextpad=pad,
        columnspacing=spacing,
    )
    _heighten(axes.figure, rows - 1)


def legend(made: Figure, handles: Sequence[Artist], title: str = "") -> None:
    """Put one legend under all panels, each label once, in as many columns as fit."""
    room = made.bbox.width / made.dpi / scaled(1)
    unique: dict[str, Artist] = {}
    for handle in handles:
        if label := label_of(handle):
            unique.setdefault(wrapped(label, room - 0.6, 7.5), handle)
    if not unique:
        return
    columns, rows = _grid([1.04 * text_width(label, 7.5) + 0.42 for label in unique], room)
    made.legend(
        list(unique.values()),
        list(unique),
        loc="outside lower center",
        ncols=columns,
        title=title or None,
        title_fontproperties={"style": "italic", "size": scaled(7.5)},
        labelspacing=0.3,
        handletextpad=0.5,
        borderpad=0.1,
    )
    # A figure's height allows for two rows.
    _heighten(made, max(rows + bool(title) - 2, 0))


def _grid(widths: Sequence[float], room: float) -> tuple[int, int]:
    """The columns and rows of the flattest legend that fits, given the widths of its entries."""
    for rows in range(1, len(widths)):
        columns = math.ceil(len(widths) / rows)
        if sum(column.max() for column in np.array_split(widths, columns)) <= room:
            return columns, rows
    return 1, len(widths)


def _heighten(made: FigureBase, rows: int) -> None:
    """Add the height of a legend's rows, except to a subfigure, whose size is the user's."""
    if isinstance(made, Figure):
        made.set_figheight(made.get_figheight() + scaled(rows * _ROW))


def text_width(text: str, size: float, font: str | None = None) -> float:
    """The width of a text's longest line in inches, at a size in points; by default in the current style's font."""
    return max(_line_width(line, size, font or theme.current()[0].font) for line in text.split("\n"))


@cache
def _line_width(text: str, size: float, font: str) -> float:
    if not text.strip():
        return 0.0
    properties = FontProperties(family=theme.fonts(font), size=size)
    return float(text_to_path.get_text_width_height_descent(text, properties, False)[0]) / _INCH


def wrapped(text: str, room: float, size: float) -> str:
    """Break a text at spaces, into lines of a width in inches."""
    if text_width(text, size) <= room:
        return text
    first, *words = text.split(" ")
    lines = [first]
    for word in words:
        if text_width(f"{lines[-1]} {word}", size) <= room:
            lines[-1] += f" {word}"
        else:
            lines.append(word)
    return "\n".join(lines)


def shorten(text: str, room: float, size: float) -> str:
    """Cut a text to a width in inches, with an ellipsis."""
    if text_width(text, size) <= room:
        return text
    kept = bisect(range(1, len(text)), room, key=lambda length: text_width(f"{text[:length]}…", size))
    return f"{text[:kept].rstrip()}…" if kept else ""


def with_gaps(starts: np.ndarray, ends: np.ndarray, values: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Give a windowed series as points at the windows' middles, with a break where windows are missing."""
    middles = (starts + ends) / 2
    values = values.astype(float)
    if len(middles) < 2:
        return middles, values
    breaks = np.flatnonzero(starts[1:] > ends[:-1] + 1e-6) + 1
    return np.insert(middles, breaks, np.nan), np.insert(values, breaks, np.nan)


def series(axes: Axes, unit: float, rows: pl.DataFrame, values: pl.Series, **style: Any) -> None:
    """Draw a line through a value for each window, with breaks where windows are missing; `unit` is in seconds."""
    if rows.is_empty():
        # What is drawn of nothing lies at the figure's corner, and the layout would make room for it.
        return
    starts, ends = rows["start_s"].to_numpy(), rows["end_s"].to_numpy()
    line(axes, *with_gaps(starts / unit, ends / unit, values.to_numpy().astype(float)), **style)


def handle(label: str, **style: Any) -> Line2D:
    """The legend's entry for a `series` with this style."""
    return Line2D([], [], label=label, **style)


def line(axes: Axes, x: np.ndarray, y: np.ndarray, **style: Any) -> Artist:
    """Draw a line; a point with a gap on both sides, which a line would not show, becomes a dot."""
    (drawn,) = axes.plot(x, y, **style)
    good = np.isfinite(y)
    before = np.concatenate(([False], good[:-1]))
    after = np.concatenate((good[1:], [False]))
    alone = good & ~before & ~after
    if alone.any():
        axes.plot(x[alone], y[alone], ".", color=drawn.get_color(), markersize=2.5, label="_alone")
    return drawn
