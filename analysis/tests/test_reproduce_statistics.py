"""Intervals, lines and the decision rules of the reproduction."""

from __future__ import annotations

import pytest

from eraft_analysis.reproduce.verdicts import NotComparableError, claimed, plotted, within
from eraft_analysis.reproduce.verdicts import number as digits
from eraft_analysis.results.statistics import Interval, fit, interval, proportion


def test_the_interval_decides_and_not_the_mean() -> None:
    assert within(Interval(8, 7.5, 8.5), *claimed(9), "it").why is None
    assert within(Interval(7, 6.7, 7.3), *claimed(9), "it").why == "it is 7, below 7.4"
    assert within(Interval(200, 190, 210), *plotted(5), "it").why == "it is 200, above 9"
    with pytest.raises(NotComparableError, match=r"includes the bound 7\.4"):
        within(Interval(8, 7, 9), *claimed(9), "it")


def test_intervals_are_students_t() -> None:
    # By hand: mean 2, deviation 1, t(2) = 4.303, half = 4.303 / sqrt(3).
    found = interval([1.0, 2.0, 3.0])
    assert (found.mean, found.count) == (2, 3)
    assert found.high == pytest.approx(2 + 2.4843, abs=1e-4)
    assert interval([5.0]).low is None
    with pytest.raises(ValueError, match="no value"):
        interval([])


def test_shares_of_runs_have_wilsons_interval() -> None:
    # By hand: z² = 3.8416; none of 15 gives 0 to z² / (15 + z²), half of 4 gives 0.5 ± 1.96 / sqrt(4 · (4 + z²)).
    none, half = proportion(0, 15), proportion(2, 4)
    assert (none.mean, none.low, none.high) == pytest.approx((0, 0, 3.8416 / 18.8416))
    assert (half.mean, half.low, half.high) == pytest.approx((0.5, 0.15, 0.85), abs=5e-4)


def test_lines_are_least_squares() -> None:
    line = fit([0, 1, 2], [1, 3, 5])
    assert (line.slope, line.intercept, line.r_squared) == (2, 1, 1)
    assert fit([0, 1, 2], [0, 1, 0]).r_squared == pytest.approx(0)


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (0, "0"),
        (1, "1"),
        (84.5, "84.5"),
        (0.845, "0.845"),
        (123456.7, "123500"),
        (-0.00012345, "-0.0001234"),
        (None, ""),
    ],
)
def test_numbers_have_four_digits(value: float | None, text: str) -> None:
    assert digits(value) == text
