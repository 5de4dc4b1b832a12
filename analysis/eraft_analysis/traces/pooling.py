"""Latency percentiles of several windows together.

Percentiles cannot be averaged: a short stall would distort a bin of hours, or vanish from it.
"""

from __future__ import annotations

import numpy as np
import polars as pl

from eraft_analysis.errors import AnalysisError

#: The percentiles that a window records, with their shares.
_RECORDED = {"p50_ms": 0.5, "p90_ms": 0.9, "p95_ms": 0.95, "p99_ms": 0.99, "p999_ms": 0.999, "max_ms": 1.0}
#: The percentiles that bins have.
_POOLED = ("p50_ms", "p95_ms", "p99_ms")
#: Bisection steps on a logarithmic scale: five decades are narrowed to 0.1 %.
_STEPS = 14
_LEAST_MS = 1e-3
_WIDTH_MS = 2.0 ** (pl.col("bucket") // 16 + 2) / 1e6


def has_histograms(windows: pl.DataFrame) -> bool:
    """Whether all windows with operations have a histogram, as they do since format 4."""
    return windows.filter(pl.col("count") > 0)["histogram"].null_count() == 0


def pooled_percentiles(pieces: pl.DataFrame) -> dict[str, np.ndarray]:
    """The percentiles of each `bin`, from non-empty windows in the order of the bins, each counted `factor` times.

    A result lies between the windows' smallest and largest value for that percentile, so it is exact where they agree.
    """
    return _from_histograms(pieces) if has_histograms(pieces) else _from_percentiles(pieces)


def share_within(windows: pl.DataFrame, limits_ms: np.ndarray) -> np.ndarray:
    """The share of these windows' operations that took at most each limit, from their histograms."""
    counts = _bucket_masses(
        windows.filter(pl.col("count") > 0).with_columns(bin=0, factor=pl.col("weight").cast(pl.Float64))
    )
    ends, widths = counts.select(end=(17 + pl.col("bucket") % 16) * _WIDTH_MS, width=_WIDTH_MS).to_numpy().T
    passed = np.clip((limits_ms[:, np.newaxis] - ends) / widths + 1, 0, 1)
    return np.asarray(passed @ counts["mass"].to_numpy() / counts["mass"].sum())


def _bucket_masses(pieces: pl.DataFrame) -> pl.DataFrame:
    """The sum of the histograms of each `bin`."""
    if len(wrong := pieces.filter(~pl.col("histogram").str.contains(r"^\d{1,3}x\d{1,18}( \d{1,3}x\d{1,18})*$"))):
        raise AnalysisError(f"latency_windows.csv: histogram: found {wrong['histogram'][0]!r}, expected '290x7 291x2'")
    bucket, count = (pl.col("histogram").str.split("x").list.get(part).cast(pl.Int64) for part in (0, 1))
    return (
        pieces.select("bin", "factor", pl.col("histogram").str.split(" "))
        .explode("histogram")
        .group_by("bin", bucket=bucket)
        .agg(mass=(count * pl.col("factor")).sum())
        .sort("bin", "bucket")
    )


def _from_histograms(pieces: pl.DataFrame) -> dict[str, np.ndarray]:
    """Add up the histograms, and interpolate within the bucket that holds the rank."""
    mass = pl.col("mass")
    buckets = _bucket_masses(pieces).with_columns(passed=mass.cum_sum().over("bin"), total=mass.sum().over("bin"))
    found = {}
    for name in _POOLED:
        # The allowance keeps a rank that falls on a bucket's last operation in that bucket.
        excess = pl.col("passed") - _RECORDED[name] * pl.col("total") * (1 - 1e-12)
        value = (17 + pl.col("bucket") % 16 - excess / pl.col("mass")) * _WIDTH_MS
        values = buckets.filter(excess >= 0).group_by("bin", maintain_order=True).agg(value=value.first())["value"]
        bounds = pieces.group_by("bin", maintain_order=True).agg(low=pl.min(name), high=pl.max(name))
        found[name] = np.clip(values.to_numpy(), bounds["low"].to_numpy(), bounds["high"].to_numpy())
    return found


def _from_percentiles(pieces: pl.DataFrame) -> dict[str, np.ndarray]:
    """Take each window's CDF as linear between its percentiles, which is far off where it has a gap."""
    _, firsts, group = np.unique(pieces["bin"].to_numpy(), return_index=True, return_inverse=True)
    mass = (pieces["count"] * pieces["factor"]).to_numpy()
    total = np.add.reduceat(mass, firsts)
    knots = {name: np.maximum(pieces[name].to_numpy(), _LEAST_MS) for name in _RECORDED}
    # Nothing is recorded below the median: the slope above it continues, down to a latency of 0 at most.
    least = np.maximum(knots["p50_ms"] - 1.25 * (knots["p90_ms"] - knots["p50_ms"]), 0)
    upper = np.array(list(knots.values()))
    spread = np.maximum(np.diff(upper, axis=0, prepend=[least]), 1e-9)
    shares = np.diff([0.0, *_RECORDED.values()])[:, np.newaxis]
    found = {}
    for name in _POOLED:
        low, high = np.minimum.reduceat(knots[name], firsts), np.maximum.reduceat(knots[name], firsts)
        for _ in range(_STEPS):
            middle = np.sqrt(low * high)
            above = (shares * np.clip((upper - middle[group]) / spread, 0, 1)).sum(axis=0)
            is_reached = np.add.reduceat(mass * (1 - above), firsts) >= _RECORDED[name] * total
            low, high = np.where(is_reached, low, middle), np.where(is_reached, middle, high)
        found[name] = high
    return found
