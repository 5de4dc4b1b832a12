"""What results are read against: the offered load, the SLO and the warm-up."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from eraft_analysis.plots import palette, theme
from eraft_analysis.plots.charts.model import Mark, Series
from eraft_analysis.results.study import Study

#: Loads that differ by less than this share, on average over the axis, are drawn as one.
_SAME_LOAD = 0.02
_MOST_SLOS = 4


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


def slo_rule(name: str, *, x: float = np.nan, y: float = np.nan) -> Series:
    """A line at either x or y that looks like the SLO of every figure."""
    return replace(Series.rule(name, x=x, y=y), slo_dash=palette.SLO["linestyle"])


def slo(study: Study, operation: str, is_vertical: bool = False, is_guide: bool = True) -> list[Series]:
    """A line at each SLO that the runs have for an operation; none if they are too many to tell apart."""
    limits = sorted({limit for run in study.runs if (limit := run.slo_ms(operation)) is not None})
    rules = [slo_rule("SLO", x=limit) if is_vertical else slo_rule("SLO", y=limit) for limit in limits]
    if len(limits) == 1:
        return [replace(rules[0], is_guide=is_guide)]
    # The lines can look alike, since the names of the series have their values.
    return [replace(rule, name="SLOs", is_guide=True) for rule in rules if len(limits) <= _MOST_SLOS]


def slos(study: Study, operations: Sequence[str]) -> list[Series]:
    """The lines of a panel that has a kind of read and a kind of write."""
    found = {name: slo(study, name) for name in operations}
    if len({tuple(rule.y[0] for rule in rules) for rules in found.values()}) == 1:
        return found[operations[0]]
    return [
        replace(rule, name=f"{name} {rule.name}", slo_dash=palette.slo_dash(name))
        for name, rules in found.items()
        for rule in rules
    ]


def warm_up(span: tuple[float, float] | None, unit: float = 1) -> list[Series]:
    """The shading of a warm-up, if there is one, on an axis whose unit has this many seconds."""
    return [Series("warm-up", "warm-up", np.array(span) / unit, np.full(2, np.nan), is_guide=True)] if span else []
