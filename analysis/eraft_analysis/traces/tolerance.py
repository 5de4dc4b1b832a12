"""The fault tolerance of a run over time: that of the group that has the least."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from eraft_analysis.traces.run import Run

#: The level of a group whose effective voters are no quorum.
NO_QUORUM = -1


class Step(NamedTuple):
    """A time in which `level` more voters may fail."""

    start: float
    end: float
    level: int


@dataclass(frozen=True)
class Tolerance:
    """After the warm-up, as in the summary. Times are seconds."""

    lowest: int
    final: int
    #: The time in which no further voter could fail, and the part of it without a quorum.
    no_spare: float
    no_quorum: float


def steps(run: Run) -> list[Step]:
    """From the run's start to the end of its load; neighbours differ. There are none before format 6."""
    rows = run.trace("tolerance", ["at_s", "group", "voters", "tolerance"]).sort("at_s", maintain_order=True).rows()
    levels: dict[str, int] = {}
    found: list[Step] = []
    for (at, group, voters, level), (until, *_) in pairwise([*rows, (run.load_end,)]):
        levels[group] = NO_QUORUM if level is None else level
        if not voters:
            del levels[group]
        start, end = max(at, run.start), min(until, run.load_end)
        if levels and start < end:
            least = min(levels.values())
            if found and (found[-1].end, found[-1].level) == (start, least):
                start = found.pop().start
            found.append(Step(start, end, least))
    return found


def changes(run: Run) -> list[Step]:
    """The `steps`, if they are worth drawing: none if there is one level throughout, and a quorum."""
    found = steps(run)
    levels = {step.level for step in found}
    return found if len(levels) > 1 or NO_QUORUM in levels else []


def tolerance(run: Run) -> Tolerance | None:
    """None if no group had a figure after the warm-up."""
    warmup = run.manifest.warmup_s
    spans = [(end - max(start, warmup), level) for start, end, level in steps(run) if end > warmup]
    if not spans:
        return None
    levels = [max(level, 0) for _, level in spans]
    no_spare, no_quorum = (sum((length for length, level in spans if level <= most), 0.0) for most in (0, NO_QUORUM))
    return Tolerance(min(levels), levels[-1], no_spare, no_quorum)
