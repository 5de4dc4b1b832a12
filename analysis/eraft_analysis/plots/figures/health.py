"""The panels that a run gets only if something went wrong in it: the outages of each site, and the fault tolerance."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.lines import Line2D
from matplotlib.patches import Patch

from eraft_analysis.plots import boxes, frame, palette, theme
from eraft_analysis.plots.figures.windows import MOST_SITES
from eraft_analysis.traces import tolerance
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.totals import Totals

_SERVED: dict[str, Any] = {"facecolor": (palette.SUCCEEDED, 0.45), "linewidth": 0}
_LEVEL: dict[str, Any] = {"color": palette.ROLES["leader"], "linewidth": 1.3}
_NO_QUORUM: dict[str, Any] = {"color": palette.FAULT, "linewidth": 4}
_NAME: dict[str, Any] = {"va": "center_baseline", "zorder": 4, "bbox": {"color": "white", "alpha": 0.8, "pad": 0.3}}
_BAR = 0.8
_MOST_TICKS = 4
#: Of a site's name, in inches.
_LONGEST_NAME = 1.1


class Part(NamedTuple):
    """A panel over time. `draw` takes the seconds of the axis's unit, and returns the entries of its legend."""

    title: str
    label: str
    draw: Callable[[Axes, Run, float], list[Artist]]
    height: float


def site_parts(run: Run) -> list[Part]:
    """The panel of the sites' outages, if there are any."""
    if run.trace("site_outages").is_empty():
        return []
    count = len(Totals(run).sites)
    title = "availability by site" + f" (the worst {MOST_SITES} of {count})" * (count > MOST_SITES)
    return [Part(title, "", _sites, 0.2 * min(count, MOST_SITES) + 0.12)]


def tolerance_parts(run: Run) -> list[Part]:
    """The panel of the fault tolerance, if it changes."""
    return [Part("fault tolerance", "Voters", _tolerance, 0.7)] if tolerance.changes(run) else []


def _sites(panel: Axes, run: Run, unit: float) -> list[Artist]:
    """A bar for each site, with the outages of reads in its upper half and those of writes in the lower."""
    times, outages = Totals(run).sites, run.trace("site_outages")
    worst = sorted(times, key=lambda site: -times[site].any)[:MOST_SITES]
    sites = [site for site in times if site in worst]
    name: dict[str, Any] = _NAME | {"transform": panel.get_yaxis_transform()}
    for row, site in enumerate(sites):
        whole = (run.start / unit, row - _BAR / 2, run.load_end / unit, row + _BAR / 2)
        boxes.draw(panel, [whole], zorder=2, gid="served", **_SERVED)
        for kind, top in (("read", row - _BAR / 2), ("write", row)):
            spans = outages.filter(site=site, kind=kind).select("start_s", "end_s").rows()
            # The edge keeps an outage of seconds visible among hours.
            look: dict[str, Any] = {"color": palette.operation(kind), "linewidth": 0.5, "zorder": 3}
            bars = [(start / unit, top, end / unit, top + _BAR / 2) for start, end in spans]
            boxes.draw(panel, bars, gid="site-outage", label=f"{site} {kind}", **look)
        # As a tick label, a name would narrow all panels.
        text = frame.shorten(site, _LONGEST_NAME, theme.SMALLEST_TEXT)
        panel.text(0.008, row, text, fontsize=frame.scaled(theme.SMALLEST_TEXT), **name)
    panel.set_yticks([])
    panel.set_ylim(len(sites) - 0.4, -0.6)
    lost = [Patch(facecolor=palette.operation(kind), label=f"{kind} outage") for kind in ("read", "write")]
    return [Patch(label="served", **_SERVED), *lost]


def _tolerance(panel: Axes, run: Run, unit: float) -> list[Artist]:
    """A step line, with the loss of the quorum one step below 0."""
    spans = np.array(tolerance.changes(run))
    times, levels = spans[:, :2] / unit, spans[:, 2].astype(int)
    panel.plot(times.ravel(), levels.repeat(2), gid="tolerance", zorder=3, **_LEVEL)
    several = run.trace("tolerance", ["group"])["group"].n_unique() > 1
    handles: list[Artist] = [Line2D([], [], label="may fail" + " in the worst group" * several, **_LEVEL)]
    lost = levels == tolerance.NO_QUORUM
    if lost.any():
        panel.hlines(levels[lost], times[lost, 0], times[lost, 1], gid="no-quorum", zorder=4, **_NO_QUORUM)
        handles.append(Line2D([], [], label="no quorum", solid_capstyle="butt", **_NO_QUORUM))
    low, high = min(levels.min(), 0), max(levels.max(), 1)
    panel.set_yticks(range(0, high + 1, 1 + high // _MOST_TICKS))
    panel.set_ylim(low - 0.35, high + 0.35)
    return handles
