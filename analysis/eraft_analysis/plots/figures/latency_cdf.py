"""How latency is distributed: a panel per operation, a line per site of the clients."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
import polars as pl
from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from eraft_analysis.plots import frame, palette
from eraft_analysis.plots.figures.windows import log_numbers
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.totals import weighted_percentiles

NAME = "latency-cdf"
TITLE = "Latency distribution by operation and client site"

#: Where a line has its points: evenly in the body, and closer in the tail.
_SHARES = np.concatenate((np.linspace(0, 0.99, 397), np.linspace(0.99, 1, 201)[1:]))

_COLUMNS = 3


def draw(run: Run) -> Figure:
    """Draw the empirical distribution of the successful operations after the warm-up."""
    rows = run.counted_operations(["site", "operation", "latency_ms", "outcome", "weight"])
    rows = rows.filter(outcome="ok").drop("outcome")
    if rows.is_empty():
        is_empty = run.trace("latency", ["outcome"]).is_empty()
        reason = run.why_empty("latency") if is_empty else "no operation succeeded after the warm-up"
        return frame.without_data(run, TITLE, [reason])
    curves = _curves(rows)
    operations = _ordered(run.operations, [operation for operation, _ in curves])
    sites = _ordered(run.sites, [site for _, site in curves])
    across = min(len(operations), 1 if frame.is_narrow() else _COLUMNS)
    down = -(-len(operations) // across)
    made = frame.figure(run, TITLE, height=(1.7 if frame.is_narrow() else 2.15) * down + 0.85)
    grid = made.subplots(down, across, sharex=True, sharey=True, squeeze=False)
    styles = {site: palette.site_line(run.site_numbers.get(site, number)) for number, site in enumerate(sites)}
    handles = [Line2D([], [], label=site, **style) for site, style in styles.items()]
    for number, panel in enumerate(grid.flat):
        if number >= len(operations):
            panel.set_visible(False)
            continue
        operation = operations[number]
        count = 0
        for site in sites:
            if (operation, site) not in curves:
                continue
            values, size = curves[operation, site]
            count += size
            panel.step(values, _SHARES, where="post", gid="cdf", **styles[site])
        limit = run.slo_ms(operation)
        if limit is not None:
            handles.append(panel.axvline(limit, label="SLO", **palette.SLO))
        frame.panel_title(panel, f"{operation} (n = {count:,}{', weighted' if run.is_weighted else ''})")
        panel.xaxis.set_tick_params(labelbottom=number + across >= len(operations))
        if number + across >= len(operations):
            panel.set_xlabel("Latency (ms)")
        if number % across == 0:
            panel.set_ylabel("Share of successes")
    first = grid.flat[0]
    first.set_xscale("log")
    log_numbers(first.xaxis)
    first.set_ylim(0, 1.005)
    first.set_yticks([0, 0.25, 0.5, 0.75, 0.9, 0.99], ["0", "0.25", "0.50", "0.75", "0.90", "0.99"])
    frame.legend(made, handles, "Client site")
    return made


def _curves(rows: pl.DataFrame) -> dict[tuple[str, str], tuple[np.ndarray, int]]:
    """The latency in ms at each share, and the number of operations, for each operation and site."""
    curves = {}
    for (operation, site), part in rows.group_by(["operation", "site"], maintain_order=True):
        curves[operation, site] = (weighted_percentiles(part, _SHARES), len(part))
    return curves


def _ordered(known: Sequence[str], found: Sequence[str]) -> list[str]:
    """The names that were found, in the known order, then those not known."""
    present = dict.fromkeys(found)
    return [name for name in known if name in present] + sorted(name for name in present if name not in known)
