"""A part of a run's time: the rows of each trace in it, and its summary where only windows were recorded."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import numpy as np
import polars as pl

from eraft_analysis.traces.pooling import pooled_percentiles
from eraft_analysis.traces.schema import ALL
from eraft_analysis.traces.segments import Segments

#: The traces of events, with the column of their time.
_EVENTS = {"elections": "won_s", "revocations": "at_s", "actions": "at_s", "switch": "at_s", "wire": "sent_s"}
_WINDOWS = ("latency_windows", "availability", "traffic", "epochs")
#: The traces of changes. Earlier rows stay, since they give the state at the start.
_CHANGES = {"membership": "at_s", "prices": "at_s", "tolerance": "at_s"}
#: Windows that overlap by less only touch.
_NEAR = 5e-7


@dataclass(frozen=True)
class Excerpt:
    """The time from `start` until before `end`, in seconds."""

    start: float
    end: float
    segments: Segments

    def rows(self, name: str, rows: pl.DataFrame) -> pl.DataFrame:
        """What lies in it of all columns of a trace. The bill and its instances stay whole."""
        if name == "latency":
            return self._operations(rows)
        if name in _EVENTS:
            return rows.filter(pl.col(_EVENTS[name]).is_between(self.start, self.end, "left"))
        if name in _CHANGES:
            return rows.filter(pl.col(_CHANGES[name]) < self.end)
        if name in _WINDOWS:
            return rows.filter(self._shares(rows["start_s"], rows["end_s"]) > 0)
        if name == "faults":
            return rows.filter(pl.col("at_s") < self.end, pl.coalesce("until_s", "at_s") >= self.start)
        if name in ("outages", "site_outages"):
            rows = rows.with_columns(pl.col("start_s", "end_s").clip(self.start, self.end))
            rows = rows.filter(pl.col("start_s") < pl.col("end_s"))
            start, end = (self.segments.integral(rows[column].to_numpy()) for column in ("start_s", "end_s"))
            return rows.with_columns(duration_s=pl.Series(end - start))
        return rows

    def summary_lines(self, availability: pl.DataFrame, latency_windows: pl.DataFrame) -> list[dict[str, Any]]:
        """The `operations` of a summary. Counts are by intended start, and percentiles by the time of completion."""
        good = pl.col("within_slo_ratio").fill_null(0) * pl.col("offered")
        counts = (pl.col("offered", "ok", "failed", "unknown", "good") * pl.col("factor")).sum().round().cast(pl.Int64)
        keys = ["site", "operation"]
        lines = self._with_factors(availability).with_columns(good=good).group_by(keys, maintain_order=True).agg(counts)
        pieces = self._with_factors(latency_windows).filter(pl.col("count") > 0)
        if len(pieces):
            cells = pieces.select(keys).unique(maintain_order=True).with_row_index("bin")
            values = pooled_percentiles(pieces.join(cells, on=keys).sort("bin"))
            percentiles = cells.drop("bin").with_columns(pl.Series(name, column) for name, column in values.items())
            lines = lines.join(percentiles, on=keys, how="left", maintain_order="left")
        return [{name: value for name, value in line.items() if value is not None} for line in lines.to_dicts()]

    def successes(self, latency_windows: pl.DataFrame) -> float:
        """The weighted number of operations that ended well in it. A window that crosses an edge counts in part."""
        windows = self._with_factors(latency_windows.filter(site=ALL, operation=ALL))
        return float((windows["count"] * windows["factor"]).sum())

    def _with_factors(self, windows: pl.DataFrame) -> pl.DataFrame:
        """`factor` turns a window's counts into those within the excerpt."""
        shares = self._shares(windows["start_s"], windows["end_s"])
        return windows.with_columns(factor=shares * windows["weight"]).filter(pl.col("factor") > 0)

    def _operations(self, rows: pl.DataFrame) -> pl.DataFrame:
        """One in a steady window stands for its whole segment, of which only a share may be within."""
        is_within = rows["intended_s"].is_between(self.start, self.end, "left")
        if not len(self.segments):
            return rows.filter(is_within)
        shares = (
            self._shares(rows["intended_s"], rows["intended_s"]).fill_nan(None).fill_null(is_within.cast(pl.Float64))
        )
        # Rounding the running total keeps the weights whole and their sum right, also where most are below 1.
        passed = np.floor((rows["weight"] * shares).cum_sum().to_numpy() + 0.5)
        return rows.with_columns(weight=pl.Series(np.diff(passed, prepend=0)).cast(pl.UInt64)).filter(
            pl.col("weight") > 0
        )

    def crossed_edges(self, latency_windows: pl.DataFrame) -> list[float]:
        """The edges at which many operations of over a second were in flight, which windows count where they ended."""
        slow = latency_windows.filter(pl.col("p99_ms") > 1000, site=ALL, operation=ALL)
        started = slow["start_s"] - slow["p99_ms"] / 1000
        return [edge for edge in (self.start, self.end) if ((started < edge) & (slow["end_s"] > edge)).any()]

    def _shares(self, starts: pl.Series, ends: pl.Series) -> pl.Series:
        """The share of the time that each window stands for that lies within; NaN for an instant."""
        start, end = self.segments.spans(starts.to_numpy(), ends.to_numpy())
        overlap = np.minimum(end, self.end) - np.maximum(start, self.start)
        with np.errstate(invalid="ignore"):
            return pl.Series(np.where(overlap > _NEAR, overlap, 0) / (end - start))
