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
#: How much longer than its group a site may be out, while its clients time out and back off.
_AFTERMATH = 3 * _THRESHOLD


def outages(operations: Operations, extent: Extent, faults: pl.DataFrame) -> pl.DataFrame:
    """The periods of more than 1 s in which clients wait and none succeeds; `faults` has the rows of `faults.csv`."""
    found = []
    for group in sorted(operations.rows["group"].unique().to_list(), key=str):
        chosen = operations.rows.lazy().filter(pl.col("group").eq_missing(group))
        rows = chosen.select("site", start=START, end=END, ok=IS_OK, is_read=IS_READ)
        for kind in ("read", "write"):
            for start, end in _intervals(rows, pl.col("is_read") == (kind == "read"), extent) / 1e6:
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


def _intervals(rows: pl.LazyFrame, is_of_kind: pl.Expr, extent: Extent) -> np.ndarray:
    """The start and the end of each outage of one group and kind, in microseconds."""
    of_kind = rows.filter(is_of_kind).collect(engine="streaming")
    waits, waiting = _waits(of_kind, extent)
    sites = of_kind["site"].gather(waiting)
    if not len(waits):
        return waits[:, :2]
    of_sites = {
        site: [_merged(_waits(operations, extent)[0]) for operations in (here.filter(is_of_kind), here)]
        for (site,), here in rows.collect(engine="streaming").group_by("site")
    }
    is_staggered = _is_staggered(waits, np.concatenate([one for both in of_sites.values() for one in both]))
    counted = [waits[is_staggered]]
    for site, both in of_sites.items():
        own = _merged(waits[sites.eq_missing(site).to_numpy() & ~is_staggered])
        for of_site in both:
            own = _without_cut_off(own, of_site)
        counted.append(own)
    merged = np.minimum(_merged(np.concatenate(counted))[:, :2], microseconds(extent.load_end))
    return np.asarray(merged[merged[:, 1] - merged[:, 0] > _THRESHOLD])


def _waits(rows: pl.DataFrame, extent: Extent) -> tuple[np.ndarray, np.ndarray]:
    """The parts of operations that lie in long gaps between successes, and the index of each one's operation.

    A wait is a row of its start, its end, and those of its gap.
    """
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
    return np.column_stack((low, high, gap_starts[gap], gap_ends[gap])), row


def _merged(waits: np.ndarray) -> np.ndarray:
    """Joins the waits of a gap that are at most the threshold apart, and sorts them."""
    if not len(waits):
        return waits
    start, end, gap_start, gap_end = waits[np.argsort(waits[:, 0], kind="stable")].T
    reached = np.maximum.accumulate(end)
    is_first = np.append(True, (gap_start[1:] != gap_start[:-1]) | (start[1:] > reached[:-1] + _THRESHOLD))
    is_last = np.append(is_first[1:], True)
    return np.column_stack((start[is_first], reached[is_last], gap_start[is_first], gap_end[is_first]))


def _is_staggered(waits: np.ndarray, of_sites: np.ndarray) -> np.ndarray:
    """Whether one site's outage begins in each wait's gap and another's ends in it, both extending well beyond it.

    Then the site that was served last and the one that is served next may be out themselves.
    """
    starts, ends = np.unique(waits[:, 2]), np.unique(waits[:, 3])
    low, high = of_sites[:, 0], of_sites[:, 1]
    first = np.searchsorted(ends, low, "right").clip(max=len(ends) - 1)
    last = np.searchsorted(ends, high).clip(max=len(ends) - 1)
    begun = first[(starts[first] <= low) & (low < ends[first]) & (high > ends[first] + _AFTERMATH)]
    ended = last[(starts[last] < high) & (high <= ends[last]) & (low < starts[last] - _AFTERMATH)]
    return np.isin(waits[:, 2], starts[np.intersect1d(begun, ended)])


def _without_cut_off(waits: np.ndarray, of_site: np.ndarray) -> np.ndarray:
    """A site's waits in the group's gaps, without its own outages that extend well beyond those gaps."""
    own = of_site[of_site[:, 1] - of_site[:, 0] > _AFTERMATH, :2]
    first, last = np.searchsorted(own[:, 1], waits[:, 0], "right"), np.searchsorted(own[:, 0], waits[:, 1])
    pieces = []
    for index in np.flatnonzero(first < last):
        start, end, gap_start, gap_end = waits[index]
        for low, high in own[first[index] : last[index]]:
            if low < gap_start - _AFTERMATH or high > gap_end + _AFTERMATH:
                pieces.append((start, low, gap_start, gap_end))
                start = high
        pieces.append((start, end, gap_start, gap_end))
    rest = np.concatenate((waits[first >= last], np.array(pieces, waits.dtype).reshape(-1, 4)))
    return np.asarray(rest[rest[:, 0] < rest[:, 1]])


def _cause(faults: pl.DataFrame, start: float) -> str | None:
    """The faults that were active within 1 s of a start."""
    if faults.is_empty():
        return None
    is_near = (pl.col("at_s") <= start + 1) & (pl.coalesce("until_s", "at_s") >= start - 1)
    label = pl.concat_str("fault", pl.coalesce("resolved", "target"), separator=" ", ignore_nulls=True)
    labels = faults.filter(is_near, outcome="injected").select(label.unique(maintain_order=True)).to_series()
    return "; ".join(labels) or None
