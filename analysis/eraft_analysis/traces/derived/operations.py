"""A table of operations, and the time that it covers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

import numpy as np
import polars as pl

from eraft_analysis.traces.schema import READS

#: The columns of `latency.csv` from which all else follows.
COLUMNS = ["intended_s", "site", "operation", "group", "latency_ms", "attempts", "outcome", "weight"]

#: Times are computed in whole microseconds, as they are recorded, so that none falls on the wrong side of an edge.
START = (pl.col("intended_s") * 1e6).round().cast(pl.Int64)
LATENCY = (pl.col("latency_ms") * 1e3).round().cast(pl.Int64)
IS_OK = pl.col("outcome") == "ok"
IS_READ = pl.col("operation").is_in(READS)

#: The load reaches a whole second if the silence until then is at most this many mean gaps between operations, which
#: Poisson arrivals exceed once in 22,000 runs, and at most this share of its length, which bounds the error of rates.
_LONGEST_SILENCE, _LARGEST_SHARE = 10, 0.01
#: The mean gap is that of this many operations, since the rate may vary.
_NEAREST = 100


def microseconds(seconds: float) -> int:
    """A time in the unit of `START`."""
    return round(seconds * 1e6)


def is_good(slo_ms: Mapping[str, float]) -> pl.Expr:
    """Whether an operation succeeded within the SLO of its kind."""
    read, write = (
        round(slo_ms[kind] * 1e3) >= LATENCY if kind in slo_ms else pl.lit(True) for kind in ("read", "write")
    )
    return IS_OK & pl.when(IS_READ).then(read).otherwise(write)


@dataclass(frozen=True)
class Extent:
    """When the load starts and ends, and when the last operation ends, in seconds."""

    start: float
    load_end: float
    end: float


class Operations:
    """At least one operation, in any order."""

    def __init__(self, rows: pl.DataFrame) -> None:
        """Hold rows with `COLUMNS`. Where `group` or `attempts` is null, it is unknown."""
        self.rows = rows
        self.sites: list[str] = sorted(rows["site"].unique().to_list())
        self.kinds: list[str] = sorted(rows["operation"].unique().to_list())

    def column(self, value: pl.Expr) -> np.ndarray:
        """A value for each operation."""
        return self.rows.lazy().select(value).collect(engine="streaming").to_series().to_numpy()

    @cached_property
    def extent(self) -> Extent:
        """From the first start to one mean gap after the last, or to the whole seconds that these plausibly reach."""
        times = self.rows["intended_s"].to_numpy()
        count = min(_NEAREST, len(times))
        ordered = np.partition(times, (count - 1, len(times) - count))
        head, tail = ordered[:count], ordered[-count:]
        first_gap, last_gap = (float(np.ptp(part)) / max(count - 1, 1) for part in (head, tail))
        if not (np.concatenate((head, tail)) % 1).any():
            # Times in whole seconds stand for all of their second.
            last_gap = max(last_gap, 1)
        first, last = float(head.min()), float(tail.max())

        def is_reached(silence: float, gap: float) -> bool:
            return silence <= min(_LONGEST_SILENCE * gap, _LARGEST_SHARE * (last - first))

        start = first // 1 if is_reached(first % 1, first_gap) else first
        load_end = last // 1 + 1 if is_reached(1 - last % 1, last_gap) else round(last + last_gap, 6)
        end = self.rows.select((START + LATENCY).max()).item() / 1e6
        if first == last:
            load_end = max(end, last + 1e-6)
        return Extent(start, load_end, max(end, load_end))
