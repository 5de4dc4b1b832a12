"""Groups series into recordings: those that were recorded at the same time."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from operator import itemgetter

from eraft_analysis.evaluate.recorded.files import DATED, Series, Steps
from eraft_analysis.program.specs import value_at

#: Across a longer gap between two files of a price history, the price is unknown rather than unchanged.
_PAGE_GAP = 2 * 86_400
#: A series that would cut a recording to a smaller share of its longest series starts another recording.
_LEAST_OVERLAP = 0.1


@dataclass(frozen=True)
class Recording:
    """Simultaneous series of one kind, and the span that all of them cover."""

    series: Sequence[Series]
    start: float
    end: float

    @property
    def kind(self) -> str:
        """`load`, `revocations` or `prices`."""
        return self.series[0].kind

    @property
    def length(self) -> float:
        """In seconds."""
        return self.end - self.start

    @cached_property
    def peak(self) -> float:
        """The highest value of any series."""
        return max(value for series in self.series for _, value in series.steps)

    @property
    def replays(self) -> str:
        """What its instance counts mean, as a value of `spot.revocation.replays`."""
        if self.peak <= 1:
            return "availability"
        return "capacity" if all(series.is_probe for series in self.series) else "share"

    def window(self, series: Series, offset: float, length: float) -> Steps:
        """The steps of a run that starts at an offset. Past the end, counts repeat and the last price holds."""
        steps: Steps = []
        start, done = self.start + offset, 0.0
        while done < length:
            stop = start + length - done
            if repeats := self.kind == "revocations" and stop > self.end:
                stop = self.end
            first = bisect_right(series.steps, start, key=itemgetter(0))
            last = bisect_left(series.steps, stop, key=itemgetter(0))
            steps.append((done, value_at(series.steps, start)))
            steps += [(done + at - start, value) for at, value in series.steps[first:last]]
            start, done = self.start, done + stop - start if repeats else length
        return steps


def group(all_series: Iterable[Series]) -> list[Recording]:
    """The recordings that last for some time, and have a value above 0."""
    found: list[Recording] = []
    for series in sorted(_join_pages(all_series), key=lambda series: series.start - series.end):
        for index, recording in enumerate(found):
            longest = recording.series[0]
            start, end = max(recording.start, series.start), min(recording.end, series.end)
            overlaps = end - start > _LEAST_OVERLAP * (longest.end - longest.start)
            if (longest.kind, longest.clock) == (series.kind, series.clock) and overlaps:
                found[index] = Recording([*recording.series, series], start, end)
                break
        else:
            found.append(Recording([series], series.start, series.end))
    return [recording for recording in map(_without_idle_start, found) if recording.length >= 1]


def _without_idle_start(recording: Recording) -> Recording:
    """A recorder starts before its first instance is granted, which is no drought. All zones lose the same span."""
    first = min(next((at for at, value in series.steps if value), recording.end) for series in recording.series)
    return replace(recording, start=max(recording.start, first))


def _join_pages(all_series: Iterable[Series]) -> list[Series]:
    """Join the parts of a pool's price history. Of two prices for one instant, the older file's holds."""
    joined: list[Series] = []
    for series in sorted(all_series, key=lambda series: (series.instance, series.zone, series.start)):
        last = joined[-1] if joined and series.instance and series.clock == DATED else None
        if (
            last
            and (last.instance, last.zone) == (series.instance, series.zone)
            and series.start <= last.end + _PAGE_GAP
        ):
            steps = sorted(dict(series.steps + last.steps).items())
            joined[-1] = replace(last, files=[*last.files, *series.files], steps=steps, end=max(last.end, series.end))
        else:
            joined.append(series)
    return joined
