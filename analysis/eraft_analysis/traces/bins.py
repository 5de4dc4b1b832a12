"""Time series for drawing: the window rows of a trace, or their estimates for equal bins of time.

Each series takes the `width` of its bins. Without one, only a weighted run is binned, by `bin_width`.

The windows of a weighted run have any length and weight, and there may be millions. Each is spread over the time that
it stands for, so bins have the columns of windows, weight 1, and no gaps where time was skipped.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np
import polars as pl

from eraft_analysis.traces.pooling import pooled_percentiles
from eraft_analysis.traces.quantity import round_width
from eraft_analysis.traces.run import ALL, Run

MOST_BINS = 1000
#: A printed figure has fewer: more than about 50 per inch look like noise.
MOST_PRINTED = 360

#: With fewer operations, a p99 is their maximum.
_FEW = 100

_LENGTH = pl.col("end_s") - pl.col("start_s")


def window_length(run: Run) -> float:
    """The length of the run's windows in seconds."""
    return run.manifest.window_s


def bin_width(run: Run) -> float:
    """The length of a bin in seconds: the smallest multiple of `record.windows` that gives at most `MOST_BINS`."""
    return window_length(run) * max(math.ceil((run.load_end - run.start) / window_length(run) / MOST_BINS), 1)


def printed_width(run: Run) -> float | None:
    """The length of a bin in a run's figures; None if they can show its windows as recorded."""
    width = round_width(run.load_end - run.start, window_length(run), MOST_PRINTED)
    return width if run.is_weighted or width > window_length(run) else None


def _width(run: Run, width: float | None) -> float | None:
    return width or (bin_width(run) if run.is_weighted else None)


def availability(run: Run, site: str, operation: str, width: float | None = None) -> pl.DataFrame:
    """The operations offered by a site, and the shares of them that succeeded and met the SLO, in order of time."""
    rows = _of(run.trace("availability"), site, operation)
    if not (width := _width(run, width)):
        return rows
    good = pl.col("within_slo_ratio").fill_null(0) * pl.col("offered")
    pieces = _pieces(run, rows.with_columns(good=good), width)
    some = pl.when(pl.col("offered") > 0).then(pl.col("offered"))
    return _summed(pieces, ("offered", "ok", "failed", "unknown", "good")).with_columns(
        success_ratio=pl.col("ok") / some, within_slo_ratio=pl.col("good") / some
    )


def rates(run: Run, site: str, width: float | None = None) -> pl.DataFrame:
    """`offered_per_s` and `goodput_per_s` during the load. As in the summary, an operation counts where it was due."""
    rows = availability(run, site, ALL, width).filter(pl.col("start_s") < run.load_end)
    rows = rows.with_columns(pl.col("end_s").clip(upper_bound=run.load_end))
    offered = rows["offered"] / lengths(run, rows)
    return rows.select("start_s", "end_s").with_columns(
        offered_per_s=offered, goodput_per_s=offered * rows["within_slo_ratio"].fill_null(0)
    )


def throughput(run: Run, site: str, width: float | None = None) -> pl.DataFrame:
    """The `count` of successes by the time of their end, and `throughput_per_s`.

    It ends with the load: the few operations that end later would look like a drop.
    """
    rows = _of(run.trace("latency_windows"), site, ALL).filter(pl.col("start_s") < run.load_end)
    if width := _width(run, width):
        rows = _summed(_pieces(run, rows, width), ("count",))
    return rows.select("start_s", "end_s", "count").with_columns(throughput_per_s=rows["count"] / lengths(run, rows))


def lengths(run: Run, rows: pl.DataFrame) -> pl.Series:
    """The seconds that each window or bin stands for."""
    return pl.Series(run.segments.covered(rows["start_s"].to_numpy(), rows["end_s"].to_numpy()), dtype=pl.Float64)


