"""What the clients asked for, what was done, and what was done in time."""

from __future__ import annotations

from typing import Any

import polars as pl
from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from eraft_analysis.plots import frame, palette
from eraft_analysis.plots.figures.windows import latency_windows, lengths, rate_axis, shown_sites, span_text
from eraft_analysis.plots.timeline import timeline
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import ALL, Run

NAME = "throughput"
TITLE = "Throughput and goodput over time"

_DONE: dict[str, Any] = {"color": palette.SUCCEEDED, "linewidth": 2.2}
_GOOD: dict[str, Any] = {"color": palette.GOODPUT, "linewidth": 0.9}


def draw(run: Run) -> Figure:
    """Draw the whole system's rates above, and the goodput of each site below."""
    windows = latency_windows(run)
    if windows.is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("latency_windows")])
    sites = shown_sites(run, windows)
    made = timeline(run, TITLE, [1.7, 1.4] if sites else [2.0])
    clock, width = made.clock, bins.printed_width(run)
    above = made.panels[0]
    handles: list[Line2D] = []
    asked = _under_load(run, bins.availability(run, ALL, ALL, width))
    if not asked.is_empty():
        frame.series(
            above, run, clock.seconds, asked, asked["offered"] / lengths(run, asked), gid="offered", **palette.OFFERED
        )
        handles.append(frame.handle(run, "offered (by intended start)", **palette.OFFERED))
    total = _under_load(run, bins.completions(run, ALL, ALL, width))
    frame.series(above, run, clock.seconds, total, total["count"] / lengths(run, total), gid="throughput", **_DONE)
    if not run.has_gaps:
        starts, ends = (total[name].to_numpy() / clock.seconds for name in ("start_s", "end_s"))
        x, y = frame.with_gaps(starts, ends, total["goodput_per_s"].to_numpy())
        above.fill_between(x, 0, y, color=palette.GOODPUT, alpha=0.15, linewidth=0)
    frame.series(above, run, clock.seconds, total, total["goodput_per_s"], gid="goodput", **_GOOD)
    handles += [
        frame.handle(run, f"throughput (succeeded, {span_text(run, windows)} windows)", **_DONE),
        frame.handle(run, "goodput (succeeded within the SLO)" if run.manifest.slo_ms else "goodput", **_GOOD),
    ]
    frame.panel_title(above, "all sites")
    above.set_ylabel("Rate (ops/s)")
    rate_axis(above)
    if sites:
        below = made.panels[1]
        for site in sites:
            rows = _under_load(run, bins.completions(run, site, ALL, width))
            style = {**palette.site_line(run.site_numbers[site]), "linewidth": 1.0}
            frame.series(below, run, clock.seconds, rows, rows["goodput_per_s"], **style)
            handles.append(frame.handle(run, f"goodput, {site}", **style))
        frame.panel_title(below, "goodput by client site")
        below.set_ylabel("Rate (ops/s)")
        rate_axis(below)
    return made.finish(handles, "Rates")


def _under_load(run: Run, rows: pl.DataFrame) -> pl.DataFrame:
    """The few operations that end after the load would look like a drop."""
    return rows.filter(pl.col("start_s") < run.load_end)
