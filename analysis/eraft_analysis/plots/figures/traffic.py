"""Where the bottleneck is: what each node sends and how busy it is, with the leader's share drawn thick."""

from __future__ import annotations

from typing import Any

import polars as pl
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.ticker import FuncFormatter

from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.figures.windows import lengths
from eraft_analysis.plots.timeline import timeline
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import Run

NAME = "traffic"
TITLE = "Egress and CPU of the nodes over time"

_LEADER: dict[str, Any] = {"linewidth": 2.6, "alpha": 0.55}

#: The nodes that send most are drawn; the rest would hide them.
_MOST_NODES = 7


def draw(run: Run) -> Figure | None:
    """Draw egress above and CPU below, a line per node; no figure at all when the run did not record traffic."""
    rows = run.trace("traffic", ["start_s", "end_s", "node", "role", "bytes_out", "cpu_busy_ratio", "weight"])
    if rows.is_empty():
        if not run.has("traffic"):
            return None
        return frame.without_data(run, TITLE, [run.why_empty("traffic")])
    nodes, left_out = _busiest(rows)
    made = timeline(run, TITLE, [1.6, 1.6])
    above, below = made.panels
    handles = []
    for number, node in enumerate(nodes):
        part = bins.node_traffic(run, rows.filter(pl.col("node") == node), bins.printed_width(run))
        part = part.with_columns((part["bytes_out"] * 8 / 1e6 / lengths(run, part)).alias("egress"))
        led = part.filter(pl.col("role") == "leader")
        style = {**theme.line_style(number), "linewidth": 0.9}
        for panel, column in ((above, "egress"), (below, "cpu_busy_ratio")):
            frame.series(panel, run, made.clock.seconds, part, part[column], gid="node", **style)
            frame.series(
                panel, run, made.clock.seconds, led, led[column], gid="leader", **_LEADER, color=style["color"]
            )
        handles.append(frame.handle(run, node, **style))
    handles.append(Line2D([], [], **_LEADER, color=theme.GREY, label="thick: while leader"))
    if left_out:
        handles.append(Line2D([], [], linestyle="", label=f"{left_out} nodes that send less are left out"))
    frame.panel_title(above, "egress")
    above.set_ylabel("Egress (Mbit/s)")
    above.set_ylim(bottom=0)
    frame.panel_title(below, "CPU")
    below.set_ylabel("CPU busy (%)")
    below.yaxis.set_major_formatter(FuncFormatter(lambda value, _: f"{value * 100:.4g}"))
    below.set_ylim(0, None)
    return made.finish(handles, "Nodes")


def _busiest(rows: pl.DataFrame) -> tuple[list[str], int]:
    """The nodes that send most, by name, and how many others there are."""
    sums = (
        rows.group_by("node", maintain_order=True)
        .agg((pl.col("bytes_out") * pl.col("weight")).sum())
        .sort(["bytes_out", "node"], descending=[True, False])["node"]
        .to_list()
    )
    return sorted(sums[:_MOST_NODES]), max(0, len(sums) - _MOST_NODES)
