"""The rows of `outages.csv` and `site_outages.csv`."""

from __future__ import annotations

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


def outages(operations: Operations, extent: Extent, faults: pl.DataFrame) -> pl.DataFrame:
    """The periods of more than 1 s in which clients wait and none succeeds; `faults` has the rows of `faults.csv`."""
    found = []
    for group in sorted(operations.rows["group"].unique().to_list(), key=str):
        for kind, is_of_kind in (("read", IS_READ), ("write", ~IS_READ)):
            chosen = operations.rows.lazy().filter(pl.col("group").eq_missing(group) & is_of_kind)
            rows = chosen.select(start=START, end=END, ok=IS_OK).collect(engine="streaming")
            starts, ends, is_ok = (column.to_numpy() for column in rows)
            for start, end in _intervals(starts, ends, is_ok, extent) / 1e6:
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


def _intervals(starts: np.ndarray, ends: np.ndarray, is_ok: np.ndarray, extent: Extent) -> np.ndarray:
    """The start and the end of each outage of one group and kind, in microseconds."""
    bounds = np.concatenate(([microseconds(extent.start)], np.sort(ends[is_ok]), [microseconds(extent.end)]))
    is_long = np.diff(bounds) > _THRESHOLD
    gap_starts, gap_ends = bounds[:-1][is_long], bounds[1:][is_long]
    # The long gaps that each operation waits in, which is none for nearly all.
    first = np.searchsorted(gap_ends, starts, "right")
    counts = np.where(ends > starts, np.searchsorted(gap_starts, ends) - first, 0)
    waiting = np.flatnonzero(counts > 0)
    if not len(waiting):
        return np.empty((0, 2))
    counts = counts[waiting]
    row = np.repeat(waiting, counts)
    gap = first[row] + np.arange(len(row)) - np.repeat(np.cumsum(counts) - counts, counts)
    low, high = np.maximum(starts[row], gap_starts[gap]), np.minimum(ends[row], gap_ends[gap])
    order = np.argsort(low, kind="stable")
    low, reached, gap = low[order], np.maximum.accumulate(high[order]), gap[order]
    is_first = np.append(True, (gap[1:] != gap[:-1]) | (low[1:] > reached[:-1] + _THRESHOLD))
    last = np.append(np.flatnonzero(is_first)[1:], len(low)) - 1
    merged = np.column_stack((low[is_first], np.minimum(reached[last], microseconds(extent.load_end))))
    return merged[merged[:, 1] - merged[:, 0] > _THRESHOLD]


def _cause(faults: pl.DataFrame, start: float) -> str | None:
    """The faults that were active within 1 s of a start."""
    if faults.is_empty():
        return None
    is_near = (pl.col("at_s") <= start + 1) & (pl.coalesce("until_s", "at_s") >= start - 1)
    label = pl.concat_str("fault", pl.coalesce("resolved", "target"), separator=" ", ignore_nulls=True)
    labels = faults.filter(is_near, outcome="injected").select(label.unique(maintain_order=True)).to_series()
    return "; ".join(labels) or None
