"""Latency over time, site by site: a row of panels per operation, a column per site of the clients."""

from __future__ import annotations

from matplotlib.figure import Figure
from matplotlib.ticker import MaxNLocator

from eraft_analysis.plots import frame
from eraft_analysis.plots.figures.latency import percentile_handles, slo_line
from eraft_analysis.plots.figures.windows import (
    latency_windows,
    log_milliseconds,
    percentile_lines,
    shown_sites,
    span_text,
)
from eraft_analysis.plots.timeline import Clock, event_handles, legend_title, tint
from eraft_analysis.traces.run import Run

NAME = "latency-by-site"
TITLE = "Latency over time by client site"

#: Panels per row; more sites wrap to further rows.
_COLUMNS = 4


def draw(run: Run) -> Figure:
    """Draw a grid of small panels on shared axes."""
    windows = latency_windows(run)
    sites = shown_sites(run, windows)
    if windows.is_empty() or not sites:
        return frame.without_data(run, TITLE, [run.why_empty("latency_windows")])
    clock = Clock.of(run.shown)
    across = min(len(sites), 2 if frame.is_narrow() else _COLUMNS)
    blocks = [sites[place : place + across] for place in range(0, len(sites), across)]
    rows = [(operation, block) for block in blocks for operation in run.operations]
    made = frame.figure(run, TITLE, height=1.15 * len(rows) + 1.1)
    grid = made.subplots(len(rows), across, sharex=True, sharey=True, squeeze=False)
    handles = percentile_handles(span_text(run, windows))
    for row, (operation, block) in enumerate(rows):
        for column in range(across):
            panel = grid[row, column]
            if column >= len(block):
                panel.set_visible(False)
                continue
            site = block[column]
            percentile_lines(panel, run, site, operation, clock)
            tint(panel, run, clock)
            handles += slo_line(panel, run.slo_ms(operation))
            size = frame.full_width() / across - 0.35
            frame.panel_title(panel, f"{frame.shorten(site, size / 1.15, 8)}, {operation}")
            if row == len(rows) - 1 or column >= len(rows[row + 1][1]):
                panel.tick_params(labelbottom=True)
                panel.set_xlabel(f"Time ({clock.unit})")
        grid[row, 0].set_ylabel("Latency (ms)")
    first = grid[0, 0]
    log_milliseconds(first)
    first.set_xlim(run.start / clock.seconds, run.duration / clock.seconds)
    first.xaxis.set_major_locator(MaxNLocator(nbins=4, steps=clock.steps, prune="upper"))
    events = event_handles(run)
    frame.legend(made, [*handles, *events], legend_title("Percentiles", events))
    return made
