"""The rows of `outages.csv` and `site_outages.csv`."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import polars as pl

from eraft_analysis.traces.derived.operations import (
    END,
    IS_OK,
    IS_READ,
    OUTAGE_THRESHOLD,
    START,
    Extent,
    Operations,
    microseconds,
)
from eraft_analysis.traces.schema import OUTAGES

_THRESHOLD = microseconds(OUTAGE_THRESHOLD)
#: How much longer than its group a site may be out, while its clients time out and back off.
_AFTERMATH = 3 * _THRESHOLD


class _Waits(NamedTuple):
    """The parts of operations that lie in long gaps between successes, in the order of their starts."""

    row: np.ndarray
    start: np.ndarray
    end: np.ndarray
    gap_start: np.ndarray
    gap_end: np.ndarray

    def select(self, chosen: np.ndarray) -> _Waits:
        return _Waits(*(column[chosen] for column in self))

    def merged(self) -> np.ndarray:
        """The start and the end of each run of waits in one gap that are at most the threshold apart."""
        if not len(self.row):
            return np.empty((0, 2))
        reached = np.maximum.accumulate(self.end)
        is_next_gap = self.gap_start[1:] != self.gap_start[:-1]
        is_first = np.append(True, is_next_gap | (self.start[1:] > reached[:-1] + _THRESHOLD))
        is_last = np.append(is_first[1:], True)
        return np.column_stack((self.start[is_first], reached[is_last]))


def outages(operations: Operations, extent: Extent, faults: pl.DataFrame) -> pl.DataFrame:
    """The periods of more than 1 s in which clients wait and none succeeds; `faults` has the rows of `faults.csv`."""
    found = []
    for group in sorted(operations.rows["group"].unique().to_list(), key=str):
        for kind, is_of_kind in (("read", IS_READ), ("write", ~IS_READ)):
            chosen = operations.rows.lazy().filter(pl.col("group").eq_missing(group) & is_of_kind)
            rows = chosen.select("site", start=START, end=END, ok=IS_OK).collect(engine="streaming")
            for start, end in _intervals(rows, extent) / 1e6:
                found.append((group or "g0", kind, start, end, round(end - start, 6), _cause(faults, start)))
    types = {column.name: column.type for column in OUTAGES.columns}
    return pl.DataFrame(found, types, orient="row").sort("start_s", maintain_order=True)


def site_outages(operations: Operations, extent: Extent, faults: pl.DataFrame) -> pl.DataFrame:
    """The `outages` of each site's operations."""
    rows = operations.rows.select("site", "group", "operation", "intended_s", "latency_ms", "outcome")
    found = [
        outages(Operations(own), extent, faults).select(pl.lit(site).alias("site"), pl.all())
        for (site,), own in rows.group_by("site")
    ]
    return pl.concat(found).sort("start_s", "site", maintain_order=True)


def _intervals(rows: pl.DataFrame, extent: Extent) -> np.ndarray:
    """The start and the end of each outage of one group and kind, in microseconds."""
    waits = _waits(rows, extent)
    if len(waits.row) and rows["site"].n_unique() > 1:
        waits = waits.select(~_is_cut_off(waits, rows, extent))
    merged = np.minimum(waits.merged(), microseconds(extent.load_end))
    return np.asarray(merged[merged[:, 1] - merged[:, 0] > _THRESHOLD])


def _waits(rows: pl.DataFrame, extent: Extent) -> _Waits:
    starts, ends, is_ok = (rows[name].to_numpy() for name in ("start", "end", "ok"))
    bounds = np.concatenate(([microseconds(extent.start)], np.sort(ends[is_ok]), [microseconds(extent.end)]))
    is_long = np.diff(bounds) > _THRESHOLD
    gap_starts, gap_ends = bounds[:-1][is_long], bounds[1:][is_long]
    # The long gaps that each operation waits in, which is none for nearly all.
    first = np.searchsorted(gap_ends, starts, "right")
    counts = np.where(ends > starts, np.searchsorted(gap_starts, ends) - first, 0)
    waiting = np.flatnonzero(counts > 0)
    counts = counts[waiting]
    row = np.repeat(waiting, counts)
    gap = first[row] + np.arange(len(row)) - np.repeat(np.cumsum(counts) - counts, counts)
    low, high = np.maximum(starts[row], gap_starts[gap]), np.minimum(ends[row], gap_ends[gap])
    return _Waits(row, low, high, gap_starts[gap], gap_ends[gap]).select(np.argsort(low, kind="stable"))


def _is_cut_off(waits: _Waits, rows: pl.DataFrame, extent: Extent) -> np.ndarray:
    """Whether each wait is part of an outage of its site that extends well beyond the group's gap."""
    result = np.zeros(len(waits.row), bool)
    sites = rows["site"].gather(waits.row)
    for site in sites.unique():
        is_here = sites.eq_missing(site).to_numpy()
        here = waits.select(is_here)
        own = _waits(rows.filter(pl.col("site").eq_missing(site)), extent).merged()
        start, end = own[np.searchsorted(own[:, 0], here.start, "right") - 1].T
        result[is_here] = (start < here.gap_start - _AFTERMATH) | (end > here.gap_end + _AFTERMATH)
    return result


def _cause(faults: pl.DataFrame, start: float) -> str | None:
    """The faults that were active within 1 s of a start."""
    if faults.is_empty():
        return None
    is_near = (pl.col("at_s") <= start + 1) & (pl.coalesce("until_s", "at_s") >= start - 1)
    label = pl.concat_str("fault", pl.coalesce("resolved", "target"), separator=" ", ignore_nulls=True)
    labels = faults.filter(is_near, outcome="injected").select(label.unique(maintain_order=True)).to_series()
    return "; ".join(labels) or None
