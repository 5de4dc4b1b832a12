"""E12: six months without losing anything."""

from __future__ import annotations

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import ABSTRACT, Claim, Experiment, Headline
from eraft_analysis.reproduce.experiments.traces import failed_checks
from eraft_analysis.reproduce.runs import column_mean
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError
from eraft_analysis.results.study import Study

_DAYS = 180


def _lost(results: Study) -> Finding:
    found = failed_checks(results)
    if found.why is not None:
        return found
    for row in results:
        if row.run.load_end < _DAYS * 86400:
            raise NotComparableError(f"{row.name} is shorter than {_DAYS} days")
    revocations, simulated, unavailable = (
        column_mean(results, name).mean for name in ("revocations", "simulated_s", "unavailable_ms")
    )
    note = f"per run: {revocations:.0f} revocations, {simulated / 60:.0f} minutes simulated in full"
    return Finding(found.ours, note=f"{note}, {unavailable / 1000:.0f} s unavailable")


def _draw(results: Study) -> Figure:
    shares, revocations = [], []
    for number, row in enumerate(results):
        rows = row.run.trace("epochs", ["start_s", "ok", "offered", "revocations"]).filter(pl.col("offered") > 0)
        days = rows["start_s"].to_numpy() / 86400
        shares.append(Series(row["seed"], "line", days, (rows["ok"] / rows["offered"]).to_numpy(), number))
        revocations.append(Series(row["seed"], "line", days, rows["revocations"].to_numpy().cumsum(), number))
    panels = [Panel("", "Day", "Share that succeeded", shares), Panel("", "Day", "Revocations", revocations)]
    return figures.figure("E12: six months", results, panels, "Seed")


EXPERIMENT = Experiment(
    id="E12",
    title="Six months",
    claims=(Claim("share of runs that lost a write, broke a check or crashed", "0", _lost, source=ABSTRACT),),
    headline=Headline(
        "Six months without data loss",
        "This tests eraft's implementation in a sampled simulation with 1 GB of state, not the authors' deployment. "
        "It has no baseline, and so only one mode.",
    ),
    draw=_draw,
)
