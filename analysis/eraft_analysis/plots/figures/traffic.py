"""Where the bottleneck is: what each node sends and how busy it is, with the leader's share drawn thick."""

from __future__ import annotations

from typing import Any

import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.ticker import FuncFormatter

from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.timeline import timeline
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import Run

NAME = "traffic"
TITLE = "Egress and CPU of the nodes over time"

_LEADER: dict[str, Any] = {"linewidth": 2.6, "alpha": 0.55}
_STATISTICS: dict[str, dict[str, Any]] = {"median": {"linewidth": 1.4}, "maximum": {"linewidth": 0.7, "alpha": 0.55}}

#: The nodes that send most are drawn; the rest would hide them.
_MOST_NODES = 7
#: With more learners, secretaries and observers than this at one time, they get panels of their own.
_SMALL_FLEET = 20
_IS_FLEET = pl.col("role").is_in(["learner", "secretary", "observer"])
_COLUMNS = ["start_s", "end_s", "node", "site", "role", "bytes_out", "cpu_busy_ratio", "weight"]


def draw(run: Run) -> Figure | None:
    """Draw egress above and CPU below, a line per node; no figure at all when the run did not record traffic."""
    rows = run.trace("traffic", _COLUMNS)
    if rows.is_empty():
        if not run.has("traffic"):
            return None
        return frame.without_data(run, TITLE, [run.why_empty("traffic")])
    is_large = (rows.group_by("start_s").agg(fleet=_IS_FLEET.sum())["fleet"] > _SMALL_FLEET).any()
    made = timeline(run, TITLE, [1.1] * 4 if is_large else [1.6, 1.6])
    above, below = made.panels[:2]
    if is_large:
        _fleet(made.panels[2], made.panels[3], run, made.clock.seconds, rows)
        rows = rows.filter(~_IS_FLEET)
    nodes, left_out = _busiest(rows)
    handles = []
    for number, node in enumerate(nodes):
        part = _binned(run, rows.filter(pl.col("node") == node))
        led = part.filter(pl.col("role") == "leader")
        style = {**theme.line_style(number), "linewidth": 0.9}
        for panel, column in ((above, "egress"), (below, "cpu_busy_ratio")):
            frame.series(panel, made.clock.seconds, part, part[column], gid="node", **style)
            frame.series(panel, made.clock.seconds, led, led[column], gid="leader", **_LEADER, color=style["color"])
        handles.append(frame.handle(node, **style))
    handles.append(Line2D([], [], **_LEADER, color=theme.GREY, label="thick: while leader"))
    if left_out:
        handles.append(Line2D([], [], linestyle="", label=f"{left_out} nodes that send less are left out"))
    _label(above, below, "voter {}" if is_large else "{}")
    return made.finish(handles, "Voters" if is_large else "Nodes")


def _fleet(above: Axes, below: Axes, run: Run, unit: float, rows: pl.DataFrame) -> None:
    """Draw the median and the maximum over the nodes of each role and site; of each role, if those are too many."""
    values = pl.col("bytes_out", "cpu_busy_ratio")
    kinds = rows.select("role", "site").unique().filter(_IS_FLEET)
    keys = ["role", "site"] if len(kinds) <= _MOST_NODES else ["role"]
    windows = rows.group_by(*keys, "start_s", "end_s", "weight").agg(
        pl.len(), median=pl.struct(values.median()), maximum=pl.struct(values.max())
    )
    handles = []
    for number, (key, same) in enumerate(windows.filter(_IS_FLEET).sort(keys).group_by(keys, maintain_order=True)):
        name, style = ", ".join(key), theme.line_style(number) | {"color": palette.ROLES[key[0]]}
        for statistic, look in _STATISTICS.items():
            part = _binned(run, same.unnest(statistic))
            for panel, column in ((above, "egress"), (below, "cpu_busy_ratio")):
                frame.series(panel, unit, part, part[column], gid=statistic, label=name, **style, **look)
        handles.append(frame.handle(f"{name} (up to {same['len'].sort()[-1]:,})", **style))
    handles += [Line2D([], [], color=theme.GREY, label=name, **look) for name, look in _STATISTICS.items()]
    _label(above, below, "fleet {}")
    frame.panel_legend(above, handles)


def _binned(run: Run, rows: pl.DataFrame) -> pl.DataFrame:
    part = bins.node_traffic(run, rows, bins.printed_width(run))
    return part.with_columns(egress=part["bytes_out"] * 8 / 1e6 / bins.lengths(run, part))


def _label(above: Axes, below: Axes, title: str) -> None:
    frame.panel_title(above, title.format("egress"))
    above.set_ylabel("Egress (Mbit/s)")
    above.set_ylim(bottom=0)
    frame.panel_title(below, title.format("CPU"))
    below.set_ylabel("CPU busy (%)")
    below.yaxis.set_major_formatter(FuncFormatter(lambda value, _: f"{value * 100:.4g}"))
    below.set_ylim(0, None)


def _busiest(rows: pl.DataFrame) -> tuple[list[str], int]:
    """The nodes that send most, by name, and how many others there are."""
    sums = (
        rows.group_by("node", maintain_order=True)
        .agg((pl.col("bytes_out") * pl.col("weight")).sum())
        .sort(["bytes_out", "node"], descending=[True, False])["node"]
        .to_list()
    )
    return sorted(sums[:_MOST_NODES]), max(0, len(sums) - _MOST_NODES)
