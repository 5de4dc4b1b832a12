"""Distributions of latency and of the time that elections take, pooled over seeds and weighted."""

from __future__ import annotations

import math
from dataclasses import replace

import numpy as np
import polars as pl

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots import palette
from eraft_analysis.plots.charts import references
from eraft_analysis.plots.charts.model import Chart, Panel, Series, is_wide
from eraft_analysis.plots.charts.view import View
from eraft_analysis.traces.run import Run

#: Latencies are rounded up to powers of this, so a curve has a bounded number of points however many rows there are.
_BUCKET = 1.002
_LEAST_MS = 1e-3
#: Every run has a first election. Only a study of them has this many seeds.
_ENOUGH_FIRST_ELECTIONS = 10
_FAILED = "An operation that did not succeed counts as infinitely slow."


def latency_distribution(view: View) -> Chart:
    """The CDF of each kind of operation."""
    return Chart("Latency distribution", f"{_pooled(view)} {_FAILED}", _latencies(view), legend_title=_legend(view))


def latency_tail(view: View) -> Chart:
    """The complementary CDF on a logarithmic axis."""
    panels = []
    for panel in _latencies(view):
        # The last step, to none at all, is off a logarithmic axis.
        series = [replace(one, y=np.where(one.y < 1, 1 - one.y, np.nan)) for one in panel.series]
        panels.append(replace(panel, series=series, y_label="Share that is slower", y_log=True))
    return Chart("Latency tail", f"{_pooled(view)} {_FAILED}", panels, legend_title=_legend(view))


def election_cdf(view: View) -> Chart:
    """The time without a leader before each election that followed a loss; before the first ones if none did."""
    is_later = any(won.old_leader and won.trigger != "transfer" for run in view.study.runs for won in run.elections)
    series, counts = [], []
    for group in view.groups:
        elections = [
            (won.leaderless_ms, won.weight)
            for run in group.study.runs
            for won in run.elections
            if bool(won.old_leader) == is_later and won.trigger != "transfer"
        ]
        is_recorded = any(run.has("elections") for run in group.study.runs)
        counts.append(f"{group.name}: {len(elections) if is_recorded else 'not recorded'}")
        if elections:
            times, weights = np.array(sorted(elections)).T
            series.append(_cdf(group.name, group.number, times, weights, weights.sum(), len(group.study)))
    if not series:
        is_expected = all(run.reigns or run.is_excerpt or run.has_only_operations for run in view.study.runs)
        raise NothingToDrawError("no election was won", is_expected)
    title = "Time to replace a lost leader" if is_later else "Time to elect the first leader"
    panel = Panel("elections", f"{title} (ms)", "Share of elections", series, x_log=is_wide([s.x for s in series]))
    caption = f"The elections that were won in {view.seeds} ({', '.join(counts)})."
    most = max(len(one.x) - 1 for one in series)
    reason = "no series has more than two elections" if most < 3 else ""
    if not is_later and most < _ENOUGH_FIRST_ELECTIONS:
        reason = "no leader was lost"
    return Chart(title, caption, [panel], legend_title=view.legend_title, degenerate=reason)


def _legend(view: View) -> str:
    return view.legend_title or "client site"


def _pooled(view: View) -> str:
    weighted = ", weighted" if any(run.is_weighted for run in view.study.runs) else ""
    sites = ", by client site" if view.by is None else ""
    return f"The operations of {view.seeds} after the warm-up{weighted}{sites}."


def _latencies(view: View) -> list[Panel]:
    """A panel for each kind of operation, with a curve for each series; for each site if there is only one series."""
    curves: dict[str, list[Series]] = {operation: [] for operation in view.study.operations}
    for group in view.groups:
        counted = [rows for run in group.study.runs if len(rows := _histogram(run))]
        if not counted:
            why = f"{group.study.runs[0].why_empty('latency')} after the warm-up; see record.latency in the spec"
            if len(view.groups) == 1 or not any(len(_histogram(run)) for run in view.study.runs):
                raise NothingToDrawError(why)
            view.study.warn(f"{group.name} has no latency distribution: {why}")
            continue
        rows = pl.concat(counted)
        parts = [(group.name, group.number, rows)]
        if view.by is None:
            sites = group.study.runs[0].site_numbers
            parts = [(site, number, rows.filter(pl.col("site") == site)) for site, number in sites.items()]
        for name, number, part in parts:
            for (operation,), same in part.group_by("operation"):
                ok = same.drop_nulls("bucket").group_by("bucket").agg(pl.col("weight").sum()).sort("bucket")
                x, weights = _BUCKET ** ok["bucket"].to_numpy().astype(float), ok["weight"].to_numpy()
                curve = _cdf(name, number, x, weights, float(same["weight"].sum()), len(counted))
                curves.setdefault(operation, []).append(
                    curve if view.by else replace(curve, colour=palette.site(number))
                )
    known = [one.x for series in curves.values() for one in series if len(one.x)]
    if not known:
        raise NothingToDrawError("no operation succeeded after the warm-up")
    limits = {name: references.slo(view.study, name, is_vertical=True) for name, series in curves.items() if series}
    known += [rule.x for rules in limits.values() for rule in rules]
    ends = np.array([min(x[0] for x in known), max(x[-1] for x in known)])
    return [
        Panel(
            name,
            "Latency (ms)",
            "Share of operations",
            [*(_until(one, ends) for one in curves[name]), *rules],
            x_log=is_wide([ends], 8),
        )
        for name, rules in limits.items()
    ]


def _histogram(run: Run) -> pl.DataFrame:
    """The weight of each site, operation and bucket after the warm-up; failures have no bucket."""
    rows = run.counted_operations(["site", "operation", "latency_ms", "outcome", "weight"])
    bucket = (pl.col("latency_ms").clip(lower_bound=_LEAST_MS).log() / math.log(_BUCKET)).ceil().cast(pl.Int32)
    return (
        rows.lazy()
        .group_by("site", "operation", pl.when(pl.col("outcome") == "ok").then(bucket).alias("bucket"))
        .agg(pl.col("weight").sum())
        .with_columns(pl.col("site", "operation").cast(pl.String))
        .collect(engine="streaming")
    )


def _cdf(name: str, number: int, x: np.ndarray, weights: np.ndarray, total: float, runs: int) -> Series:
    """Steps from 0 at the smallest value."""
    x, y = np.append(x[:1], x), np.append(np.zeros(len(x[:1])), np.cumsum(weights) / total)
    return Series(name, "steps", x, y, number, runs=np.full(len(x), runs))


def _until(curve: Series, ends: np.ndarray) -> Series:
    """A curve that stays below 1 goes on to the end of the axis, so that it shows what never succeeded."""
    if not len(curve.x):
        return replace(curve, x=ends, y=np.zeros(2), runs=None)
    if curve.y[-1] == 1 or curve.runs is None:
        return curve
    x, y, runs = (
        np.append(curve.x, ends[1] * 1.05),
        np.append(curve.y, curve.y[-1]),
        np.append(curve.runs, curve.runs[0]),
    )
    return replace(curve, x=x, y=y, runs=runs)
