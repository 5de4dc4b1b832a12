"""What the figures drawn from windows have in common."""

from __future__ import annotations

import math
from typing import Any

import polars as pl
from matplotlib.axes import Axes
from matplotlib.axis import Axis
from matplotlib.ticker import FuncFormatter, LogLocator, NullFormatter

from eraft_analysis.plots import frame, palette
from eraft_analysis.plots.timeline import Clock, time_span
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import ALL, Run

#: The percentiles over time, and how they are drawn; the last one is on top.
PERCENTILES: dict[str, dict[str, Any]] = {
    "p99_ms": {"linewidth": 0.9, "linestyle": (0, (3, 1))},
    "p50_ms": {"linewidth": 1.3},
}

#: Beyond this many sites a figure by site shows the busiest only, and says so.
MOST_SITES = 8


def latency_windows(run: Run) -> pl.DataFrame:
    """The rows of `latency_windows.csv`; `bins` has the series to draw."""
    return run.trace("latency_windows")


def goodput_label(run: Run) -> str:
    """The legend's name of `bins.rates`' goodput."""
    return "goodput (within the SLO)" if run.manifest.slo_ms else "goodput"


def span_text(run: Run, windows: pl.DataFrame) -> str:
    """The usual length of a window, such as `1 s`."""
    if width := bins.printed_width(run):
        return time_span(width)
    length = bins.lengths(run, windows).median()
    return f"{round(length, 6):g} s" if isinstance(length, float) else "no"


def shown_sites(run: Run, windows: pl.DataFrame) -> list[str]:
    """The sites to draw: all with rows, or the busiest when there are too many, in the run's order."""
    counts = (
        windows.filter((pl.col("operation") == ALL) & (pl.col("site") != ALL))
        .group_by("site", maintain_order=True)
        .agg((pl.col("count") * pl.col("weight")).sum())
        .sort(["count", "site"], descending=[True, False])
    )
    busiest = set(counts["site"].to_list()[:MOST_SITES])
    return [site for site in run.sites if site in busiest]


def percentiles(run: Run, site: str, operation: str) -> pl.DataFrame:
    """The bins to draw, without the p99 of those that have too few successes for one."""
    rows = bins.latencies(run, site, operation, bins.printed_width(run))
    tail = bins.credible_tail(rows["p99_ms"].to_numpy(), rows["count"].to_numpy())
    return rows.with_columns(pl.Series("p99_ms", tail, nan_to_null=True))


def percentile_lines(panel: Axes, run: Run, site: str, operation: str, clock: Clock) -> None:
    """Draw the median and the 99th percentile of one site and operation, with the space between them filled."""
    rows = percentiles(run, site, operation)
    if rows.is_empty():
        frame.say_no_data(panel)
        return
    colour = palette.operation(operation)
    starts, ends = (rows[name].to_numpy() / clock.seconds for name in ("start_s", "end_s"))
    x, p50 = frame.with_gaps(starts, ends, rows["p50_ms"].to_numpy())
    _, p99 = frame.with_gaps(starts, ends, rows["p99_ms"].to_numpy())
    panel.fill_between(x, p50, p99, color=colour, alpha=0.10, linewidth=0)
    for column, style in PERCENTILES.items():
        frame.series(panel, clock.seconds, rows, rows[column], gid=column.removesuffix("_ms"), color=colour, **style)


def rate_axis(panel: Axes) -> None:
    """Start the y axis at 0 and group its thousands."""
    panel.set_ylim(bottom=0)
    panel.yaxis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:,.10g}"))


def log_milliseconds(panel: Axes) -> None:
    """Make the y axis logarithmic with plain numbers. It may fix the limits, so draw all that shares the axis first."""
    panel.set_yscale("log")
    low, high = panel.get_ylim()
    if high / low < 10:
        middle = (high * low) ** 0.5
        panel.set_ylim(min(low, middle / 3.2), max(high, middle * 3.2))
    log_numbers(panel.yaxis)


def log_numbers(axis: Axis, room: float = 8) -> None:
    """Label a logarithmic axis with plain numbers: 1, 2 and 5 of each decade, or decades alone when there are many.

    The axis has `room` for about this many numbers.
    """
    low, high = axis.get_view_interval()
    # Within half a decade 1, 2 and 5 would leave an axis with a single number.
    steps: tuple[float, ...]
    steps = (1, 1.5, 2, 3, 5, 7) if high / low < 5 else (1, 2, 5) if high / low < 100 else (1,)
    if room < 8:
        decades = math.log10(high / low)
        steps = next(
            (some for some in (max(steps, (1, 2, 5), key=len), (1, 2, 5), (1, 3)) if len(some) * decades <= room), (1,)
        )
    axis.set_major_locator(LogLocator(base=10, subs=steps, numticks=8 if len(steps) > 1 else math.ceil(room)))
    axis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:,.10g}"))
    axis.set_minor_locator(LogLocator(base=10, subs=tuple(range(2, 10)), numticks=8))
    axis.set_minor_formatter(NullFormatter())
