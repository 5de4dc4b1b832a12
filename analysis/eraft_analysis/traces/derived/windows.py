"""The rows of `latency_windows.csv` and `availability.csv`, and the lines of the summary."""

from __future__ import annotations

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
import polars as pl

from eraft_analysis.traces.derived.operations import END, IS_OK, LATENCY, START, Operations, is_good, microseconds
from eraft_analysis.traces.derived.percentiles import PER_MILLE, Sample
from eraft_analysis.traces.schema import ALL, SCHEMAS


@dataclass(frozen=True)
class Windows:
    """Windows from `start` to `end` that are cut at the multiples of `length`; all in seconds."""

    start: float
    end: float
    length: float

    def padded(self) -> Windows:
        """With at least a fifth of a last window: a sliver that ends with the last operation would show a huge rate."""
        rest = microseconds(self.end) % microseconds(self.length) / 1e6
        return replace(self, end=round(self.end + max(0, self.length / 5 - rest), 6)) if rest else self

    @property
    def edges(self) -> np.ndarray:
        """In microseconds."""
        start, end, length = map(microseconds, (self.start, self.end, self.length))
        return np.clip(np.arange(start // length, -(-end // length) + 1) * length, start, end)

    def number(self, time: pl.Expr) -> pl.Expr:
        """The window that a time in microseconds lies in, if it includes its start; null outside all windows."""
        start, end, length = map(microseconds, (self.start, self.end, self.length))
        return pl.when(time.is_between(start, end, "left")).then(time // length - start // length)


class _Grid:
    """A row for each window, site and operation, in this order; `all` follows the sites and the operations."""

    def __init__(self, operations: Operations, windows: Windows, time: pl.Expr) -> None:
        self._operations, self._edges = operations, windows.edges / 1e6
        sites, kinds = operations.sites, operations.kinds
        self._shape = (len(self._edges) - 1, len(sites) + 1, len(kinds) + 1)
        self._size = int(np.prod(self._shape))
        site, kind = operations.indices
        window = operations.column(windows.number(time).fill_null(self._shape[0]).cast(pl.Int32))
        #: The row of each operation; one beyond the last for those outside all windows.
        self._rows = np.minimum((window * self._shape[1] + site) * self._shape[2] + kind, self._size)

    def keys(self) -> pl.DataFrame:
        """What each row is about."""
        times = pl.DataFrame({"start_s": self._edges[:-1], "end_s": self._edges[1:]})
        sites = pl.DataFrame({"site": [*self._operations.sites, ALL]})
        kinds = pl.DataFrame({"operation": [*self._operations.kinds, ALL]})
        return times.join(sites, how="cross", maintain_order="left_right").join(
            kinds, how="cross", maintain_order="left_right"
        )

    def count(self, is_chosen: pl.Expr) -> pl.Series:
        """The weight of the chosen operations in each row."""
        chosen, weights = self._operations.column(is_chosen.fill_null(False)), self._operations.weights
        counts = np.bincount(self._rows[chosen], None if weights is None else weights[chosen], self._size + 1)
        counts = counts[:-1].reshape(self._shape)
        counts[:, -1, :] = counts.sum(axis=1)
        counts[:, :, -1] = counts.sum(axis=2)
        return pl.Series(counts.ravel()).cast(pl.Int64)

    def shed(self) -> pl.Series:
        """The operations that failed without an attempt; null in the rows with unknown attempts."""
        counts = self.count((pl.col("outcome") == "failed") & (pl.col("attempts") == 0))
        return counts.set(self.count(pl.col("attempts").is_null()) > 0, None)

    def latencies(self, with_histograms: bool) -> pl.DataFrame:
        """The percentiles of each row's successes."""
        chosen = self._operations.column(IS_OK) & (self._rows < self._size)
        latencies, weights = self._operations.column(LATENCY)[chosen], self._operations.weights
        own, sample = self._rows[chosen], Sample(latencies, None if weights is None else weights[chosen])
        del chosen, latencies

        def of_sum(is_all_sites: bool, is_all_kinds: bool) -> pl.DataFrame:
            rows = np.arange(self._size, dtype=np.int64).reshape(self._shape)
            rows = rows[:, -1:, :] if is_all_sites else rows
            rows = rows[:, :, -1:] if is_all_kinds else rows
            return sample.percentiles(np.broadcast_to(rows, self._shape).ravel()[own], with_histograms)

        with ThreadPoolExecutor(2) as threads:
            found = pl.concat(threads.map(of_sum, (False, False, True, True), (False, True, False, True)))
        rows = pl.DataFrame({"row": np.arange(self._size)})
        return rows.join(found, on="row", how="left", maintain_order="left").drop("row")


def latency_windows(operations: Operations, windows: Windows, slo_ms: Mapping[str, float]) -> pl.DataFrame:
    """The successes by the time of their end."""
    # An end on an edge belongs to the earlier window.
    grid = _Grid(operations, windows, (END - 1).clip(lower_bound=0))
    rows = grid.keys().hstack(grid.latencies(with_histograms=True))
    goodput = pl.lit(grid.count(is_good(slo_ms))) / (pl.col("end_s") - pl.col("start_s"))
    rows = rows.with_columns(
        _rounded(pl.col(list(PER_MILLE)), 3),
        count=grid.count(IS_OK),
        shed=grid.shed(),
        goodput_per_s=_rounded(goodput, 3),
    )
    return _as_trace("latency_windows", rows)


def availability(operations: Operations, windows: Windows, slo_ms: Mapping[str, float]) -> pl.DataFrame:
    """The outcomes by the time of the intended start."""
    rows = _outcomes(_Grid(operations, windows, START), slo_ms)
    some = pl.when(pl.col("offered") > 0).then("offered")
    ratios = {"success_ratio": pl.col("ok") / some, "within_slo_ratio": pl.col("good") / some}
    return _as_trace("availability", rows.with_columns(**{name: _rounded(ratio, 6) for name, ratio in ratios.items()}))


def summary_lines(
    operations: Operations, start: float, end: float, slo_ms: Mapping[str, float]
) -> list[dict[str, Any]]:
    """The `operations` of a manifest's summary: those that start from `start` until before `end`."""
    grid = _Grid(
        operations, Windows(min(start, end - 1e-6), end, end), pl.when(microseconds(start) <= START).then(START)
    )
    rows = _outcomes(grid, slo_ms).with_columns(shed=grid.shed()).hstack(grid.latencies(with_histograms=False))
    lines = rows.drop("start_s", "end_s").to_dicts()
    return [{name: value for name, value in line.items() if value is not None} for line in lines]


def _outcomes(grid: _Grid, slo_ms: Mapping[str, float]) -> pl.DataFrame:
    counts = {name: grid.count(pl.col("outcome") == name) for name in ("ok", "failed", "unknown")}
    offered = counts["ok"] + counts["failed"] + counts["unknown"]
    return grid.keys().with_columns(offered=offered, **counts, good=grid.count(is_good(slo_ms)))


def _rounded(value: pl.Expr, decimals: int) -> pl.Expr:
    """Halves round up, also where a float is just below them."""
    return (value * 10**decimals + (0.5 + 1e-6)).floor() / 10**decimals


def _as_trace(name: str, rows: pl.DataFrame) -> pl.DataFrame:
    return rows.with_columns(weight=1).select(pl.col(column.name).cast(column.type) for column in SCHEMAS[name].columns)