def latencies(run: Run, site: str, operation: str, width: float | None = None) -> pl.DataFrame:
    """The latency percentiles of a site's operations, wherever any succeeded; bins have p50, p95 and p99."""
    rows = _of(run.trace("latency_windows"), site, operation).filter(pl.col("count") > 0)
    if not (width := _width(run, width)):
        return rows
    pieces = _pieces(run, rows, width)
    if pieces.is_empty():
        return rows.clear()
    start = pl.col("bin") * width
    return _summed(pieces, ("count",)).with_columns(
        *(pl.Series(name, values) for name, values in pooled_percentiles(pieces).items()),
        start_s=start.clip(lower_bound=run.start),
        end_s=(start + width).clip(upper_bound=run.load_end),
    )


def credible_tail(p99: np.ndarray, counts: np.ndarray) -> np.ndarray:
    """NaN where a p99 is lower than usual in a bin with unusually few successes, as at the start of an outage.

    The p99 of a few operations is biased low. A high one stays, since those operations did take that long.
    """
    is_known = np.isfinite(p99) & (counts > 0)
    if not is_known.any():
        return p99
    is_sparse = counts < min(_FEW, np.median(counts[is_known]) / 4)
    return np.where(is_sparse & (p99 < np.median(p99[is_known])), np.nan, p99)


def node_traffic(run: Run, rows: pl.DataFrame, width: float | None = None) -> pl.DataFrame:
    """The bytes sent and the CPU load in one node's rows of `traffic.csv`; a bin is a leader's if most of it is."""
    rows = rows.sort("start_s", maintain_order=True)
    if not (width := _width(run, width)):
        return rows
    rows = rows.with_columns(
        time=_LENGTH,
        led=_LENGTH * (pl.col("role") == "leader"),
        busy=_LENGTH * pl.col("cpu_busy_ratio"),
        observed=_LENGTH * pl.col("cpu_busy_ratio").is_not_null(),
    )
    return _summed(_pieces(run, rows, width), ("bytes_out", "time", "led", "busy", "observed")).with_columns(
        cpu_busy_ratio=pl.when(pl.col("observed") > 0).then(pl.col("busy") / pl.col("observed")),
        role=pl.when(2 * pl.col("led") > pl.col("time")).then(pl.lit("leader")),
    )


def _of(rows: pl.DataFrame, site: str, operation: str) -> pl.DataFrame:
    chosen = rows.filter((pl.col("site") == site) & (pl.col("operation") == operation))
    return chosen.sort("start_s", maintain_order=True)


def _pieces(run: Run, rows: pl.DataFrame, width: float) -> pl.DataFrame:
    """Cut the time that each row stands for at the bins' edges; `factor` turns a row's counts into those of a piece.

    Bins end with the load: what follows is a few stragglers.
    """
    own = rows["start_s"].to_numpy()
    start, end = run.segments.spans(own, rows["end_s"].to_numpy())
    weight = rows["weight"].to_numpy()
    # While a run is being written, a weighted window may be on disk before its segment is.
    is_steady = end > rows["end_s"].to_numpy()
    is_placed = (weight == 1) | is_steady
    length = run.segments.covered(start, np.where(is_steady, end, np.minimum(end, run.load_end)))
    start, end = np.maximum(start, run.start), np.minimum(end, run.load_end)
    first = np.floor(start / width + 1e-9).astype(np.int64)
    last = np.maximum(np.ceil(end / width - 1e-9).astype(np.int64) - 1, first)
    counts = np.where(is_placed & (end > start) & (length > 0), last - first + 1, 0)
    row = np.repeat(np.arange(len(rows)), counts)
    number = first[row] + np.arange(len(row)) - np.repeat(np.cumsum(counts) - counts, counts)
    low, high = np.maximum(start[row], number * width), np.minimum(end[row], (number + 1) * width)
    factor = weight[row] * run.segments.covered(low, high) / length[row]
    columns = {"bin": number, "start_s": low, "end_s": high, "factor": factor}
    pieces = rows[row].with_columns(pl.Series(name, values) for name, values in columns.items())
    return pieces.filter(pl.col("factor") > 0).sort("bin")


def _summed(pieces: pl.DataFrame, counts: Sequence[str]) -> pl.DataFrame:
    sums = [(pl.col(name) * pl.col("factor")).sum() for name in counts]
    return pieces.group_by("bin", maintain_order=True).agg(pl.col("start_s").min(), pl.col("end_s").max(), *sums)
