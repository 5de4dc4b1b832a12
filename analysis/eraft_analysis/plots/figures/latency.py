"""Latency over time: the median and the 99th percentile of each operation, all sites together."""

from __future__ import annotations

from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.figures.windows import (
    PERCENTILES,
    latency_windows,
    log_milliseconds,
    percentile_lines,
    span_text,
)
from eraft_analysis.plots.timeline import timeline
from eraft_analysis.traces.run import ALL, Run

NAME = "latency"
TITLE = "Latency over time"


def draw(run: Run) -> Figure:
    """Draw a panel per operation on one logarithmic axis."""
    windows = latency_windows(run)
    if windows.is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("latency_windows")])
    operations = run.operations
    made = timeline(run, TITLE, [1.35 if len(operations) > 1 else 2.2] * len(operations))
    handles = percentile_handles(span_text(run, windows))
    for panel, operation in zip(made.panels, operations, strict=True):
        panel.sharey(made.panels[0])
        percentile_lines(panel, run, ALL, operation, made.clock)
        frame.panel_title(panel, operation)
        panel.set_ylabel("Latency (ms)")
        handles += slo_line(panel, run.slo_ms(operation))
    log_milliseconds(made.panels[0])
    return made.finish(handles, "Percentiles")


def slo_line(panel: Axes, limit_ms: float | None) -> list[Line2D]:
    """Draw the limit that the run sets for an operation, if it sets one."""
    if limit_ms is None:
        return []
    return [panel.axhline(limit_ms, label="SLO", gid="slo", **palette.SLO)]


def percentile_handles(window: str) -> list[Line2D]:
    """The legend's entries for the two percentiles, which have the colour of their panel's operation."""
    labels = {"p50_ms": f"p50 in {window} windows", "p99_ms": "p99"}
    return [frame.handle(label, color=theme.GREY, **PERCENTILES[column]) for column, label in labels.items()]
