"""Percentiles as the recorder reads them from its histogram, which cuts each power of two into 128 buckets."""

from __future__ import annotations

import numpy as np
import polars as pl

PER_MILLE = {"p50_ms": 500, "p90_ms": 900, "p95_ms": 950, "p99_ms": 990, "p999_ms": 999}

#: Operations are processed in parts of about this many, which bounds the memory.
_PART = 1 << 18


def ascending(indices: np.ndarray, latencies: np.ndarray) -> np.ndarray:
    """The indices in the order of their latencies, which are whole numbers of at least 0."""
    keys, bits = latencies[indices].astype(np.int64, copy=False), len(latencies).bit_length()
    if int(keys.max(initial=0)).bit_length() + bits > 63:
        return np.asarray(indices[np.argsort(keys)])
    # Numbers that hold both sort several times faster than indices.
    keys <<= bits
    keys |= indices
    keys.sort()
    keys &= (1 << bits) - 1
    return np.asarray(keys)


def percentiles(rows: np.ndarray, latencies: np.ndarray, weights: np.ndarray, with_histograms: bool) -> pl.DataFrame:
    """For each `row` that occurs: its percentiles, `max_ms` and perhaps `histogram`. Latencies are ascending, in µs.

    To save memory, it overwrites `rows`.
    """
    # Sorting numbers is several times faster than a stable sort of indices.
    keys = rows.astype(np.int64, copy=False)
    keys <<= 32
    keys |= np.arange(len(keys), dtype=np.uint32)
    keys.sort()
    cuts = np.unique(np.searchsorted(keys, keys[_PART::_PART] >> 32 << 32))
    found = []
    for part in np.split(keys, cuts):
        own, order = part >> 32, part & 0xFFFFFFFF
        nanoseconds, passed = 1000 * latencies[order], np.cumsum(weights[order], dtype=np.int64)
        found.append(_of_sorted(own, nanoseconds, passed))
        if with_histograms:
            found[-1] = found[-1].with_columns(histogram=_histograms(own, nanoseconds, passed))
    return pl.concat(found)


def _of_sorted(rows: np.ndarray, nanoseconds: np.ndarray, passed: np.ndarray) -> pl.DataFrame:
    """A percentile is the middle of its bucket, but within the smallest and the largest latency."""
    firsts = np.flatnonzero(np.append(True, rows[1:] != rows[:-1])[: len(rows)])
    lasts = np.append(firsts[1:], len(rows))[: len(firsts)] - 1
    before = np.append(0, passed[lasts])[:-1]
    columns = {"row": rows[firsts]}
    for name, per_mille in PER_MILLE.items():
        rank = before + ((passed[lasts] - before) * per_mille + 999) // 1000
        middle = _middle(_bucket(nanoseconds[np.searchsorted(passed, rank)]))
        columns[name] = np.clip(middle, nanoseconds[firsts], nanoseconds[lasts]) / 1e6
    return pl.DataFrame(columns | {"max_ms": nanoseconds[lasts] / 1e6})


def _histograms(rows: np.ndarray, nanoseconds: np.ndarray, passed: np.ndarray) -> pl.Series:
    """The text of each row, whose buckets each join eight."""
    joined = _bucket(nanoseconds) >> 3
    lasts = np.flatnonzero(np.append((rows[1:] != rows[:-1]) | (joined[1:] != joined[:-1]), True)[: len(rows)])
    counts = pl.DataFrame({"row": rows[lasts], "bucket": joined[lasts], "count": np.diff(passed[lasts], prepend=0)})
    texts = counts.select(pl.col("row").set_sorted(), text=pl.format("{}x{}", "bucket", "count"))
    return texts.group_by("row", maintain_order=True).agg("text")["text"].list.join(" ")


def _bucket(nanoseconds: np.ndarray) -> np.ndarray:
    shift = np.maximum(np.frexp(nanoseconds)[1] - 8, 0)
    return shift * 128 + (nanoseconds >> shift)


def _middle(bucket: np.ndarray) -> np.ndarray:
    shift = np.maximum(bucket // 128 - 1, 0)
    return ((bucket - shift * 128) << shift) + (1 << shift >> 1)
