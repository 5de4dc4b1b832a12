"""Intervals within bounds, and their coverage as docs/guides/plots.md states it. `pytest -s` prints that table."""

import math

import numpy as np
import pytest

from eraft_analysis.results.statistics import NON_NEGATIVE, SHARE, UNBOUNDED, frontier, interval


def collapsing(random, size):
    return np.where(random.random(size) < 0.2, random.beta(8, 2, size), random.beta(999, 1, size))


@pytest.mark.parametrize(
    ("draw", "mean", "bounds", "least"),
    [
        (lambda random, size: random.normal(100, 10, size), 100, NON_NEGATIVE, 94),
        (lambda random, size: random.lognormal(0, 1, size), math.exp(0.5), NON_NEGATIVE, 86),
        (lambda random, size: random.beta(19, 1, size), 0.95, SHARE, 92),
        (lambda random, size: random.beta(29.7, 0.3, size), 0.99, SHARE, 84),
        (collapsing, 0.2 * 0.8 + 0.8 * 0.999, SHARE, 45),
    ],
)
def test_coverage(draw, mean, bounds, least):
    for seeds in (3, 5, 10):
        samples = draw(np.random.default_rng(1), (4000, seeds)).tolist()
        ours, student = ([interval(values, limits) for values in samples] for limits in (bounds, UNBOUNDED))
        assert all(bounds[0] <= one.low <= one.mean <= one.high <= bounds[1] for one in ours)
        covered, by_student = (sum(one.low <= mean <= one.high for one in found) / 40 for found in (ours, student))
        print(f"mean {mean:.4g}, {seeds} seeds: {covered:.0f} ({by_student:.0f})")
        assert max(least, by_student - 0.5) <= covered <= 96.5


def test_the_limits_solve_the_score_equation():
    values = [0.8, 0.99, 1.0]
    student, found = interval(values), interval(values, SHARE)
    assert found.low < student.low < found.high < 1 < student.high
    for limit in (found.low, found.high):
        assert (limit - 0.93) ** 2 == pytest.approx(student.half**2 * limit * (1 - limit) / (0.93 * 0.07))


@pytest.mark.parametrize("value", [0, 0.5, 1])
def test_equal_values_have_no_width(value):
    found = interval([value] * 3, SHARE)
    assert found.low == found.high == value


def test_a_frontier_keeps_ties_and_drops_dominated_and_unknown_points():
    points = [(2, 5), (1, 9), (2, 5), (3, 5), (2, 6), (0, math.nan), (4, 10)]
    assert frontier(points) == [1, 0, 2]
    assert frontier(points, maximize_y=True) == [1, 6]


@pytest.mark.parametrize(("count", "t"), [(2, 12.706), (10, 2.262), (32, 2.040), (122, 1.980)])
def test_the_width_follows_the_published_table_for_any_number_of_seeds(count, t):
    # The standard error of alternating signs is 1 / sqrt(count - 1).
    assert interval([-1, 1] * (count // 2)).half == pytest.approx(t / (count - 1) ** 0.5)
