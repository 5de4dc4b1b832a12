"""A request rate over time."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs.options import SECOND

#: A time and a value.
Point = tuple[int, float]
#: The limits of a spec.
MOST_POINTS = 1_000_000
LARGEST_NUMBER = 1e9


def rounded(rate: float) -> float:
    """To six decimals: more digits would only make a trace larger."""
    return math.floor(rate * 1e6 + 0.5) / 1e6


def shortened(rate: float) -> float:
    """To nine significant digits, since normalised rates can be tiny."""
    return float(f"{rate:.9g}")


@dataclass(frozen=True)
class Curve:
    """Each rate holds until the next."""

    #: At least one, in order of time.
    points: Sequence[Point]
    #: When the last one ends; None if the recording does not say.
    end: int | None = None

    @property
    def length(self) -> int | None:
        """Without an end, the last point lasts as long as the one before; None for a single point."""
        last = self.points[-1][0]
        if self.end is not None and self.end >= last:
            return self.end
        return 2 * last - self.points[-2][0] if len(self.points) > 1 else None

    def averaged(self, step: int) -> Curve:
        """The mean rate of each step, which preserves the number of requests. The last step may be shorter."""
        if not (stop := self.length):
            return self
        if stop // step > 10 * MOST_POINTS:
            raise AnalysisError(f"--step: found {stop // step} steps, expected a longer step")
        means: list[Point] = []
        rate, index = 0.0, 0
        for start in range(0, stop, step):
            now, limit, requests = start, min(start + step, stop), 0.0
            while index < len(self.points) and self.points[index][0] < limit:
                requests += rate * ((self.points[index][0] - now) / SECOND)
                now, rate = self.points[index]
                index += 1
            requests += rate * ((limit - now) / SECOND)
            means.append((start, shortened(requests / ((limit - start) / SECOND))))
        return Curve([*means, (stop, 0)] if self.points[-1] == (stop, 0) else means, stop)


def total(curves: Sequence[Curve]) -> Curve:
    """The sum. A curve that ends early, such as that of a deleted pod, adds nothing afterwards."""
    if len(curves) == 1:
        return curves[0]
    end = max((curve.end for curve in curves if curve.end is not None), default=None)
    changes: dict[int, float] = defaultdict(float)
    for curve in curves:
        before = 0.0
        for at, rate in curve.points:
            changes[at] += rate - before
            before = rate
        # Targets are scraped at different offsets, so ending less than a period early is normal.
        if end and curve.end is not None and 0 < end - curve.end >= curve.end - curve.points[-1][0]:
            changes[curve.end] -= before
    points, rate = [], 0.0
    for at, change in sorted(changes.items()):
        rate += change
        points.append((at, max(0, rounded(rate))))
    return Curve(points, end)


def counted(counts: Sequence[Point], step: int) -> Curve:
    """The rates of the requests that a log has in some steps of its clock. The other steps have none."""
    rates: dict[int, float] = {}
    for at, count in counts:
        rates[at] = count / (step / SECOND)
        rates[at + step] = 0
    return Curve(list(rates.items()), counts[-1][0] + step)
