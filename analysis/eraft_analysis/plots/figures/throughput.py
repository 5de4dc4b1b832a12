"""What the clients asked for, what was done, and what was done in time."""

from __future__ import annotations

from typing import Any

from matplotlib.figure import Figure

from eraft_analysis.plots import frame, palette
from eraft_analysis.plots.figures.windows import goodput_label, latency_windows, rate_axis, shown_sites, span_text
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
    done, rates = bins.throughput(run, ALL, width), bins.rates(run, ALL, width)
    frame.series(above, clock.seconds, rates, rates["offered_per_s"], gid="offered", **palette.OFFERED)
    frame.series(above, clock.seconds, done, done["throughput_per_s"], gid="throughput", **_DONE)
    starts, ends = (rates[name].to_numpy() / clock.seconds for name in ("start_s", "end_s"))
    x, y = frame.with_gaps(starts, ends, rates["goodput_per_s"].to_numpy())
    above.fill_between(x, 0, y, color=palette.GOODPUT, alpha=0.15, linewidth=0)
    frame.series(above, clock.seconds, rates, rates["goodput_per_s"], gid="goodput", **_GOOD)
    handles = [frame.handle(f"throughput (by completion, {span_text(run, windows)} windows)", **_DONE)]
    if not rates.is_empty():
        handles.append(frame.handle("offered (by intended start)", **palette.OFFERED))
        handles.append(frame.handle(goodput_label(run), **_GOOD))
    frame.panel_title(above, "all sites")
    above.set_ylabel("Rate (ops/s)")
    rate_axis(above)
    if sites:
        below = made.panels[1]
        for site in sites:
            rows = bins.rates(run, site, width)
            style = {**palette.site_line(run.site_numbers[site]), "linewidth": 1.0}
            frame.series(below, clock.seconds, rows, rows["goodput_per_s"], **style)
            handles.append(frame.handle(f"goodput, {site}", **style))
        frame.panel_title(below, "goodput by client site")
        below.set_ylabel("Rate (ops/s)")
        rate_axis(below)
    return made.finish(handles, "Rates")
