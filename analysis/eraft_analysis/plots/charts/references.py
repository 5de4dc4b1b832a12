"""What results are read against: the offered load and the SLO."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from eraft_analysis.plots import palette, theme
from eraft_analysis.plots.charts.model import Mark, Series
from eraft_analysis.results.study import Study

#: Loads that differ by less than this share, on average over the axis, are drawn as one.
_SAME_LOAD = 0.02


def offered(loads: Sequence[Series], mark: Mark = "reference") -> list[Series]:
    """One grey series if the loads of these series agree; otherwise each in its own colour."""
    loads = [Series(one.name, mark, one.x, one.y, one.number, is_guide=True) for one in loads if one.has_values]
    if not loads:
        return []
    x = np.unique(np.concatenate([one.x for one in loads]))
    rows = np.full((len(loads), len(x)), np.nan)
    for row, one in zip(rows, loads, strict=True):
        row[np.searchsorted(x, one.x)] = one.y
    known = np.isfinite(rows).sum(axis=0)
    mean = np.nansum(rows, axis=0) / np.where(known, known, np.nan)
    # Over many points, differences with a sign tell another load from the noise of random arrivals.
    parts = np.array_split(np.arange(len(x)), min(len(x), 10) if mark == "reference" else len(x))
    gaps = sum(np.abs(np.nansum((rows - mean)[:, part], axis=1)) for part in parts)
    if np.max(gaps) <= _SAME_LOAD * np.nansum(mean):
        return [Series("offered", mark, x, mean, is_guide=True)]
    entry = "offered (in its series' colour)"
    return [replace(one, name=f"offered, {one.name}", colour=theme.colour(one.number), entry=entry) for one in loads]


def slo(study: Study, operation: str, is_vertical: bool = False, is_guide: bool = True) -> list[Series]:
    """A line at an operation's SLO, if the runs that have one agree."""
    limits = {limit for run in study.runs if (limit := run.slo_ms(operation)) is not None}
    if len(limits) != 1:
        return []
    (limit,) = limits
    rule = Series.rule("SLO", x=limit) if is_vertical else Series.rule("SLO", y=limit)
    return [replace(rule, slo_dash=palette.SLO["linestyle"], is_guide=is_guide)]


def slos(study: Study, operations: Sequence[str]) -> list[Series]:
    """The lines of a panel that has a kind of read and a kind of write."""
    found = {name: rule for name in operations for rule in slo(study, name)}
    if len(found) == len(operations) and len({rule.y[0] for rule in found.values()}) == 1:
        return [*found.values()][:1]
    return [replace(rule, name=f"{name} SLO", slo_dash=palette.slo_dash(name)) for name, rule in found.items()]
