"""A chart as values: panels of series."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Literal

import numpy as np
import polars as pl
from numpy.typing import ArrayLike

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results.statistics import NON_NEGATIVE, Bounds, Interval, frontier, interval

#: * `points`: markers with error bars; joined, unless x is categories
#: * `line`: with a band; `steps`: each value holds until the next x; `area`: steps, stacked on the areas before
#: * `bars`: horizontal, x being the category; `stack`: the same, after the parts before; `total`: its interval
#: * `cells`: a row of a heat map; `reference`: a thin grey line; `events`: ticks at x; `span`: shading from x to x
#: * `dots`: like `bars`, with a marker; `columns`: vertical bars, side by side in each category
#: * `scatter`: markers that are not joined, with error bars in x and y; `frontier`: grey steps
#: * `limits`: a tick in each category; `warm-up`, `fault`: like `span`; `period`: a span that ends in a series' line
#: * `x-rule`, `y-rule`: a line across the panel at a value of x or y. With `bars` and `dots`, a `y-rule` is vertical.
Mark = Literal[
    "points", "line", "steps", "area", "bars", "stack", "total", "cells", "reference", "events", "span",
    "dots", "columns", "scatter", "frontier", "x-rule", "y-rule", "limits", "warm-up", "fault", "period",
]  # fmt: skip
#: How the variation over seeds is drawn: as confidence intervals, as a thin mark for each seed, or both.
Spread = Literal["intervals", "seeds", "both"]
#: The ends of an axis; None is automatic.
Limits = tuple[float | None, float | None]
#: The marks that shade a time.
SPANS = ("span", "warm-up", "fault", "period")


@dataclass(frozen=True)
class Series:
    """Values with one look; NaN is a value that is unknown. One without a name is not in the legend."""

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
    #: The points to draw hollow; `Chart.hollow_label` says what that means.
    hollow: Sequence[bool] = ()
    is_hatched: bool = False
    #: The 95 % confidence interval of x.
    x_low: np.ndarray | None = None
    x_high: np.ndarray | None = None
    #: Text next to each point of `scatter`, `bars`, `dots` and `total`.
    notes: Sequence[str] = ()
    #: For each point, the y of each run, and its x if that varies too.
    samples: Sequence[Sequence[float]] = ()
    x_samples: Sequence[Sequence[float]] = ()
    #: A colour of `palette`, in place of that of its number.
    colour: str | None = None
    #: Its entry in the legend, if it shares one with other series.
    entry: str | None = None
    #: The dash of a rule that is an SLO, which is drawn as in every other figure.
    slo_dash: tuple[float, tuple[float, ...]] | None = None
    #: The kind of a fault, which selects its hatch.
    fault: str = ""
    #: Whether it is left out of the chart's values, where a program that averages them would take it for a result.
    is_guide: bool = False

    @classmethod
    def of(cls, name: str, mark: Mark, x: ArrayLike, means: Sequence[Interval | None], number: int = 0) -> Series:
        """A series of means over seeds."""
        rows = [(one.mean, one.low, one.high, one.count) if one else (None, None, None, 0) for one in means]
        y, low, high, runs = np.array(rows, dtype=float).reshape(-1, 4).T
        samples = [one.values if one else () for one in means]
        return cls(name, mark, np.array(x, dtype=float), y, number, low, high, runs, samples=samples)

    @classmethod
    def of_curves(
        cls,
        name: str,
        x: np.ndarray,
        curves: Sequence[np.ndarray],
        number: int,
        bounds: Bounds = NON_NEGATIVE,
        factor: float = 1,
    ) -> Series:
        """The mean of a curve of each run, over the runs that have a value at each x."""
        columns = np.array(curves).T
        known = [column[np.isfinite(column)].tolist() for column in columns]
        means = [interval(values, bounds).scaled(factor) if values else None for values in known]
        return replace(cls.of(name, "line", x, means, number), samples=(factor * columns).tolist())

    @classmethod
    def scatter(cls, name: str, xs: Sequence[Interval], ys: Sequence[Interval], number: int = 0) -> Series:
        """Points whose coordinates are both means over the same runs."""
        x = cls.of(name, "scatter", range(len(xs)), xs)
        return replace(cls.of(name, "scatter", x.y, ys, number), x_low=x.low, x_high=x.high, x_samples=x.samples)

    @classmethod
    def frontier(cls, points: Sequence[tuple[float, float]], maximize_y: bool = False) -> Series:
        """The Pareto frontier of points: the best y at each x or less."""
        x, y = np.array([points[index] for index in frontier(points, maximize_y)], dtype=float).reshape(-1, 2).T
        return cls("Pareto frontier", "frontier", x, y)

    @classmethod
    def rule(cls, name: str, *, x: float = np.nan, y: float = np.nan, number: int = 0) -> Series:
        """A reference line across the panel, at either x or y; `number` selects the dash."""
        return cls(name, "y-rule" if np.isnan(x) else "x-rule", np.array([x], float), np.array([y], float), number)

    @property
    def has_values(self) -> bool:
        """Whether it shows any result."""
        return self.mark not in ("reference", "limits", "y-rule", *SPANS) and bool(np.isfinite(self.y).any())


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
    #: Whether a linear y axis includes 0.
    has_zero: bool = True
    x_limits: Limits = (None, None)
    y_limits: Limits = (None, None)
    #: Where a numeric x axis is labelled, if not automatically.
    x_ticks: Sequence[float] = ()
    #: Whether horizontal marks show `x_label` too, because the names of their rows are not clear alone.
    labels_rows: bool = False
    #: Whether a heat map's low values are the bad ones, which are dark.
    is_low_worse: bool = False

    @property
    def is_horizontal(self) -> bool:
        """Whether x is drawn down the left side, as rows."""
        return any(series.mark in ("bars", "stack", "total", "dots") for series in self.series)

    @property
    def is_ticks(self) -> bool:
        """Whether it only marks times."""
        return {series.mark for series in self.series} == {"events"}

    @property
    def has_values(self) -> bool:
        """Whether it shows any result."""
        return any(series.has_values for series in self.series)


@dataclass(frozen=True)
class Chart:
    """Panels that belong together, with the caption that says how to read them.

    Panels share an axis if they have the same label, scale and categories on it.
    """

    title: str
    caption: str
    panels: Sequence[Panel]
    #: Whether the panels share a time axis, one above the other.
    is_stacked: bool = False
    #: The name of its files, and the values of the axes that it does not show.
    name: str = ""
    context: str = ""
    #: What the series differ in.
    legend_title: str = ""
    hollow_label: str = "over 1% failed"
    spread: Spread = "intervals"
    #: The panels in a row; 0 chooses by the width.
    columns: int = 0
    #: The height of a panel in a paper, in inches; 0 chooses by its marks.
    panel_height: float = 0
    has_panel_titles: bool = True
    #: Why the chart says too little to be drawn unless it is requested; empty if it says enough.
    degenerate: str = ""
    #: The `flaw` of the single run that it shows; empty if there is none.
    flaw: str = ""
    #: What the figure calls series and categories, where that is not their name in the CSV file.
    display_names: Mapping[str, str] = field(default_factory=dict)

    @property
    def full_title(self) -> str:
        """The title and the case."""
        return f"{self.title} ({self.context})" if self.context else self.title

    @property
    def full_caption(self) -> str:
        """The title, the case and how to read the chart."""
        return " ".join(filter(None, (f"{self.full_title}.", flaw_sentence(self.flaw), self.caption)))

    def displayed(self) -> Chart:
        """The chart with its display names."""

        def shown(name: str) -> str:
            return self.display_names.get(name, name)

        panels = [
            replace(
                panel,
                series=[replace(one, name=shown(one.name)) for one in panel.series],
                categories=[*map(shown, panel.categories)],
            )
            for panel in self.panels
        ]
        return replace(self, panels=panels, display_names={})

    def only(self, title: str) -> Chart:
        """The chart with one of its panels."""
        panels = [panel for panel in self.panels if panel.title == title]
        if not panels:
            titles = ", ".join(repr(panel.title) for panel in self.panels)
            raise AnalysisError(f"{self.name}: found no panel {title!r}, expected one of {titles}")
        return replace(self, panels=panels)

    def values(self, guides: bool = False) -> pl.DataFrame:
        """A row for each plotted value; `x` is text if any panel has categories."""
        frames = [self._rows(panel, one) for panel in self.panels for one in panel.series if guides or not one.is_guide]
        rows = pl.concat(frames, how="diagonal_relaxed")
        return rows.with_columns(flaw=pl.lit(self.flaw)) if self.flaw else rows

    def _rows(self, panel: Panel, one: Series) -> pl.DataFrame:
        def numbers(values: np.ndarray | None) -> pl.Series:
            return pl.Series(np.full(len(one.x), np.nan) if values is None else values.astype(float), nan_to_null=True)

        def texts(values: Sequence[str | None]) -> pl.Series:
            return pl.Series(values, dtype=pl.String)

        x = numbers(one.x)
        columns = {
            "panel": texts([panel.title] * len(x)),
            "series": texts([one.name] * len(x)),
            "x_axis": texts([panel.x_label] * len(x)),
            "x": texts([None if at is None else panel.categories[round(at)] for at in x]) if panel.categories else x,
            "y_axis": texts([panel.y_label] * len(x)),
            "y": numbers(one.y),
            "y_low": numbers(one.low),
            "y_high": numbers(one.high),
            "runs": numbers(one.runs).cast(pl.Int64),
        }
        if one.x_low is not None:
            columns |= {"x_low": numbers(one.x_low), "x_high": numbers(one.x_high)}
        if any(one.notes):
            columns["label"] = texts(one.notes)
        for name, samples in (("x_seeds", one.x_samples), ("y_seeds", one.samples)):
            if samples and self.spread != "intervals":
                columns[name] = texts([" ".join(f"{value:.10g}" for value in values) or None for values in samples])
        return pl.DataFrame(columns)


def flaw_sentence(flaw: str | None) -> str:
    """What a figure or a caption says of a run's flaw; empty if it has none."""
    return f"Flawed run: {flaw}." if flaw else ""


def extent(values: Sequence[np.ndarray]) -> tuple[float, float]:
    """The least and the greatest known value; both 1 if there is none."""
    known = np.concatenate([np.empty(0), *values])
    known = known[np.isfinite(known)]
    return (float(known.min()), float(known.max())) if len(known) else (1.0, 1.0)


def is_wide(values: Sequence[np.ndarray], ratio: float = 20) -> bool:
    """Whether values are all positive, and so far apart that their axis should be logarithmic."""
    known = np.concatenate([np.empty(0), *values])
    known = known[np.isfinite(known)]
    return len(known) > 0 and bool(known.min() > 0 and known.max() > ratio * known.min())
