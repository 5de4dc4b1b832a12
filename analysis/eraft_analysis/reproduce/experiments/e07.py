"""E7 and E8: read and write latency over 50 days, figure 7 of the Whitewater manuscript."""

from __future__ import annotations

from functools import partial

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots.charts import references
from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import FAIR, FIGURE, PAPER, Claim, Experiment
from eraft_analysis.reproduce.verdicts import plotted
from eraft_analysis.results.study import Study

#: Each baseline's median over Whitewater's, read off the figure and averaged over its three sizes.
_PUBLISHED = {"read": {"Raft": 5.6, "Multi-Raft": 1.9}, "write": {"Raft": 3.2, "Multi-Raft": 1.8}}
_SUFFIXES = {FAIR: "", PAPER: "-paper"}


def _median(kind: str, design: str) -> Measure:
    return mean_of(lambda row: row.number(f"{kind}_p50_ms"), design=design)


def _draw(name: str, kind: str, results: Study) -> Figure:
    panels = []
    for mode, suffix in _SUFFIXES.items():
        lines = []
        for system in ("raft", "multi-raft", "geo-raft"):
            runs = results.where(design=system + suffix)
            epochs = pl.concat(row.run.trace("epochs", ["start_s", f"{kind}_p50_ms"]) for row in runs)
            starts, medians = epochs.group_by("start_s").mean().sort("start_s").to_numpy().T
            lines.append(Series(system, "line", starts / 86400, medians, figures.SYSTEMS[system]))
        lines += [*references.slo(results, kind), *references.warm_up(results.runs[0].warm_up, 86400)]
        panels.append(Panel(mode, "Day", "Median (ms), mean over seeds", lines))
    return figures.figure(f"{name}: {kind} latency over 50 days", results, panels, "System")


def _experiment(name: str, kind: str, shares: str | None) -> Experiment:
    claims = tuple(
        Claim(
            f"median {kind} latency, {baseline} / geo-raft",
            f"{ratio:g}",
            Comparison(
                _median(kind, f"geo-raft{suffix}"),
                _median(kind, baseline.lower() + suffix),
                reduction,
                plotted(ratio),
                "ms",
            ),
            mode,
            FIGURE,
        )
        for baseline, ratio in _PUBLISHED[kind].items()
        for mode, suffix in _SUFFIXES.items()
    )
    return Experiment(name, f"{kind.capitalize()} latency over 50 days", claims, partial(_draw, name, kind), shares)


EXPERIMENTS = (_experiment("E7", "read", None), _experiment("E8", "write", "E7"))
