"""The period of a monitor's samples, and where some are missing."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise


def spacings_of(samples: Sequence[tuple[int, object]]) -> list[int]:
    """The time from each sample to the next."""
    return [after - before for (before, _), (after, _) in pairwise(samples)]


def is_gap(spacing: int, period: int) -> bool:
    """Whether a spacing is closer to two periods than to one."""
    return spacing - period > period // 2


def usual_spacing(samples: Sequence[tuple[int, object]]) -> int | None:
    """That of most samples, provided that few are much closer, as after one that is late."""
    if not (spacings := sorted(spacings_of(samples))):
        return None
    median = spacings[len(spacings) // 2]
    short = sum(is_gap(median, one) for one in spacings)
    usual = sum(not is_gap(one, median) for one in spacings) - short
    return median if 3 * short <= usual else None


def missing(spacings: Sequence[int], period: int) -> list[int]:
    """How many samples each spacing lacks. A late sample is none: the next one follows it that much sooner."""
    on_time = (one - max(0, period - following) for one, following in pairwise([*spacings, period]))
    return [max(1, round(one / period) - 1) if is_gap(one, period) else 0 for one in on_time]


def is_too_long(period: int, spacings: Sequence[int]) -> bool:
    """Whether over a tenth of the samples are much closer than a period, besides those that follow a late one."""
    on_time = (one + max(0, previous - period) for previous, one in pairwise([period, *spacings]))
    return 10 * sum(is_gap(period, one) for one in on_time) > len(spacings)


def pauses(spacings: Sequence[int]) -> list[int]:
    """Among spacings without a period, the indices of those that are far longer than random times would leave."""
    if len(spacings) < 20:
        return []
    limit = 10 * sorted(spacings)[len(spacings) * 9 // 10]
    return [index for index, one in enumerate(spacings) if one > limit]
