"""Warns of recordings that are read as written, but whose rates or outages may not be what their author expects."""

from __future__ import annotations

import numpy as np
import polars as pl

from eraft_analysis.traces.derived.operations import END, IS_OK, IS_READ, OUTAGE_THRESHOLD, START, Operations
from eraft_analysis.traces.load import Warn

#: With shorter parts on average, the rows are in no order of time.
_LEAST_PART = 20


def warn_of_repetitions(rows: pl.DataFrame, warn: Warn) -> None:
    """Runs whose clocks all start at 0 would be laid over each other. `rows` are in the order of their files."""
    starts = rows["start"].to_numpy()
    half = np.ptp(starts) / 2
    steps = np.diff(starts)
    jumps = np.flatnonzero(np.abs(steps, out=steps) > half) + 1
    before, after = rows[jumps - 1], rows[jumps]
    # A slow operation starts long before those that end with it, and another site is no repetition.
    is_restart = (after["start"] + after["latency"] - before["start"] - before["latency"]).abs() > half
    jumps = jumps[(is_restart & (after["site"] == before["site"]) if "site" in rows else is_restart).to_numpy()]
    if 0 < len(jumps) < len(starts) / _LEAST_PART and sum(map(np.ptp, np.split(starts, jumps))) > 3 * half:
        warn(
            f"found {len(jumps) + 1:,} parts that cover the same time, which are read as concurrent clients of one "
            "run; if they are separate runs, rates are too high and outages are hidden, so import each by itself"
        )


def warn_of_pause(table: Operations, warn: Warn) -> None:
    """Two phases in one file, or one wrong time, would lower every rate; a log of successes would hide an outage."""
    starts = table.rows["intended_s"].to_numpy()
    ends = starts + table.rows["latency_ms"].to_numpy() / 1e3
    idle = _idle(starts, ends)
    span = table.extent.end - table.extent.start
    # Random arrivals leave no gap of a hundred times the mean.
    if len(idle) >= 20 and idle.max() > max(1, min(span / 4, 100 * span / len(idle))):
        at = ends[idle.argmax()]
        warn(
            f"no operation was in flight from {at:,.1f} s to {at + idle.max():,.1f} s; "
            "rates count that time too, and it is no outage"
        )


def warn_of_backoff(table: Operations, warn: Warn) -> None:
    """An outage counts only while clients keep trying, which a slow probe does not."""
    is_read, is_ok = table.column(IS_READ), table.column(IS_OK)
    for kind, is_of_kind in (("read", is_read), ("write", ~is_read)):
        rows = np.flatnonzero(is_of_kind)
        # The failures and the rows after them are much quicker to search, and have every pause that all rows have.
        near = rows[~(is_ok[rows] & np.roll(is_ok[rows], 1))]
        if len(_pauses(table.rows[near])) and len(pauses := _pauses(table.rows[rows])):
            warn(
                f"clients paused for more than {OUTAGE_THRESHOLD} s between {kind}s that failed, for "
                f"{pauses[:, 1].sum():,.1f} s in all from {pauses[0, 0]:,.1f} s on; "
                "such pauses are no outage, so the unavailable time is too low"
            )


def _pauses(rows: pl.DataFrame) -> np.ndarray:
    """The start and the length of each long pause between two failures, in seconds."""
    starts, ends, is_ok = (column.to_numpy() for column in rows.select(start=START, end=END, is_ok=IS_OK))
    idle = _idle(starts, ends)
    found = np.flatnonzero((idle > OUTAGE_THRESHOLD * 1e6) & ~is_ok[:-1] & ~is_ok[1:])
    return np.column_stack((ends[found], idle[found])) / 1e6


def _idle(starts: np.ndarray, ends: np.ndarray) -> np.ndarray:
    """For rows in the order of their ends: the time from each end to the earliest start of the later rows."""
    return np.asarray(np.minimum.accumulate(starts[::-1])[::-1][1:] - ends[:-1])
