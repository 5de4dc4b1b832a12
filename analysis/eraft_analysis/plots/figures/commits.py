"""How long leaders waited for a majority, against the round trip to it: what replication costs beyond distance."""

from __future__ import annotations

import numpy as np
from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from eraft_analysis.plots import frame, theme
from eraft_analysis.traces.commits import commits, quorum_setting
from eraft_analysis.traces.run import Run

NAME = "commits"
TITLE = "Commit latency at the leader, on the wire"


def draw(run: Run) -> Figure | None:
    """Draw the distribution for each leader; no figure for a run whose messages were not read from packets."""
    if not run.has("wire"):
        return None
    rows, size = commits(run), quorum_setting(run)
    quorum = f"quorum of {size}" if size else "majority"
    if rows.is_empty():
        is_bare = run.trace("wire").is_empty()
        reason = (
            run.why_empty("wire")
            if is_bare
            else f"wire.csv shows no entry that a {quorum} acknowledged after the warm-up"
        )
        return frame.without_data(run, TITLE, [reason])
    made = frame.figure(run, TITLE, height=2.9)
    panel = made.subplots()
    handles = []
    for number, ((leader,), part) in enumerate(rows.group_by("leader", maintain_order=True)):
        values = part["latency_ms"].sort().to_numpy()
        style = theme.line_style(number)
        # From 0, or the first step would be missing, and with it all of a leader that committed once.
        panel.step(
            np.append(values[0], values), np.arange(len(values) + 1) / len(values), where="post", gid="cdf", **style
        )
        handles.append(Line2D([], [], label=f"{leader} (n = {len(values):,})", **style))
        trip = part["rtt_ms"].median()
        if isinstance(trip, float):
            line = panel.axvline(trip, color=theme.colour(number), linewidth=0.6, dashes=(12, 4), gid="rtt")
            line.set_label(f"round trip to its nearest {quorum}: {trip:,.1f} ms")
            handles.append(line)
    # The slowest would leave no room for all others.
    panel.set_xlim(right=1.05 * max([rows["latency_ms"].quantile(0.99) or 0, *rows["rtt_ms"].drop_nulls().unique()]))
    panel.set_ylim(0, 1.005)
    panel.set_xlabel(f"Time from first send to acknowledgement by a {quorum} (ms)")
    panel.set_ylabel("Share of batches")
    frame.legend(made, handles, "Leader")
    return made
