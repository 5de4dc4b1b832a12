"""What the rows of a recording leave open about its outages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import numpy as np
import polars as pl

from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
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
from eraft_analysis.traces.derived.outages import outages, site_outages
from eraft_analysis.traces.load import Warn

#: Two readings of a recording agree if their unavailable times differ by at most this many seconds.
_TOLERANCE = 0.1
#: The negative logarithm of the chance that random operations leave a gap; this is once in 10^13.
_LEAST_SURPRISE = 30


def check_starts(table: Operations, column: str, warn: Warn) -> None:
    """For times that were read as starts. Raises AmbiguityError if they would give other outages as ends."""
    as_ends = Operations(table.rows.with_columns(pl.col("intended_s") - pl.col("latency_ms") / 1e3))
    if found := _difference(outages(one, one.extent, pl.DataFrame()) for one in (table, as_ends)):
        raise AmbiguityError(
            f"{column} may be the start or the end of each operation, which gives {found}; expected --times",
            [Choice("--times", "start"), Choice("--times", "end")],
        )
    warn(f"{column} is read as the start of each operation; state it with --times start or end")


def _difference(readings: Iterable[pl.DataFrame]) -> str | None:
    """How the outages of two readings differ, if they do."""
    both = list(readings)
    for kind in ("write", "read"):
        first, second = (float(one.filter(kind=kind)["duration_s"].sum()) for one in both)
        if abs(first - second) > _TOLERANCE:
            return f"{kind} outages of {first:,.1f} s or {second:,.1f} s"
    return None


def check_gap(table: Operations, is_complete: bool, is_intended: bool, note: Warn) -> None:
    """Raises AmbiguityError for a long time without operations, or without those of one kind, unless it is intended.

    Two phases in one file, or one wrong time, would lower every rate; a log of successes would hide an outage.
    A recording that `is_complete` has its failures too.
    """
    starts = table.rows["intended_s"].to_numpy()
    ends = starts + table.rows["latency_ms"].to_numpy() / 1e3
    idle = _idle(starts, ends)
    span = table.extent.end - table.extent.start
    gaps: dict[str, tuple[float, float] | None] = {}
    # Random arrivals leave no gap of a hundred times the mean.
    if len(idle) >= 20 and idle.max() > max(1, min(span / 4, 100 * span / len(idle))):
        gaps["operation"] = ends[idle.argmax()], ends[idle.argmax()] + idle.max()
    elif not is_complete:
        gaps = {kind: _gap_of_kind(starts, ends, rows, kind == "read") for kind, rows in _kinds(table)}
    for kind, gap in gaps.items():
        if gap is None:
            continue
        found = f"no {kind} was in flight from {gap[0]:,.1f} s to {gap[1]:,.1f} s"
        if not (is_complete or is_intended):
            raise AmbiguityError(
                f"{found}; expected the rows of that time, such as its failures, or one phase at a time, or --pauses",
                [Choice("--pauses", "idle", "if the clients had nothing to send")],
            )
        note(f"{found}; rates count that time too, but only a pause after a failure can be an outage")


def _gap_of_kind(
    starts: np.ndarray, ends: np.ndarray, rows: np.ndarray, may_start_late: bool
) -> tuple[float, float] | None:
    """The longest time without these rows in which the others go on, unless chance or batches explain it."""
    others = np.delete(ends, rows)
    if not len(others):
        return None
    # Before and after the others, this kind has a phase of its own.
    rows = rows[(ends[rows] >= others[0]) & (starts[rows] <= others[-1])]
    if len(rows) < 20 or ends[rows[-1]] - ends[rows[0]] <= OUTAGE_THRESHOLD:
        return None
    # Reads wait until the data is loaded.
    begins = np.append(ends[rows[0]] if may_start_late else others[0], ends[rows])
    idle = _idle(np.concatenate((begins[:1], starts[rows], others[-1:])), np.append(begins, others[-1]))
    long = np.flatnonzero(idle > OUTAGE_THRESHOLD)
    if not len(long):
        return None
    lengths, span = idle[long], others[-1] - begins[0]
    passed = np.searchsorted(others, begins[long] + lengths) - np.searchsorted(others, begins[long])
    total = len(others) - np.searchsorted(others, begins[0])
    # The kind may have a rate of its own, or a share of a load that varies, so both must show that it lacks rows.
    by_time = lengths * len(rows) / np.maximum(span - lengths, 1)
    by_share = passed * np.log1p(len(rows) / np.maximum(total - passed, 1))
    long = long[np.minimum(by_time, by_share) > _LEAST_SURPRISE]
    if not len(long) or (len(long) > 2 and idle[long].sum() > 0.75 * span):
        return None
    longest = long[idle[long].argmax()]
    return begins[longest], begins[longest] + idle[longest]


def reject_pauses(table: Operations, extent: Extent) -> None:
    """Raises AmbiguityError if the pauses after failures would change the outages of the group or of its sites."""
    if _pauses(table, extent.load_end).max() <= _TOLERANCE * 1e6:
        return
    readings = (with_pauses(table, extent), table)
    for find, whose in ((outages, ""), (site_outages, "their sites ")):
        if found := _difference(find(one, extent, pl.DataFrame()) for one in readings):
            raise AmbiguityError(
                f"clients paused after failures, which gives {whose}{found}; "
                "expected --pauses to say whether that time is an outage",
                [
                    Choice("--pauses", "outage", "if they backed off, or probe that rarely"),
                    Choice("--pauses", "idle", "if they had nothing to send"),
                ],
            )


def with_pauses(table: Operations, extent: Extent) -> Operations:
    """Each failure lasts through the pause after it, as an operation of eraft's clients does through its backoffs."""
    rows = table.rows.with_columns(pl.col("latency_ms") + _pauses(table, extent.load_end) / 1e3)
    return Operations(rows.sort(END, maintain_order=True))


