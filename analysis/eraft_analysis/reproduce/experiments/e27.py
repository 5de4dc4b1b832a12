"""E27: the claim on goodput where E26's map says that it holds, and how it depends on the SLO."""

from __future__ import annotations

import numpy as np
import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.design.design import GEO_RAFT, MULTI_RAFT
from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import gain
from eraft_analysis.reproduce.experiment import Experiment, Headline
from eraft_analysis.reproduce.regimes import answers, rules
from eraft_analysis.reproduce.regimes.claims import claims, load_per_usd
from eraft_analysis.reproduce.regimes.curves import Pricing
from eraft_analysis.reproduce.verdicts import NotComparableError, number
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.pooling import share_within
from eraft_analysis.traces.run import ALL

_SLOS_MS = np.geomspace(50, 1000, 40)
_PERCENTILE = 0.95


def _shares(row: Member) -> np.ndarray:
    """Of all operations after the warm-up, those within each SLO."""
    run = row.run
    windows = run.trace("latency_windows").filter(pl.col("start_s") >= run.manifest.warmup_s, site=ALL, operation=ALL)
    counts = run.trace("availability").filter(pl.col("start_s") >= run.manifest.warmup_s, site=ALL, operation=ALL)
    return share_within(windows, _SLOS_MS) * float(counts["ok"].sum()) / float(counts["offered"].sum())


def _load_per_usd(row: Member) -> float:
    return load_per_usd(answers.point_of(row), Pricing(row.number("spot_ratio")))


def _cell(results: Study) -> Study:
    """The runs of the largest cell that both systems passed, with the better shape of Multi-Raft."""
    passed = results.part(row for row in results if row["cell"] and row["load"])
    for variant in sorted(
        {row["variant"] for row in passed}, key=lambda each: -passed.where(variant=each).members[0].number("cell")
    ):
        runs = passed.where(variant=variant)
        rivals = [row for row in runs if row["family"] in rules.BASELINES]
        if rivals and GEO_RAFT in runs.values("family"):
            return runs.where(family=[GEO_RAFT, max(rivals, key=_load_per_usd)["family"]])
    raise NotComparableError("no cell is confirmed")


def _curves(runs: Study) -> dict[str, np.ndarray]:
    """By SLO. Goodput at the 95th percentile is the whole load if that share is within the SLO, and otherwise none."""
    systems = [runs.where(family=GEO_RAFT), runs.part(row for row in runs if row["family"] != GEO_RAFT)]
    ratio = gain(*(_load_per_usd(each.members[0]) for each in systems))
    ours, theirs = (np.mean([_shares(row) for row in each], axis=0) for each in systems)
    return {
        GEO_RAFT: ours,
        MULTI_RAFT: theirs,
        "operations within the SLO": ratio * ours / np.where(theirs > 0.01, theirs, np.nan),
        "at the 95th percentile": np.where(theirs >= _PERCENTILE, ratio * (ours >= _PERCENTILE), np.nan),
    }


def _draw(results: Study) -> Figure:
    runs = _cell(results)
    numbers = (figures.SYSTEMS[GEO_RAFT], figures.SYSTEMS[MULTI_RAFT], *figures.OTHERS)
    lines = [Series(name, "line", _SLOS_MS, y, n) for n, (name, y) in zip(numbers, _curves(runs).items(), strict=True)]
    panels = [
        Panel("", "SLO (ms)", label, series, x_log=True, x_ticks=(50, 100, 200, 400, 1000))
        for label, series in (
            ("Share within the SLO", lines[:2]),
            ("Ratio of goodput per USD", [*lines[2:], Series.rule("published", y=rules.GOODPUT)]),
        )
    ]
    return figures.figure(f"E27: goodput by SLO, at {runs.members[0]['cell']} machines' worth", runs, panels)


def _table(results: Study) -> list[list[str]]:
    found = _curves(_cell(results))
    rows = zip(_SLOS_MS, *found.values(), strict=True)
    return [["slo_ms", *found], *([number(None if np.isnan(value) else value) for value in row] for row in rows)]


EXPERIMENT = Experiment(
    id="E27",
    title="Goodput of a large fleet",
    claims=claims("goodput", "goodput at equal cost with a large fleet, geo-raft / Multi-Raft"),
    shares="E26",
    draw=_draw,
    table=_table,
    headline=Headline(
        "9 times the goodput: a large fleet",
        "At the 95th percentile and for the same price of instances, in the cell with the most writes that the map "
        "puts beyond the contour.",
    ),
)
