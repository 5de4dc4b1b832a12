"""Percentiles as the recorder reads them from its histogram, which cuts each power of two into 128 buckets."""

from __future__ import annotations

import numpy as np
import polars as pl

PER_MILLE = {"p50_ms": 500, "p90_ms": 900, "p95_ms": 950, "p99_ms": 990, "p999_ms": 999}

#: Operations are processed in parts of about this many, which bounds the memory.
_PART = 1 << 18


class Sample:
    """Latencies in whole microseconds, with their weights unless all are 1.

    Sorting numbers is several times faster than sorting indices, so each operation becomes one number: its row, and in
    the low 32 bits a code that ascends with its latency. That is the latency itself if it can be, and else its rank.
    """

    def __init__(self, latencies: np.ndarray, weights: np.ndarray | None) -> None:
        """Latencies are at least 0."""
        self._codes = latencies.astype(np.uint32)
        self._by_rank: tuple[np.ndarray, np.ndarray] | None = None
        if weights is not None or latencies.max(initial=0) >> 32:
            order = np.argsort(latencies)
            self._codes[order] = np.arange(len(order), dtype=np.uint32)
            self._by_rank = latencies[order], np.ones(len(order), np.uint8) if weights is None else weights[order]

    def percentiles(self, rows: np.ndarray, with_histograms: bool) -> pl.DataFrame:
        """For each `row` that occurs: its percentiles, `max_ms` and perhaps `histogram`. It overwrites `rows`."""
        keys = rows.astype("<i8", copy=False)
        keys <<= 32
        keys |= self._codes
        keys.sort()
        cuts = np.unique(np.searchsorted(keys, keys[_PART::_PART] >> 32 << 32))
        found = []
        for part in np.split(keys, cuts):
            # One row can have all operations, so the halves of its keys are not copied.
            codes, own = part.view("<u4").reshape(-1, 2).T
            nanoseconds, passed = self._decoded(codes)
            found.append(_of_sorted(own, nanoseconds, passed))
            if with_histograms:
                found[-1] = found[-1].with_columns(histogram=_histograms(own, nanoseconds, passed))
        return pl.concat(found)

    def _decoded(self, codes: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """The latencies in nanoseconds, and the running sum of their weights."""
        if self._by_rank is None:
            return np.multiply(codes, 1000, dtype=np.int64), np.arange(1, len(codes) + 1)
        latencies, weights = self._by_rank
        return 1000 * latencies[codes], np.cumsum(weights[codes], dtype=np.int64)


def _of_sorted(rows: np.ndarray, nanoseconds: np.ndarray, passed: np.ndarray) -> pl.DataFrame:
    """A percentile is the middle of its bucket, but within the smallest and the largest latency."""
    firsts = np.flatnonzero(np.append(True, rows[1:] != rows[:-1])[: len(rows)])
    lasts = np.append(firsts[1:], len(rows))[: len(firsts)] - 1
    before = np.append(0, passed[lasts])[:-1]
    columns = {"row": rows[firsts].astype(np.int64)}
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
