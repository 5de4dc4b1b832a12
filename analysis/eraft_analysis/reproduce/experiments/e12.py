"""E12: six months without losing anything."""

from __future__ import annotations

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots import frame, theme
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.experiment import ABSTRACT, Claim, Experiment, Headline
from eraft_analysis.reproduce.experiments.traces import failed_checks
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError
from eraft_analysis.results.rows import Results

_DAYS = 180


def _lost(results: Results) -> Finding:
    found = failed_checks(results)
    if found.why is not None:
        return found
    for row in results:
        if row.traces.load_end < _DAYS * 86400:
            raise NotComparableError(f"{row['run']} is shorter than {_DAYS} days")
    revocations, simulated, unavailable = (
        results.mean(name).mean for name in ("revocations", "simulated_s", "unavailable_ms")
    )
    note = f"per run: {revocations:.0f} revocations, {simulated / 60:.0f} minutes simulated in full"
    return Finding(found.ours, note=f"{note}, {unavailable / 1000:.0f} s unavailable")


def _draw(results: Results) -> Figure:
    made, (left, right) = canvas.figure("E12: six months", results, columns=2)
    style = {"linewidth": 0.6}
    for number, row in enumerate(results):
        rows = row.traces.trace("epochs", ["start_s", "ok", "offered", "revocations"]).filter(pl.col("offered") > 0)
        days = rows["start_s"].to_numpy() / 86400
        left.plot(days, rows["ok"].to_numpy() / rows["offered"].to_numpy(), color=theme.colour(number), **style)
        right.plot(days, rows["revocations"].to_numpy().cumsum(), color=theme.colour(number), **style)
    handles = [
        canvas.Line2D([], [], color=theme.colour(number), label=f"seed {row['seed']}")
        for number, row in enumerate(results)
    ]
    for axes, label in ((left, "Share that succeeded"), (right, "Revocations")):
        axes.set_xlabel("Day")
        axes.set_ylabel(label)
        axes.set_ylim(bottom=0)
    left.set_ylim(top=1.05)
    frame.legend(made, handles)
    return made


EXPERIMENT = Experiment(
    id="E12",
    title="Six months",
    claims=(Claim("share of runs that lost a write, broke a check or crashed", "0", _lost, source=ABSTRACT),),
    headline=Headline(
        "Six months without data loss",
        "This tests eraft's implementation in a sampled simulation under light load, not the authors' deployment. "
        "It has no baseline, and so only one mode.",
    ),
    draw=_draw,
)
