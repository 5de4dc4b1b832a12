"""Which spans of several runs are comparable: those in which the same sites led and the same faults
were at work.

Who wins an election is chance, and where the leader stands decides what clients wait. Latencies under leaders at
different sites differ for that reason alone.
"""

from __future__ import annotations

import re
from bisect import bisect_left
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from eraft_analysis.traces.run import Run

#: A node's name without its number stands for its site.
_NUMBER = re.compile(r"\.[a-z]?\d+\b")


@dataclass(frozen=True)
class State:
    """What decides latencies at a moment: the site that leads each group, and the faults at work."""

    #: A group and its leader's site each, None for a group without a leader; None when leaders were not recorded.
    leaders: tuple[tuple[str, str | None], ...] | None
    faults: tuple[str, ...]

    @property
    def is_led(self) -> bool:
        """Whether every group has a leader, as far as is known."""
        return bool(self.leaders) and all(site is not None for _, site in self.leaders or ())

    def led(self) -> str:
        """Who leads, in words."""
        if self.leaders is None:
            return "an unknown site"
        sites = [site or "no site" for _, site in self.leaders]
        return ", ".join(dict.fromkeys(sites)) or "no site"


@dataclass(frozen=True)
class Span:
    """A part of the runs' common time, with the state of each run in it, and the runs that are compared."""

    start: float
    end: float
    states: tuple[State, ...]
    #: For each run whether its operations of this time count.
    kept: tuple[bool, ...]


def spans(pools: Sequence[Sequence[Run]]) -> list[Span]:
    """Cut the time after the longest warm-up where any run changes its state, and choose what is alike.

    Of every state as many runs are kept in each pool as the pool with the fewest has in it at that time, so that pools
    are mixed alike. The last span goes on to the end of the operations in flight.
    """
    runs = [run for pool in pools for run in pool]
    start, end = max(run.manifest.warmup_s for run in runs), min(run.load_end for run in runs)
    edges = {start, end}.union(*(_changes(run) for run in runs))
    borders = sorted(edge for edge in edges if start <= edge <= end)
    found: list[Span] = []
    middles = [(first + last) / 2 for first, last in pairwise(borders)]
    moments = zip(*(_states(run, middles) for run in runs), strict=True)
    for (first, last), states in zip(pairwise(borders), moments, strict=True):
        kept = _chosen(pools, states)
        if found and (found[-1].states, found[-1].kept) == (states, kept):
            first = found.pop().start
        found.append(Span(first, last, states, kept))
    return found


def _chosen(pools: Sequence[Sequence[Run]], states: tuple[State, ...]) -> tuple[bool, ...]:
    parts, place = [], 0
    for pool in pools:
        parts.append(states[place : place + len(pool)])
        place += len(pool)
    counts = [Counter(state for state in part if state.is_led) for part in parts]
    fewest = counts[0]
    for count in counts[1:]:
        fewest = fewest & count
    kept = []
    for part in parts:
        left = Counter(fewest)
        for state in part:
            kept.append(left[state] > 0)
            left[state] -= 1
    return tuple(kept)


def _changes(run: Run) -> set[float]:
    """The moments at which who leads, or which faults are at work, may change."""
    moments = {moment for reign in run.reigns for moment in (reign.start, reign.end)}
    moments |= {moment for fault in run.faults for moment in (fault.start, fault.end) if moment is not None}
    return moments


def _states(run: Run, moments: Sequence[float]) -> list[State]:
    """The state at each of these ascending moments."""

    def during(start: float, end: float) -> slice:
        return slice(bisect_left(moments, start), bisect_left(moments, end))

    unled: dict[str, str | None] = dict.fromkeys(sorted({reign.group for reign in run.reigns}))
    leaders = [dict(unled) for _ in moments]
    for reign in run.reigns:
        for sites in leaders[during(reign.start, reign.end)]:
            sites[reign.group] = reign.site
    faults: list[list[str]] = [[] for _ in moments]
    for fault in run.faults:
        if fault.end is not None:
            for labels in faults[during(fault.start, fault.end)]:
                labels.append(_NUMBER.sub("", fault.label))
    is_recorded = run.has("elections")
    return [
        State(tuple(sites.items()) if is_recorded else None, tuple(sorted(labels)))
        for sites, labels in zip(leaders, faults, strict=True)
    ]