def _kinds(table: Operations) -> Iterator[tuple[str, np.ndarray]]:
    is_read = table.column(IS_READ)
    yield "read", np.flatnonzero(is_read)
    yield "write", np.flatnonzero(~is_read)


def _pauses(table: Operations, load_end: float) -> np.ndarray:
    """The microseconds from each failure's end until the next success starts, or else the load ends; 0 for others.

    It lasts until its site's next operation of the same kind if that fails too, or is later than after any success.
    """
    pauses = np.zeros(len(table.rows))
    is_ok = table.column(IS_OK)
    if is_ok.all():
        return pauses
    starts, ends, sites = table.column(START), table.column(END), table.indices[0]

    def until_next(rows: np.ndarray, among: np.ndarray) -> np.ndarray:
        """Infinite where none `among` those starts later."""
        ordered = np.append(np.sort(starts[among]), np.inf)
        return np.asarray(ordered[ordered.searchsorted(ends[rows])] - ends[rows])

    failed = np.flatnonzero(~is_ok)
    pauses[failed] = np.minimum(until_next(failed, is_ok), microseconds(load_end) - ends[failed]).clip(0)
    for site in np.unique(sites[failed]):
        own = failed[sites[failed] == site]
        served = until_next(own, is_ok & (sites == site))
        pauses[own] = np.where(np.isfinite(served), served, pauses[own])
    # Writes may fail and back off while reads are served.
    for _, rows in _kinds(table):
        for of_site in (rows[sites[rows] == site] for site in np.unique(sites[failed])):
            own, good = of_site[~is_ok[of_site]], of_site[is_ok[of_site]]
            again, later, usual = until_next(own, own), until_next(own, of_site), until_next(good, of_site)
            is_late = np.isfinite(later) & (later > usual[np.isfinite(usual)].max(initial=0) + _TOLERANCE * 1e6)
            pauses[own] = np.where(is_late | (again < until_next(own, good)), later, pauses[own])
    return pauses


def _idle(starts: np.ndarray, ends: np.ndarray) -> np.ndarray:
    """For rows in the order of their ends: the time from each end to the earliest start of the later rows."""
    return np.asarray(np.minimum.accumulate(starts[::-1])[::-1][1:] - ends[:-1])
