"""Which share of the operations succeeded, and when none of a kind did, overall and at each site."""

from __future__ import annotations

from typing import Any

import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.ticker import PercentFormatter

from eraft_analysis.plots import boxes, frame, palette, theme
from eraft_analysis.plots.figures.health import site_parts, tolerance_parts
from eraft_analysis.plots.timeline import Clock, timeline
from eraft_analysis.traces import bins
from eraft_analysis.traces.run import ALL, READS, Run

NAME = "availability"
TITLE = "Availability over time"

_LABEL_SIZE = theme.SMALLEST_TEXT
_SUCCESS: dict[str, Any] = {"color": palette.SUCCEEDED, "linewidth": 1.6}
_WITHIN: dict[str, Any] = {"color": palette.GOODPUT, "linewidth": 1.0, "linestyle": (0, (4, 1))}
_OUTAGE: dict[str, Any] = {"facecolor": (theme.BLACK, 0.30), "edgecolor": "none", "linewidth": 0}


def draw(run: Run) -> Figure:
    """Draw a panel per operation with its outages shaded, and the outages themselves with their causes below."""
    windows = run.trace("availability")
    outages = run.trace("outages").sort("start_s", maintain_order=True)
    if windows.is_empty() and outages.is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("availability"), run.why_empty("outages")])
    operations = run.operations or [ALL]
    kinds = sorted(outages["kind"].unique(maintain_order=True).to_list(), key=lambda kind: (kind not in READS, kind))
    heights = [1.1 if len(operations) > 1 else 1.8] * len(operations) + ([0.18 * len(kinds) + 0.2] if kinds else [])
    # The outages of a single site are those of all.
    parts = [*(site_parts(run) if len(run.sites) > 1 else []), *tolerance_parts(run)]
    rows_of_text = range(len(operations), len(heights) + len(parts))
    made = timeline(run, TITLE, [*heights, *(part.height for part in parts)], rows_of_text=rows_of_text)
    for panel, operation in zip(made.panels, operations, strict=False):
        _ratios(panel, run, bins.availability(run, ALL, operation, bins.printed_width(run)), made.clock)
        _shade(panel, run, outages, operation, made.clock)
        frame.panel_title(panel, operation)
        panel.set_ylabel("Share")
    handles: list[Line2D | Patch] = [frame.handle(label, **style) for _, label, style in _shares(run)]
    if kinds:
        _bars(made.panels[len(operations)], run, outages, kinds, made.clock)
        handles.append(Patch(label="outage: no operation of this type succeeded", **_OUTAGE))
    for panel, part in zip(made.panels[len(heights) :], parts, strict=True):
        frame.panel_title(panel, part.title)
        panel.set_ylabel(part.label)
        frame.panel_legend(panel, part.draw(panel, run, made.clock.seconds))
    return made.finish(handles, "Outcomes")


def concerns(kind: str, operation: str) -> bool:
    """Tell whether an outage of a kind is one of an operation: `read` and `write` stand for all such operations."""
    return kind in (operation, ALL) or kind.rstrip("s") == ("read" if operation in READS else "write")


def _shares(run: Run) -> list[tuple[str, str, dict[str, Any]]]:
    """The column, label and style of each line."""
    shares = [("success_ratio", "succeeded (by intended start)", _SUCCESS)]
    if run.manifest.slo_ms:
        shares.append(("within_slo_ratio", "succeeded within the SLO", _WITHIN))
    return shares


def _ratios(panel: Axes, run: Run, rows: pl.DataFrame, clock: Clock) -> None:
    if rows.is_empty():
        frame.say_no_data(panel)
    else:
        for column, _, style in _shares(run):
            frame.series(panel, clock.seconds, rows, rows[column], gid=column, clip_on=False, zorder=3, **style)
    panel.set_ylim(0, 1)
    panel.set_yticks([0, 0.5, 1])
    panel.yaxis.set_major_formatter(PercentFormatter(1.0, decimals=0))


def _shade(panel: Axes, run: Run, outages: pl.DataFrame, operation: str, clock: Clock) -> None:
    rows = outages.select("kind", "start_s", "end_s").iter_rows()
    spans = [(start / clock.seconds, end / clock.seconds) for kind, start, end in rows if concerns(kind, operation)]
    boxes.shade(panel, spans, zorder=0.6, gid="outage", **_seen(run, _OUTAGE))


def _seen(run: Run, style: dict[str, Any]) -> dict[str, Any]:
    """An outage's style, with an edge in sampled runs: seconds are too narrow to be seen among hours."""
    return {**style, "edgecolor": style["facecolor"], "linewidth": 0.8} if run.is_sampled else style


def _bars(panel: Axes, run: Run, outages: pl.DataFrame, kinds: list[str], clock: Clock) -> None:
    """Draw each outage as a bar in the row of its kind, and its length and cause next to it where they fit."""
    inches = frame.panel_width() / run.shown
    unit = clock.seconds
    for row, kind in enumerate(kinds):
        bars = list(outages.filter(pl.col("kind") == kind).iter_rows(named=True))
        extents = [(bar["start_s"] / unit, row - 0.32, bar["end_s"] / unit, row + 0.32) for bar in bars]
        boxes.draw(panel, extents, gid="outage-bar", **_seen(run, _OUTAGE | {"facecolor": (theme.BLACK, 0.7)}))
        free_from = run.start
        for number, outage in enumerate(bars):
            limit = bars[number + 1]["start_s"] if number + 1 < len(bars) else run.duration
            free_from, label = _beside(outage, free_from, limit, inches)
            if label is not None:
                text, place, side = label
                place /= unit
                panel.text(
                    place,
                    row,
                    text,
                    ha=side,
                    va="center_baseline",
                    fontsize=frame.scaled(_LABEL_SIZE),
                    gid="outage-label",
                )
    panel.set_yticks(range(len(kinds)), kinds)
    panel.set_ylim(len(kinds) - 0.4, -0.6)
    panel.tick_params(axis="y", length=0)
    panel.grid(axis="y", visible=False)
    frame.panel_title(panel, "outages")


def _beside(
    outage: dict[str, Any], free_from: float, limit: float, inches: float
) -> tuple[float, tuple[str, float, str] | None]:
    """Find what can be written next to an outage: its length and cause, or its length alone, to the right or the left.

    Gives from where on the row is free after that, and the text, its place in seconds and its side, if one fits.
    """
    length = f"{outage['duration_s']:.2f} s"
    start, end, pad = outage["start_s"], outage["end_s"], 0.05 / inches
    # Measuring a text is slow, and of many outages few have any room.
    if max(limit - end, start - free_from) < 2 * pad:
        return end, None
    texts = [length]
    if outage["cause"] is not None:
        whole = f"{length}, {outage['cause']}"
        room = (limit - end) * inches / 1.08 - 0.12
        cut = frame.shorten(whole, room, _LABEL_SIZE)
        texts = [frame.shorten(whole, 2.8, _LABEL_SIZE), *([cut] if room > 1.2 else []), length]
    for text in texts:
        width = (frame.text_width(text, _LABEL_SIZE) * 1.08 + 0.1) / inches
        if end + width <= limit:
            return end + width, (text, end + pad, "left")
        if start - width >= free_from:
            return end, (text, start - pad, "right")
    return end, None
