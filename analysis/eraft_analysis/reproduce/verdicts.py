"""The decision rules. A verdict is `reproduced`, `not reproduced: why` or `not comparable: why`."""

from __future__ import annotations

from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results.statistics import Interval

REPRODUCED, NOT_REPRODUCED, NOT_COMPARABLE = "reproduced", "not reproduced", "not comparable"
#: A verdict needs this many seeds.
SEEDS = 5
#: The bounds for one of our own claims that a mechanism helps: by at least 5 %.
HELPS = (1.05, float("inf"))


def claimed(ratio: float) -> tuple[float, float]:
    """The bounds for an advantage that an abstract claims: at least 80 % of it."""
    return 1 + 0.8 * (ratio - 1), float("inf")


def plotted(ratio: float) -> tuple[float, float]:
    """The bounds for an advantage that a figure shows: between half of it and twice it."""
    return 1 + (ratio - 1) / 2, 1 + (ratio - 1) * 2


def kind(verdict: str) -> str:
    """A verdict without its reason."""
    return verdict.partition(":")[0]


class NotComparableError(Exception):
    """The runs cannot decide the claim; the message says why, and `ours` is their result, if any."""

    def __init__(self, why: str, ours: Interval | None = None) -> None:
        """Say why."""
        super().__init__(why)
        self.ours = ours


class NoDesignError(NotComparableError):
    """The search ran, and found no design that meets the SLO."""


class NotRunError(AnalysisError):
    """The search or the spec did not include what a claim needs."""

    def __init__(self, why: str = "not run") -> None:
        """By default, its verdict is that of an experiment without results."""
        super().__init__(why)


@dataclass(frozen=True)
class Finding:
    """What the runs say of a claim; `why` is None when they support it."""

    ours: Interval
    why: str | None = None
    #: The absolute values behind a ratio.
    note: str = ""
    #: The best result of a design without the paper's roles, and whether that is most of the advantage.
    simpler: float | None = None
    is_simpler_enough: bool | None = None
    #: Why `ours` is only a lower bound, if it is.
    handicap: str | None = None

    @property
    def verdict(self) -> str:
        """The verdict in words."""
        return REPRODUCED if self.why is None else f"{NOT_REPRODUCED}: {self.why}"


def within(ours: Interval, low: float, high: float, what: str) -> Finding:
    """Accept a confidence interval inside the bounds, and reject one outside.

    Raises NotComparableError when it crosses a bound.
    """
    least, most = ours.mean - ours.half, ours.mean + ours.half
    if most < low:
        return Finding(ours, f"{what} is {number(ours.mean)}, below {number(low)}")
    if least > high:
        return Finding(ours, f"{what} is {number(ours.mean)}, above {number(high)}")
    if least < low or most > high:
        raise NotComparableError(f"the interval includes the bound {number(low if least < low else high)}", ours)
    return Finding(ours)


def at_least(ours: Interval, low: float, what: str) -> Finding:
    """Accept a mean that is no smaller than a bound."""
    return within(ours, low, float("inf"), what)


def at_most(ours: Interval, high: float, what: str) -> Finding:
    """Accept a mean that is no larger than a bound."""
    return within(ours, float("-inf"), high, what)


def spread(ours: Interval) -> str:
    """A mean with the bounds of its interval, if it has one."""
    between = f" ({number(ours.low)} to {number(ours.high)})" if ours.low is not None else ""
    return f"{number(ours.mean)}{between}"


def number(value: float | None) -> str:
    """A number with four significant digits and no exponent; nothing for None."""
    if value is None:
        return ""
    if value != value or value in (float("inf"), float("-inf")):
        return str(value)
    digits = f"{value:.3e}"
    exponent = int(digits.split("e")[1])
    text = f"{float(digits):.{max(3 - exponent, 0)}f}"
    text = text.rstrip("0").rstrip(".") if "." in text else text
    return "0" if text in ("-0", "") else text
