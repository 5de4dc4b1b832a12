"""A table of operations, and the time that it covers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np
import polars as pl

from eraft_analysis.traces.remarks import Code, RunRemark
from eraft_analysis.traces.schema import READS

#: The columns of `latency.csv` from which all else follows.
COLUMNS = ["intended_s", "site", "operation", "group", "latency_ms", "attempts", "outcome", "weight"]

#: Times are computed in whole microseconds, as they are recorded, so that none falls on the wrong side of an edge.
START = (pl.col("intended_s") * 1e6).round().cast(pl.Int64)
LATENCY = (pl.col("latency_ms") * 1e3).round().cast(pl.Int64)
END = START + LATENCY
IS_OK = pl.col("outcome") == "ok"
IS_READ = pl.col("operation").is_in(READS)

#: The load reaches a whole second if the silence until then is at most this many mean gaps between operations, which
#: Poisson arrivals exceed once in 22,000 runs, and at most this share of its length, which bounds the error of rates.
_LONGEST_SILENCE, _LARGEST_SHARE = 10, 0.01
#: The mean gap is that of this many operations, since the rate may vary.
_NEAREST = 100
#: Clients that wait for longer than this many seconds, while none succeeds, suffer an outage.
OUTAGE_THRESHOLD = 1
#: An open loop starts at least this many operations in a stall, and within this ratio as many as before it.
_LEAST_STARTS, _LEAST_RATIO = 10, 2 / 3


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
    #: Why the end of the load is a guess; None if it is not.
    caveat: RunRemark | None = None

    def until(self, load_end: float) -> Extent:
        """With an end of the load that is known from elsewhere."""
        return Extent(self.start, load_end, max(self.end, load_end))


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
    def indices(self) -> tuple[np.ndarray, np.ndarray]:
        """For each operation, the index of its site in `sites`, and of its kind in `kinds`."""
        site, kind = (
            self.column(pl.col(name).cast(pl.Enum(names)).to_physical())
            for name, names in (("site", self.sites), ("operation", self.kinds))
        )
        return site, kind

    @cached_property
    def weights(self) -> np.ndarray | None:
        """None if each row is one operation, which is much quicker to count."""
        return None if self.rows["weight"].eq_missing(1).all() else self.rows["weight"].to_numpy()

    @cached_property
    def extent(self) -> Extent:
        """From the first start to one mean gap after the last, or to the whole seconds that these plausibly reach.

        If clients are blocked at the end, the load lasts until the first of them is released.
        """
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
        ends = self.column(END)
        end = int(ends.max()) / 1e6
        if first == last:
            load_end = max(end, last + 1e-6)
        return _with_final_stall(Extent(start, load_end, max(end, load_end)), times, ends)


def _with_final_stall(extent: Extent, starts: np.ndarray, ends: np.ndarray) -> Extent:
    """Blocked clients start nothing, so only an end that no start follows shows that their load is over."""
    last = float(starts.max())
    is_later = ends > microseconds(last)
    following = int(ends.min(where=is_later, initial=microseconds(extent.end))) / 1e6
    if following - extent.load_end <= OUTAGE_THRESHOLD:
        return extent
    # Operations that start as often in the stall as before it are an open loop, whose last start ends its load.
    stall = int(ends.max(where=~is_later, initial=microseconds(extent.start))) / 1e6
    during = np.count_nonzero(starts > stall)
    before = np.count_nonzero(starts > 2 * stall - last) - during
    is_steady = during >= _LEAST_STARTS and _LEAST_RATIO * before <= during <= before / _LEAST_RATIO
    # Clients with a think time look the same for that long, but rarely stop at a whole second.
    is_open = is_steady and (last - stall > OUTAGE_THRESHOLD or extent.load_end % 1 == 0)
    load_end, assumed = (extent.load_end, "the load was over") if is_open else (following, "the clients were blocked")
    caveat = (
        f"the end of the load is a guess, since no operation starts or ends from {last:.12g} s to {following:.12g} s:"
        f" assuming that {assumed}, rates and outages count until {load_end:.12g} s (state it with import --load-end)"
    )
    return replace(extent, load_end=load_end, caveat=RunRemark(caveat, Code.IMPORT_CAVEAT, fields={"reason": caveat}))
