"""The weights of a sampled run's time, from `segments.csv`.

A steady window [start, end) is simulated and stands for itself and the skip [end, resume) that follows it. All other
time is simulated and has weight 1.
"""

from __future__ import annotations

from typing import Any

import numpy as np
import polars as pl

#: Traces have six decimals: a time that is closer than this to a boundary is on it.
_NEAR = 5e-7


class Segments:
    """The steady windows of a run, in order; a run that skips nothing has none."""

    def __init__(self, rows: pl.DataFrame) -> None:
        """Take the rows of `segments.csv`; raises ValueError, naming the line, when they contradict each other."""
        # An empty segment before all others gives every time a segment that starts before it.
        self._start, self._end, self._resume = (
            np.concatenate(([-1.0], rows[name].to_numpy())) for name in ("start_s", "end_s", "resume_s")
        )
        self._weight = np.concatenate(([1.0], rows["weight"].to_numpy()))
        length = self._end - self._start
        # Rounding to microseconds changes a window's length by up to 1 µs, which the weight multiplies.
        is_off = np.abs(self._resume - self._start - self._weight * length) > (self._weight + 1) * 4 * _NEAR
        for is_wrong, expected in (
            ((is_off | (self._weight < 1) | (length < 0))[1:], "resume_s - start_s = weight × (end_s - start_s)"),
            (self._start[1:] < self._resume[:-1] - _NEAR, "start_s at or after the previous resume_s"),
        ):
            if is_wrong.any():
                raise ValueError(f"line {np.argmax(is_wrong) + 2}: expected {expected}")

    def __len__(self) -> int:
        """The number of steady windows."""
        return len(self._start) - 1

    def integral(self, moment: Any) -> Any:
        """The integral of the weight from 0 to a time, or to each of an array; outside segments, that time itself."""
        index = self._index(moment)
        start, resume = self._start[index], self._resume[index]
        return np.where(moment < resume, np.minimum(start + self._weight[index] * (moment - start), resume), moment)

    def covered(self, start: Any, end: Any) -> Any:
        """The seconds of an interval, or of each of an array, that the traces stand for. Rates divide by it."""
        return end - start

    def single(self, start: float, end: float, weighted: float) -> float:
        """The length of one occurrence of an interval whose weighted length is given, in seconds.

        An outage of 2 s within a window of weight 100 counts as 200 s: it stands for 100 outages, not for a long one.
        One that lasts through a skip is as long as its weighted length.
        """
        first, last = np.searchsorted(self._end, [start + _NEAR, end - _NEAR])
        is_weighted = first < len(self._start) and self._start[first] < end
        return end - start if is_weighted and first == last else weighted

    def spans(self, start: np.ndarray, end: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """The time that each window stands for: the whole segment if it lies in a steady window, otherwise itself."""
        index = self._index(start + _NEAR)
        is_steady = start + _NEAR < self._end[index]
        return np.where(is_steady, self._start[index], start), np.where(is_steady, self._resume[index], end)

    @property
    def skipped(self) -> float:
        """The seconds that were not simulated."""
        return float((self._resume - self._end).sum())

    def skipped_between(self, start: float, end: float) -> float:
        """The seconds of an interval that were not simulated."""
        return float((self._resume.clip(start, end) - self._end.clip(start, end)).sum())

    def _index(self, moment: Any) -> Any:
        return np.maximum(np.searchsorted(self._start, moment, side="right") - 1, 0)
