"""A chart as values: panels of series."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Literal

import numpy as np
import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results.statistics import Interval

#: * `points`: markers with error bars; joined, unless x is categories
#: * `line`: with a band; `steps`: each value holds until the next x; `area`: steps, stacked on the areas before
#: * `bars`: horizontal, x being the category; `stack`: the same, after the parts before; `total`: its interval
#: * `cells`: a row of a heat map; `reference`: a thin grey line; `events`: ticks at x; `span`: shading from x to x
Mark = Literal["points", "line", "steps", "area", "bars", "stack", "total", "cells", "reference", "events", "span"]


@dataclass(frozen=True)
class Series:
    """Values with one look; NaN is a value that is unknown."""

    name: str
    mark: Mark
    x: np.ndarray
    y: np.ndarray
    #: Selects the colour, dash, marker and hatch.
    number: int = 0
    #: The 95 % confidence interval of y, and the number of runs behind it.
    low: np.ndarray | None = None
    high: np.ndarray | None = None
    runs: np.ndarray | None = None
    #: Points whose latency omits many operations, because they failed.
    hollow: Sequence[bool] = ()
    is_hatched: bool = False

    @classmethod
    def of(cls, name: str, mark: Mark, x: Any, means: Sequence[Interval | None], number: int = 0) -> Series:
        """A series of means over seeds."""
        rows = [(one.mean, one.low, one.high, one.count) if one else (None, None, None, 0) for one in means]
        y, low, high, runs = np.array(rows, dtype=float).reshape(-1, 4).T
        return cls(name, mark, np.array(x, dtype=float), y, number, low, high, runs)

    @property
    def has_values(self) -> bool:
        """Whether it shows any result."""
        return self.mark not in ("reference", "span") and bool(np.isfinite(self.y).any())


@dataclass(frozen=True)
class Panel:
    """One pair of axes."""

    title: str
    x_label: str
    y_label: str
    series: Sequence[Series]
    x_log: bool = False
    y_log: bool = False
    #: The names of x = 0, 1, ...
    categories: Sequence[str] = ()
    #: The name of the axis whose values are the rows of a heat map.
    rows_label: str = ""

    @property
    def has_values(self) -> bool:
        """Whether it shows any result."""
        return any(series.has_values for series in self.series)


@dataclass(frozen=True)
class Chart:
    """Panels that belong together, with the caption that says how to read them."""

    title: str
    caption: str
    panels: Sequence[Panel]
    #: Whether the panels share a time axis, one above the other.
    is_stacked: bool = False
    #: The name of its files, and the values of the axes that it does not show.
    name: str = ""
    context: str = ""

    @property
    def full_caption(self) -> str:
        """The title, the case and how to read the chart."""
        return f"{self.title}{f' ({self.context})' if self.context else ''}. {self.caption}"

    def only(self, title: str) -> Chart:
        """The chart with one of its panels."""
        panels = [panel for panel in self.panels if panel.title == title]
        if not panels:
            titles = ", ".join(repr(panel.title) for panel in self.panels)
            raise AnalysisError(f"{self.name}: found no panel {title!r}, expected one of {titles}")
        return replace(self, panels=panels)

    def values(self) -> pl.DataFrame:
        """A row for each plotted value; `x` is text if any panel has categories."""
        frames = []
        for panel in self.panels:
            for one in panel.series:
                unknown = np.full(len(one.x), np.nan)
                numbers = {"y": one.y, "y_low": one.low, "y_high": one.high, "runs": one.runs}
                x = [panel.categories[round(place)] for place in one.x] if panel.categories else one.x.astype(float)
                rows = pl.DataFrame(
                    {"x": x} | {name: unknown if part is None else part.astype(float) for name, part in numbers.items()}
                )
                texts = {"panel": panel.title, "series": one.name, "x_axis": panel.x_label, "y_axis": panel.y_label}
                frames.append(
                    rows.fill_nan(None).with_columns(pl.lit(text).alias(name) for name, text in texts.items())
                )
        order = ("panel", "series", "x_axis", "x", "y_axis", "y", "y_low", "y_high")
        return pl.concat(frames, how="vertical_relaxed").select(*order, pl.col("runs").cast(pl.Int64))


def is_wide(values: Sequence[np.ndarray], ratio: float = 20) -> bool:
    """Whether values are all positive, and so far apart that their axis should be logarithmic."""
    known = np.concatenate([np.empty(0), *values])
    known = known[np.isfinite(known)]
    return len(known) > 0 and bool(known.min() > 0 and known.max() > ratio * known.min())
