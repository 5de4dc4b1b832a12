"""The intervals of a run, before a suite has put a price on them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import Literal, NamedTuple

Part = Literal["instances", "transfer", "misses", "risk"]
#: A start and an end, in seconds.
Span = tuple[float, float]
#: Consecutive intervals of a bill are one if their costs per second differ by less than this factor.
_SIMILAR = 1.25


class Item(NamedTuple):
    """An interval with one cause. It is a list in a cached result."""

    start: float
    end: float
    #: USD for the bill. Otherwise seconds: for misses, the time in which missing everything would cost the same.
    amount: float
    part: Part
    #: A code; docs/reference/benchmark.md lists them.
    cause: str
    site: str
    detail: str


def merged(items: Iterable[Item], may_join: Callable[[Item, Item], bool]) -> list[Item]:
    """Join consecutive items that differ only in their times and amounts."""
    series: dict[tuple[object, ...], list[Item]] = defaultdict(list)
    for item in sorted(items):
        own = series[item[3:]]
        if own and may_join(own[-1], item):
            own[-1] = own[-1]._replace(end=max(own[-1].end, item.end), amount=own[-1].amount + item.amount)
        else:
            own.append(item)
    return [item for own in series.values() for item in own]


def at_similar_rates(earlier: Item, later: Item) -> bool:
    """Whether one interval of a bill continues another."""
    rates = sorted(item.amount / (item.end - item.start) for item in (earlier, later))
    return later.start <= earlier.end and rates[1] <= _SIMILAR * rates[0]


def scaled(items: Iterable[Item], total: float) -> list[Item]:
    """The items with amounts in the same proportions that add up to the total; none if their amounts are all 0."""
    weighted = [item for item in items if item.amount > 0]
    weight = sum(item.amount for item in weighted)
    return [item._replace(amount=total * item.amount / weight) for item in weighted]


def overlap(first: Span, second: Span) -> float:
    """The time that is in both."""
    return max(0.0, min(first[1], second[1]) - max(first[0], second[0]))


def counted(count: int, noun: str) -> str:
    """A number with its noun, in the singular or the plural."""
    return f"{count} {noun}{'s' * (count != 1)}"
