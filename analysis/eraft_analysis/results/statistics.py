"""Means over seeds with their 95 % confidence intervals, Pareto frontiers and least-squares lines.

Each run gives one value. The runs of a configuration differ only in their seeds and are independent.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cache

import mpmath

#: The 97.5 % quantile of the normal distribution.
_NORMAL = 1.960

#: The least and the greatest value that a metric can have.
Bounds = tuple[float, float]
UNBOUNDED: Bounds = (-math.inf, math.inf)
NON_NEGATIVE: Bounds = (0.0, math.inf)
SHARE: Bounds = (0.0, 1.0)


@dataclass(frozen=True)
class Interval:
    """A mean, and the bounds of its 95 % confidence interval; None when one value alone gives none."""

    mean: float
    low: float | None = None
    high: float | None = None
    count: int = 1
    #: The values that were averaged, if they are known.
    values: tuple[float, ...] = field(default=(), compare=False, repr=False)

    @property
    def half(self) -> float:
        """Half the width of a symmetric interval; 0 when there is none. One with bounds is not symmetric."""
        return 0.0 if self.high is None else self.high - self.mean

    def scaled(self, factor: float) -> Interval:
        """The same in another unit, such as percent."""
        values = tuple(factor * value for value in self.values)
        if self.low is None or self.high is None:
            return Interval(factor * self.mean, None, None, self.count, values)
        low, high = sorted((factor * self.low, factor * self.high))
        return Interval(factor * self.mean, low, high, self.count, values)


def bounds_of(metric: str) -> Bounds:
    """The range of a run's metric, by its name in a study or in `sweep.csv`. Differences of metrics have none."""
    return SHARE if metric.endswith(("_ratio", "_share")) else NON_NEGATIVE


def interval(values: Sequence[float], bounds: Bounds = UNBOUNDED) -> Interval:
    """Average values of independent runs; raises ValueError when there is none.

    Without bounds, or if the mean is outside them, the interval is Student's t. With bounds it is the quasi-likelihood
    score interval, which stays within them and approaches Student's far from them.
    """
    count = len(values)
    if count == 0:
        raise ValueError("there is no value to average")
    mean = math.fsum(values) / count
    if count == 1:
        return Interval(mean, values=tuple(values))
    variance = math.fsum((value - mean) ** 2 for value in values) / (count - 1)
    half = _student_t(count - 1) * math.sqrt(variance / count)
    return Interval(mean, *_score_limits(mean, half, bounds), count, tuple(values))


@cache
def _student_t(freedom: int) -> float:
    """The 97.5 % quantile of Student's t, to three decimals as in tables."""

    def excess(t: float) -> float:
        return float(mpmath.betainc(freedom / 2, 0.5, 0, freedom / (freedom + t * t), regularized=True)) - 0.05

    return round(float(mpmath.findroot(excess, (1.9, 13), solver="illinois", tol=1e-16)), 3)


def _score_limits(mean: float, half: float, bounds: Bounds) -> tuple[float, float]:
    """Solve (m - mean)² = half² V(m) / V(mean), where V is the product of the distances to the finite bounds.

    As in Wilson's interval, the variance is that at the candidate m, and so vanishes at a bound.
    """
    least, most = bounds
    if mean in bounds:
        return max(mean - half, least), min(mean + half, most)
    if bounds == UNBOUNDED or not least < mean < most:
        return mean - half, mean + half
    # With m = mean + half z, the equation is z² = (1 + below z) (1 - above z).
    below, above = half / (mean - least), half / (most - mean)
    root = math.sqrt((below + above) ** 2 + 4)
    low, high = (mean + half * (below - above + sign * root) / (2 + 2 * below * above) for sign in (-1, 1))
    return max(low, least), min(high, most)


def frontier(points: Sequence[tuple[float, float]], maximize_y: bool = False) -> list[int]:
    """The indices of the Pareto-optimal points, by ascending x. Lower x is better, and lower y unless `maximize_y`.

    Equal points do not dominate each other. A point with NaN is never optimal.
    """
    known = [(x, -y if maximize_y else y, index) for index, (x, y) in enumerate(points)]
    best: list[tuple[float, float, int]] = []
    for x, y, index in sorted(point for point in known if not any(map(math.isnan, point))):
        if not best or y < best[-1][1] or (x, y) == best[-1][:2]:
            best.append((x, y, index))
    return [index for _, _, index in best]


def proportion(count: float, total: int) -> Interval:
    """The share of runs in which something happened, with Wilson's interval at 95 %.

    Student's t would have no width if all runs were alike. Raises ValueError without runs.
    """
    if total == 0:
        raise ValueError("there is no run")
    share, square = count / total, _NORMAL**2
    middle = (share + square / (2 * total)) / (1 + square / total)
    half = _NORMAL * math.sqrt(share * (1 - share) / total + square / (4 * total**2)) / (1 + square / total)
    return Interval(share, max(middle - half, 0.0), min(middle + half, 1.0), total)


@dataclass(frozen=True)
class Line:
    """A least-squares line, and the share of the variance that it explains."""

    slope: float
    intercept: float
    r_squared: float

    def at(self, x: float) -> float:
        """The line's height."""
        return self.intercept + self.slope * x


def fit(xs: Sequence[float], ys: Sequence[float]) -> Line:
    """Fit a line; raises ValueError when there are fewer than two distinct xs."""
    if len(set(xs)) < 2:
        raise ValueError("a line needs two places that differ")
    mean_x, mean_y = math.fsum(xs) / len(xs), math.fsum(ys) / len(ys)
    spread = math.fsum((x - mean_x) ** 2 for x in xs)
    slope = math.fsum((x - mean_x) * (y - mean_y) for x, y in zip(xs, ys, strict=True)) / spread
    intercept = mean_y - slope * mean_x
    total = math.fsum((y - mean_y) ** 2 for y in ys)
    rest = math.fsum((y - intercept - slope * x) ** 2 for x, y in zip(xs, ys, strict=True))
    return Line(slope, intercept, 1.0 if total == 0 else 1 - rest / total)
