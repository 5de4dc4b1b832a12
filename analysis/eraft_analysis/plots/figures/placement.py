"""Sites against time: voters, witnesses, learners, the leader, leases, the fleet, faults and the policy's actions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

import numpy as np
import polars as pl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import StepPatch

from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.timeline import timeline
from eraft_analysis.traces.placement import Tenure, tenures
from eraft_analysis.traces.run import ALL, Run

NAME = "placement"
TITLE = "Placement"

Span = tuple[float, float]
#: Those with the most changes are shown.
_MOST_SITES = 8
#: A site with more nodes is not divided into single ones.
_MOST_DIVIDED = 10
#: Stacked from the bottom.
_LAYERS: dict[str, theme.FillLook] = {
    "leader": {"facecolor": palette.ROLES["leader"]},
    "other voter": {"facecolor": palette.ROLES["voter"]},
    "voter that is down": {"facecolor": (palette.FAULT, 0.25), "edgecolor": palette.FAULT, "hatch": "xxxxx"},
    "witness": {"facecolor": palette.ROLES["witness"], "edgecolor": "white", "hatch": "|||||"},
    "witness that is down": {"facecolor": (palette.FAULT, 0.25), "edgecolor": palette.FAULT, "hatch": "|||||"},
    "learner": {"facecolor": palette.ROLES["learner"], "edgecolor": "white", "hatch": "/////"},
    "secretary": {"facecolor": palette.ROLES["secretary"], "edgecolor": "white", "hatch": "...."},
    "observer": {"facecolor": palette.ROLES["observer"]},
}
_LEASE, _BUSY = "read lease", "over 75 % of the load"
_ADDS, _REMOVES, _CHANGES, _FAILS = "policy adds", "policy removes", "policy changes a role", "skipped or rejected"
#: With their heights in the margin above the nodes. In one row, a plus would hide a minus or a dot at the same time.
_MARKERS = {_ADDS: ("+", 0.8), _REMOVES: ("_", 0.45), _CHANGES: (".", 0.45), _FAILS: ("x", 0.8)}


def draw(run: Run) -> Figure | None:
    """Draw a panel for each site."""
    if run.has_only_operations:
        return None
    nodes, actions = _tenures(run), _actions(run)
    known = list(dict.fromkeys([*run.sites, *(each.site for each in nodes)]))
    busiest = sorted(known, key=lambda site: -sum(each.site == site for each in nodes))[:_MOST_SITES]
    sites = [site for site in known if site in busiest]
    if not nodes:
        return frame.without_data(run, TITLE, [run.why_empty("membership")])
    counts = [_counts(run, site, nodes) for site in sites]
    peaks = [max(2, int(layers.sum(axis=0).max())) for _, layers in counts]
    heights = [min(1.3, 0.3 + 0.13 * peak) for peak in peaks]
    made = timeline(run, TITLE, heights, tinted=False, rows_of_text=range(len(sites)))
    handles: list[Artist] = []
    for panel, site, (edges, layers), peak in zip(made.panels, sites, counts, peaks, strict=True):
        unit, margin = made.clock.seconds, max(1.2, peak / 6)
        handles += _stack(panel, edges / unit, layers, peak)
        handles += _bars(panel, _leases(run, site) / unit, peak + 0.2 * margin, palette.READ, _LEASE)
        if len(known) > 1:
            handles += _bars(panel, _busy(run, site) / unit, -0.2 * margin, theme.GREY, _BUSY)
        for kind, (marker, row) in _MARKERS.items():
            if times := [at / unit for at, own, place in actions if own == kind and _site_of(place, known) == site]:
                colour = palette.FAULT if kind == _FAILS else theme.BLACK
                look: theme.LineLook = {"marker": marker, "color": colour, "markersize": 4.5, "markeredgewidth": 0.9}
                handles += panel.plot(times, [peak + row * margin] * len(times), ls="", label=kind, **look)
        panel.set_ylim(-0.45 * margin, peak + margin)
        panel.set_yticks([0, peak] if peak < 4 else [0, peak // 2, peak])
        panel.set_ylabel("Nodes")
        frame.panel_title(panel, site)
    order = [*_LAYERS, _LEASE, _BUSY, *_MARKERS]
    title = "Nodes" if sites == known else f"Nodes at {len(sites)} of {len(known)} sites"
    return made.finish(sorted(handles, key=lambda handle: order.index(str(handle.get_label()))), title)


def _tenures(run: Run) -> list[Tenure]:
    rows = (run.whole_trace(name).to_dicts() for name in ("membership", "revocations", "faults", "stops"))
    clipped = (
        replace(each, start=max(each.start, run.start), end=min(each.end, run.duration)) for each in tenures(*rows)
    )
    return [each for each in clipped if each.start < each.end]


def _counts(run: Run, site: str, nodes: Sequence[Tenure]) -> tuple[np.ndarray, np.ndarray]:
    """The times at which a site changes, and between them its number of nodes in each layer."""
    here = [each for each in nodes if each.site == site]
    reigns = [(reign.start, reign.end) for reign in run.reigns if reign.site == site]
    spans = [(run.start, run.duration), *reigns, *((each.start, each.end) for each in here)]
    edges = np.unique(np.clip(spans, run.start, run.duration))

    def count(role: str, is_down: bool = False) -> np.ndarray:
        chosen = (each for each in here if ("witness" if each.is_witness else each.role) == role)
        return _covering(((each.start, each.end) for each in chosen if each.is_down == is_down), edges)

    voters = count("voter")
    leaders = np.minimum(voters, _covering(reigns, edges))
    witnesses = [count("witness"), count("witness", is_down=True)]
    others = [count(role) for role in ("learner", "secretary", "observer")]
    return edges, np.array([leaders, voters - leaders, count("voter", is_down=True), *witnesses, *others])


def _covering(spans: Iterable[Span], edges: np.ndarray) -> np.ndarray:
    """How many spans cover the time from each edge to the next."""
    starts, ends = np.sort(np.reshape(list(spans), (-1, 2)), axis=0).T
    return np.asarray(np.searchsorted(starts, edges[:-1], "right") - np.searchsorted(ends, edges[:-1], "right"))


def _stack(panel: Axes, edges: np.ndarray, layers: np.ndarray, peak: int) -> list[Artist]:
    drawn: list[Artist] = []
    for (name, look), layer, top in zip(_LAYERS.items(), layers, layers.cumsum(axis=0), strict=True):
        if layer.any():
            steps = StepPatch(top, edges, baseline=top - layer, fill=True, linewidth=0, label=name, **look)
            # `stairs` would go through every step to find limits, which are given.
            drawn.append(panel.add_artist(steps))
    panel.grid(axis="y", visible=False)
    for level in range(1, peak if peak <= _MOST_DIVIDED else 0):
        panel.axhline(level, color="white", linewidth=0.8, label="_alone")
    return drawn


def _bars(panel: Axes, spans: np.ndarray, height: float, colour: str, label: str) -> list[Artist]:
    heights = np.full(len(spans), height)
    return [panel.hlines(heights, spans[:, 0], spans[:, 1], colour, linewidth=2.2, label=label)] if len(spans) else []


def _leases(run: Run, site: str) -> np.ndarray:
    rows = run.trace("traffic", ["start_s", "end_s", "site", "lease_grantor"])
    return _spans(run, rows.filter(pl.col("lease_grantor").is_not_null(), site=site))


def _busy(run: Run, site: str) -> np.ndarray:
    rows = run.trace("availability", ["start_s", "end_s", "site", "operation", "offered"]).filter(operation=ALL)
    # The highest count of a window is that of all sites.
    return _spans(run, rows.filter(pl.col("offered") > 0.75 * pl.max("offered").over("start_s"), site=site))


def _spans(run: Run, windows: pl.DataFrame) -> np.ndarray:
    """The starts and ends of the times that windows stand for, skipped time included."""
    rows = windows.sort("start_s")
    merged: list[Span] = []
    for start, end in zip(*run.segments.spans(rows["start_s"].to_numpy(), rows["end_s"].to_numpy()), strict=True):
        first, last = merged.pop() if merged and start <= merged[-1][1] + 1e-6 else (start, end)
        merged.append((first, max(last, end)))
    return np.reshape(merged, (-1, 2))


def _actions(run: Run) -> list[tuple[float, str, str]]:
    """The time, the kind, and the node, zone or site of each action. A replacement has two places."""
    found = []
    rows = run.trace("actions").drop_nulls(["action", "target"]).select("at_s", "action", "target", "outcome")
    for at, action, target, outcome in rows.iter_rows():
        parts = [
            (_ADDS if "@" in target else _REMOVES if action.startswith(("dismiss", "remove")) else _CHANGES, target)
        ]
        if action == "replace-voter":
            parts = list(zip((_REMOVES, _ADDS), target.split(" by "), strict=False))
        elif action == "set-lease-sites":
            parts = [(_CHANGES, site) for site in target.split()]
        has_failed = outcome in ("skipped", "refused")
        found += [(at, _FAILS if has_failed else kind, place.rpartition("@")[2]) for kind, place in parts]
    return found


def _site_of(place: str, sites: Sequence[str]) -> str | None:
    """The names of nodes and zones begin with that of their site."""
    return max((site for site in sites if place.startswith(site)), key=len, default=None)
