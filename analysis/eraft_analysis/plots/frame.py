"""The frame that figures share: title, run name, panels, legend, and the text that stands where data is missing."""

from __future__ import annotations

import re
from bisect import bisect
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from typing import Any

import numpy as np
import polars as pl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.lines import Line2D
from matplotlib.textpath import text_to_path

from eraft_analysis.plots import theme
from eraft_analysis.traces.run import Run

_INCH = 72.0
#: The labels of artists that have none, or that stay out of legends. A user's `_baseline` is not among them.
_UNLABELLED = re.compile(r"|_(child\d+|container\d+|nolegend_|alone)")
#: The axes whose place the next figure takes.
_PLACE: ContextVar[Axes | None] = ContextVar("place", default=None)
#: A panel's legend with more entries is set more tightly, to leave room for the title.
_MOST_SPACED = 6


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


def figure(run: Run, title: str, height: float, width: float = theme.WIDTH) -> Figure:
    """Make an empty figure with its title at the left and the run's name at the right of the same line."""
    return titled(title, run.manifest.label, height, width)


def titled(title: str, label: str, height: float, width: float = theme.WIDTH) -> Figure:
    """Make an empty figure with its title at the left and what it shows at the right of the same line."""
    place = _PLACE.get()
    if place is None:
        made = Figure(figsize=(width, height), layout="constrained")
        made.get_layout_engine().set(w_pad=0.05, h_pad=0.05, hspace=0.04, wspace=0.04)
    else:
        made = place.figure.add_subfigure(place.get_subplotspec())
        place.remove()
    made.suptitle(title, x=0.012, ha="left", fontsize=10, fontweight="bold")
    label = shorten(label, width - text_width(title, 10) * 1.15 - 0.4, 8)
    made.text(0.988, 1 - 0.07 / height, label, ha="right", va="top", fontsize=8, color=theme.GREY, gid="run-label")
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
    """Name a panel at its upper left, above the labels that it may have there: to look for them takes long."""
    axes.set_title(text, loc="left", fontsize=8, fontweight="bold", pad=pad, y=None if has_labels else 1.0)


def panel_legend(axes: Axes, handles: Sequence[Artist]) -> None:
    """Put a legend in one row above a panel, at the right of its title."""
    spacing = {"borderpad": 0, "borderaxespad": 0.25, "handlelength": 1.5, "handletextpad": 0.5, "columnspacing": 1.1}
    if len(handles) > _MOST_SPACED:
        spacing |= {"handlelength": 1.3, "handletextpad": 0.3, "columnspacing": 0.7}
    axes.legend(handles=handles, loc="lower right", bbox_to_anchor=(1, 1), ncols=len(handles), fontsize=7, **spacing)


def legend(made: Figure, handles: Sequence[Artist]) -> None:
    """Put one legend under all panels, each label once, in as many columns as its text leaves room for."""
    unique: dict[str, Artist] = {}
    for handle in handles:
        if label := label_of(handle):
            unique.setdefault(label, handle)
    if not unique:
        return
    widest = max(text_width(label, 7.5) for label in unique) + 0.48
    columns = max(1, min(len(unique), int((made.bbox.width / made.dpi - 0.2) / widest)))
    made.legend(unique.values(), unique.keys(), loc="outside lower center", ncols=columns)


@cache
def text_width(text: str, size: float, font: str = theme.SCREEN.font) -> float:
    """How wide a text is, in inches, at a size in points."""
    if not text.strip():
        return 0.0
    width, _, _ = text_to_path.get_text_width_height_descent(text, FontProperties(family=[font], size=size), False)
    return float(width) / _INCH


def shorten(text: str, room: float, size: float) -> str:
    """Cut a text to a width in inches; three dots show that something is gone."""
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


def series(axes: Axes, run: Run, unit: float, rows: pl.DataFrame, values: pl.Series, **style: Any) -> None:
    """Draw a value for each window of a trace, on an axis whose unit is the given number of seconds.

    It is a line with breaks where windows are missing. In a run with gaps, where nothing is known between the windows,
    each is a mark; one that reaches over several simulated parts, as in format 1, is a step as long as it is.
    """
    if rows.is_empty():
        # What is drawn of nothing lies at the figure's corner, and the layout would make room for it.
        return
    starts, ends = rows["start_s"].to_numpy(), rows["end_s"].to_numpy()
    heights = values.to_numpy().astype(float)
    if run.clock.sampling is None:
        line(axes, *with_gaps(starts / unit, ends / unit, heights), **style)
        return
    is_long = ends - starts > run.clock.sampling.epoch
    kept = {name: value for name, value in style.items() if name in ("color", "gid", "zorder", "alpha", "clip_on")}
    axes.hlines(heights[is_long], starts[is_long] / unit, ends[is_long] / unit, linewidth=1.2, **kept)
    size = float(np.clip(60 / max(len(rows), 1) ** 0.5, 1.2, 4.0)) * (1.8 if style.get("linewidth", 0) > 2 else 1)
    middles = ((starts + ends) / 2 / unit)[~is_long]
    axes.plot(middles, heights[~is_long], **_mark(size, style), **{"clip_on": False, **kept})


def handle(run: Run, label: str, **style: Any) -> Line2D:
    """The legend's entry for a `series` with this style: a line, or the mark of a run with gaps."""
    if run.has_gaps:
        style = {"color": style["color"], **_mark(3, style)}
    return Line2D([], [], label=label, **style)


def _mark(size: float, style: Mapping[str, Any]) -> dict[str, Any]:
    """The mark for a line's style: a dot, or a ring for what is dashed, which shows around a dot at the same place."""
    if style.get("linestyle", "-") == "-":
        return {"linestyle": "", "marker": "o", "markersize": size, "markeredgewidth": 0}
    ring = {"markerfacecolor": "none", "markeredgewidth": 0.7}
    return {"linestyle": "", "marker": "o", "markersize": size * 1.6, **ring}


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
