"""Recomputes a row's numbers from the parts of the table that it could summarise."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import numpy as np

from eraft_analysis.importing.totals import statistics
from eraft_analysis.importing.totals.marks import LONGEST_BLOCK
from eraft_analysis.importing.totals.statistics import Statistic

#: Among fewer rows, one operation often has both the median time and the median latency.
_LEAST_RANKED = 50
_SAMPLE = 1 << 14


@dataclass(frozen=True)
class Numbers:
    """The times and latencies of a table's rows in microseconds, NaN where a cell has none."""

    times: np.ndarray
    latencies: np.ndarray
    #: The microseconds of the latencies' unit in the table.
    unit: float


@dataclass(frozen=True)
class Match:
    """A row's latency is a statistic of other rows."""

    statistic: Statistic
    #: Whether its time is too, and is not just near that of the next row.
    has_time: bool
    #: The share of operations with such numbers, which is the probability of a coincidence.
    chance: float

    @property
    def is_tie(self) -> bool:
        """Whether it only repeats another row's latency, as one timeout does another's."""
        return self.statistic.quantile is not None and not self.has_time


class Sections:
    """The rows of a table without some that may be statistics themselves. Rows go by their index in the table."""

    def __init__(self, numbers: Numbers, excluded: np.ndarray) -> None:
        """Rows without both numbers are left out as well, as a spreadsheet does."""
        self._numbers = numbers
        self._excluded = np.union1d(excluded, np.flatnonzero(np.isnan(numbers.times) | np.isnan(numbers.latencies)))
        self._times, self._latencies = (
            np.delete(column, self._excluded) if len(self._excluded) else column
            for column in (numbers.times, numbers.latencies)
        )

    def match(self, row: int, word: str | None, dividers: Sequence[np.ndarray]) -> Match | None:
        """Compares a row with the statistic of its label, if it has one. Each of `dividers` cuts the table anew."""
        time, latency = self._numbers.times[row], self._numbers.latencies[row]
        if not 0 < latency < np.inf:
            return None
        # Without a label more statistics are tried, so a match needs more digits and more rows.
        tried, digits, least = (statistics.named(word), 2, 2) if word else (statistics.COMMON, 3, 10)
        margin = statistics.rounding(latency, self._numbers.unit, digits)
        time_margin = statistics.rounding(time, 1e6, digits) if np.isfinite(time) else np.nan
        above, below = self._kept_before(np.array([row, row + 1])).tolist()
        neighbours = [index for index in (above - 1, below) if 0 <= index < len(self._times)]
        for start, stop in dict.fromkeys(self._around(row, dividers)):
            times, latencies = self._times[start:stop], self._latencies[start:stop]
            for statistic in tried if stop - start >= least else ():
                if not statistic.matches(latency, margin, latencies, self._numbers.unit):
                    continue
                has_time = statistic.matches(time, time_margin, times, self._numbers.unit)
                # Some operation is always the slowest, or the median.
                is_ranked = statistic.quantile is not None
                if is_ranked and not (word or (has_time and len(times) >= _LEAST_RANKED)):
                    continue
                if has_time and abs(self._times[neighbours] - time).min() > max(time_margin, np.ptp(times) / 100):
                    return Match(statistic, True, self._share(latency, margin, time, time_margin))
                # In a table that is sorted by latency, every row is the slowest so far.
                is_sorted = is_ranked and abs(self._latencies[neighbours] - latency).min() <= margin
                return Match(statistic, False, 1 if is_sorted else self._share(latency, margin))
        return None

    def _share(self, latency: float, margin: float, time: float = 0, time_margin: float = np.inf) -> float:
        """Of the rows with such numbers, apart from the one that a maximum or a median is taken from."""
        stride = len(self._times) // _SAMPLE + 1
        times = self._times[::stride]
        distances = abs(self._latencies[::stride] - latency)[abs(times - time) <= time_margin]
        # A short table may have no such row by luck, which a wider range shows.
        alike = ((np.count_nonzero(distances <= width) - 1) * margin / width for width in (margin, latency / 4))
        return float(max(0, *alike) / len(times))

    def _around(self, row: int, dividers: Sequence[np.ndarray]) -> Iterator[tuple[int, int]]:
        """The ranges from a row up and down to a divider or an end of the table, and then the whole table."""
        (above, below), count = self._kept_before(np.array([row, row + 1])), len(self._times)
        for rows in dividers:
            # The nearest ones may have only other statistics between them and the row.
            place = rows.searchsorted(row)
            cuts = self._kept_before(rows[max(place - LONGEST_BLOCK, 0) : place + LONGEST_BLOCK])
            yield cuts[cuts < above].max(initial=0), above
            yield below, cuts[cuts > below].min(initial=count)
        yield 0, above
        if above == below:
            yield 0, count

    def _kept_before(self, rows: np.ndarray) -> np.ndarray:
        return np.asarray(rows - self._excluded.searchsorted(rows))
