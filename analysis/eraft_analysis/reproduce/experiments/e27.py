"""E27: the claim on goodput in the runs of E30, and how it depends on the SLO."""

from __future__ import annotations

from statistics import fmean

import numpy as np
import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Experiment, Headline
from eraft_analysis.reproduce.headline.claims import GOODPUTS
from eraft_analysis.reproduce.headline.designs import PAPER_PRICES, PERCENTILE, Design, best, designs
from eraft_analysis.reproduce.headline.fairness import GEO_RAFT, LARGE, MULTI_RAFT
from eraft_analysis.reproduce.verdicts import number
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.pooling import share_within
from eraft_analysis.traces.run import ALL

_SLOS_MS = np.geomspace(50, 1000, 40)
_REQUIRED_SHARE = PERCENTILE / 100


def _shares(row: Member) -> np.ndarray:
    """Of all operations after the warm-up, those within each SLO."""
    run = row.run
    windows = run.trace("latency_windows").filter(pl.col("start_s") >= run.manifest.warmup_s, site=ALL, operation=ALL)
    counts = run.trace("availability").filter(pl.col("start_s") >= run.manifest.warmup_s, site=ALL, operation=ALL)
    return share_within(windows, _SLOS_MS) * float(counts["ok"].sum()) / float(counts["offered"].sum())


def _rivals(results: Study) -> list[Design]:
    return [best(designs(results), GOODPUTS[0].fleet(LARGE), system, PAPER_PRICES) for system in (GEO_RAFT, MULTI_RAFT)]


def _curves(rivals: list[Design]) -> dict[str, np.ndarray]:
    """By SLO. Goodput at the 95th percentile is what is within the SLO if that share of all is, and otherwise none."""
    offered = [each.offered_per_s / fmean(each.usd_per_hour().values()) for each in rivals]
    ours, theirs = (np.mean([_shares(row) for row in each.runs], axis=0) for each in rivals)
    ratio = offered[0] * ours / np.where(theirs > 0.01, offered[1] * theirs, np.nan)
    return {
        GEO_RAFT: ours,
        MULTI_RAFT: theirs,
        "operations within the SLO": ratio,
        "at the 95th percentile": np.where(theirs >= _REQUIRED_SHARE, ratio * (ours >= _REQUIRED_SHARE), np.nan),
    }


def _draw(results: Study) -> Figure:
    rivals = _rivals(results)
    numbers = (figures.SYSTEMS[GEO_RAFT], figures.SYSTEMS[MULTI_RAFT], *figures.OTHERS)
    lines = [
        Series(name, "line", _SLOS_MS, y, n) for n, (name, y) in zip(numbers, _curves(rivals).items(), strict=True)
    ]
    panels = [
        Panel("", "SLO (ms)", label, series, x_log=True, x_ticks=(50, 100, 200, 400, 1000))
        for label, series in (
            ("Share within the SLO", lines[:2]),
            ("Ratio of goodput per USD", [*lines[2:], Series.rule("published", y=GOODPUTS[0].published)]),
        )
    ]
    runs = results.part(row for each in rivals for row in each.runs)
    return figures.figure("E27: goodput of a large fleet, by SLO", runs, panels)


def _table(results: Study) -> list[list[str]]:
    found = _curves(_rivals(results))
    rows = zip(_SLOS_MS, *found.values(), strict=True)
    return [["slo_ms", *found], *([number(None if np.isnan(value) else value) for value in row] for row in rows)]


EXPERIMENT = Experiment(
    id="E27",
    title="Goodput at equal cost",
    claims=tuple(claim for quantity in GOODPUTS for claim in quantity.claims),
    shares="headline",
    draw=_draw,
    table=_table,
    headline=Headline(
        "9 times the goodput: a large fleet",
        "At the 95th percentile and for the same price of instances, without writes and with spot instances at a tenth "
        "of the price. The leader crashes, and spot instances are revoked.",
    ),
)
