"""A run at a glance: load, fleet size and latency on one time axis, and any loss of availability or fault tolerance."""

from __future__ import annotations

from typing import Any

import numpy as np
import polars as pl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.ticker import MaxNLocator

from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.figures.health import Part, site_parts, tolerance_parts
from eraft_analysis.plots.figures.windows import goodput_label, log_milliseconds, percentiles, rate_axis
from eraft_analysis.plots.timeline import timeline
from eraft_analysis.traces import bins
from eraft_analysis.traces.fleet import fleet_sizes, time_averages
from eraft_analysis.traces.run import ALL, READS, Run

NAME = "overview"
TITLE = "Load, fleet and latency"

_GOOD: dict[str, Any] = {"color": palette.GOODPUT, "linewidth": 1.2}
_ROLES = {"voters": "voter", "learners": "learner", "secretaries": "secretary", "observers": "observer"}
_PERCENTILES: dict[str, dict[str, Any]] = {
    "p99": {"linewidth": 1.2, "linestyle": (0, (3, 1))},
    "p50": {"linewidth": 0.7},
}
#: More revocations than this would hide the fleet: they become a row of ticks above it.
_MOST_CROSSES = 60


def draw(run: Run) -> Figure:
    """Draw the panels, each with its own legend; the figure's legend names the faults and elections."""
    if run.trace("availability").is_empty() and run.trace("latency_windows").is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("availability"), run.why_empty("latency_windows")])
    parts = [Part("load", "Rate (ops/s)", _load, 1.2), Part("latency", "Latency (ms)", _latency, 1.35)]
    if not run.has_only_operations:
        parts.insert(1, Part("fleet", "Nodes", _fleet, 1.05))
    first = len(parts)
    parts += [*site_parts(run), *tolerance_parts(run)]
    heading = "Load and latency" if run.has_only_operations else TITLE
    made = timeline(run, heading, [part.height for part in parts], rows_of_text=range(first, len(parts)))
    for panel, (title, label, part, _) in zip(made.panels, parts, strict=True):
        handles = part(panel, run, made.clock.seconds)
        frame.panel_title(panel, title)
        panel.set_ylabel(label)
        if handles:
            frame.panel_legend(panel, handles)
        else:
            frame.say_no_data(panel)
            panel.set_yticks([])
    return made.finish()


def _load(panel: Axes, run: Run, unit: float) -> list[Artist]:
    """Both rates are by intended start, so the gap between them is the operations that missed the SLO."""
    rows = bins.rates(run, ALL, bins.printed_width(run))
    if rows.is_empty():
        return []
    offered, good = rows["offered_per_s"], rows["goodput_per_s"]
    handles: list[Artist] = [
        frame.handle("offered", **palette.OFFERED),
        frame.handle(goodput_label(run), **_GOOD),
    ]
    starts, ends = (rows[name].to_numpy() / unit for name in ("start_s", "end_s"))
    (x, low), (_, high) = (frame.with_gaps(starts, ends, rate.to_numpy()) for rate in (good, offered))
    panel.fill_between(x, 0, low, color=palette.GOODPUT, alpha=0.15, linewidth=0)
    missed = "failed or too slow" if run.manifest.slo_ms else "failed"
    handles.append(panel.fill_between(x, low, high, color=palette.FAULT, alpha=0.4, linewidth=0, label=missed))
    frame.series(panel, unit, rows, good, gid="goodput", **_GOOD)
    frame.series(panel, unit, rows, offered, gid="offered", **palette.OFFERED)
    rate_axis(panel)
    return handles


def _fleet(panel: Axes, run: Run, unit: float) -> list[Artist]:
    sizes = fleet_sizes(run)
    roles = sizes.columns[1:]
    if not roles:
        return []
    changed, counts = sizes["at_s"].to_numpy(), sizes.select(roles).to_numpy().T
    edges, heights = np.append(changed, max(run.duration, changed[-1])), counts
    if len(changed) > bins.MOST_PRINTED:
        edges, heights = time_averages(edges, counts, np.linspace(edges[0], edges[-1], bins.MOST_PRINTED + 1))
    handles: list[Artist] = []
    below = np.zeros(heights.shape[1])
    for role, height in zip(roles, heights, strict=True):
        style = {"fill": True, "linewidth": 0, **_area(role)}
        handles.append(panel.stairs(below + height, edges / unit, baseline=below, label=role, gid=role, **style))
        below = below + height
    top = below.max()
    panel.set_ylim(0, top * 1.15)
    panel.yaxis.set_major_locator(MaxNLocator(nbins=4 if frame.is_narrow() else 6, integer=True, steps=[1, 2, 5, 10]))
    revoked = run.trace("revocations", ["at_s"])["at_s"].to_numpy()
    if len(revoked):
        mark: dict[str, Any] = {"marker": "x", "markersize": 5, "markeredgewidth": 1.3}
        # At the size of the fleet just before.
        places = counts.sum(axis=0)[np.maximum(np.searchsorted(changed, revoked) - 1, 0)]
        label = f"revocation ({len(revoked):,})"
        handles.append(Line2D([], [], color=palette.FAULT, linestyle="", label=label, **mark))
        if len(revoked) > _MOST_CROSSES:
            places = np.full(len(revoked), top * 1.08)
            mark = {"marker": "|", "markersize": 5, "markeredgewidth": 0.5}
            handles[-1].set(**mark)
            mark["alpha"] = float(np.clip(500 / len(revoked), 0.05, 1))
        panel.plot(revoked / unit, places, color=palette.FAULT, linestyle="", gid="revocation", zorder=3, **mark)
    return handles


def _area(name: str) -> dict[str, Any]:
    if name in _ROLES:
        return {"facecolor": palette.ROLES[_ROLES[name]]}
    colour, hatch = palette.STATES[name]
    return {"facecolor": colour, "edgecolor": theme.GREY, "hatch": hatch}


def _latency(panel: Axes, run: Run, unit: float) -> list[Artist]:
    handles: list[Artist] = []
    for operation in _most_frequent(run):
        colour = palette.operation(operation)
        rows = percentiles(run, ALL, operation)
        for name, style in _PERCENTILES.items():
            # As in the other figures, p50 is solid and p99 is dashed. Writes differ from reads in grey too.
            if operation not in READS:
                style = style | ({"linestyle": (0, (5, 1, 1, 1))} if name == "p99" else {"alpha": 0.55})
            frame.series(panel, unit, rows, rows[f"{name}_ms"], gid=name, color=colour, **style)
            handles.append(frame.handle(f"{operation} {name}", color=colour, **style))
        limit = run.slo_ms(operation)
        if limit is not None:
            look: dict[str, Any] = palette.SLO | {"linestyle": palette.slo_dash(operation)}
            handles.append(panel.axhline(limit, label=f"{operation} SLO", gid="slo", **look))
    if handles:
        log_milliseconds(panel)
    return handles


def _most_frequent(run: Run) -> list[str]:
    """The kind of read and the kind of write that succeeded most often; the figure `latency` has all kinds."""
    rows = run.trace("latency_windows").filter((pl.col("site") == ALL) & (pl.col("count") > 0))
    counts = dict(rows.group_by("operation").agg((pl.col("count") * pl.col("weight")).sum()).iter_rows())
    kinds = [[name for name in run.operations if name in counts and (name in READS) == read] for read in (True, False)]
    return [max(names, key=counts.__getitem__) for names in kinds if names]
