"""Puts a suite's prices on the intervals of a run, so that they add up to its bill plus its penalties."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from statistics import fmean

import numpy as np
from numpy.typing import ArrayLike, NDArray

from eraft_analysis.evaluate import score
from eraft_analysis.evaluate.losses.items import Item, Part, merged, scaled
from eraft_analysis.evaluate.measures import Result
from eraft_analysis.evaluate.suite import Suite

FILE = "losses.csv"


@dataclass(frozen=True)
class Loss:
    """A row of `losses.csv`."""

    start_s: float
    end_s: float
    usd: float
    part: Part
    cause: str
    site: str
    detail: str
    #: The last decision up to `start_s` that had an effect (for instances: at their site), its time, and its actions.
    decision: int | None
    decision_s: float | None
    action: str


def losses(run: Result, suite: Suite) -> list[Loss]:
    """In the order of their starts."""
    items = [Item(*item) for item in run["items"]]
    penalties = [*_misses(run, items), *_risks(run, items, suite)]
    priced = [item for item in items if item.part in ("instances", "transfer")]
    priced += [item._replace(amount=item.amount * suite.penalty_usd_per_hour / 3600) for item in penalties]
    return [Loss(*item, *_decision_before(run, item)) for item in sorted(priced) if item.amount > 0]


def accumulated(rows: Sequence[Loss], times: ArrayLike) -> NDArray[np.float64]:
    """The USD lost by each time, if each loss is spread evenly over its interval."""
    start, end, usd = np.array([(row.start_s, row.end_s, row.usd) for row in rows], dtype=float).reshape(-1, 3).T
    elapsed = np.asarray(times, dtype=float)[:, None] - start
    return np.clip(elapsed / np.maximum(end - start, 1e-9), 0, 1) @ usd


def actions_at(run: Result, at: float) -> str:
    """The actions of one decision, without repetitions."""
    texts = [text for time, _, text in run["acts"] if time == at]
    return "; ".join(f"{texts.count(text)} × " * (texts.count(text) > 1) + text for text in dict.fromkeys(texts))


def _misses(run: Result, items: Sequence[Item]) -> Iterator[Item]:
    """As `score.missed_ratio` counts them: the operations, and more time without a leader."""
    yield from (item for item in items if item.part == "misses" and item.cause != "no-leader")
    excess = score.missed_ratio(run) - fmean(share for _, _, share in run["misses"])
    yield from scaled((item for item in items if item.cause == "no-leader"), excess * run["measured_s"])


def _risks(run: Result, items: Sequence[Item], suite: Suite) -> list[Item]:
    placements = [item for item in items if item.part == "risk"]
    seconds = score.expected_outages(run, suite.failures)
    priced = (item._replace(amount=amount) for item, amount in zip(placements, seconds, strict=True))
    return merged(priced, lambda earlier, later: later.start <= earlier.end)


def _decision_before(run: Result, item: Item) -> tuple[int | None, float | None, str]:
    """Only an action at their site can have caused the cost of instances."""
    earlier = run["acts"][: bisect_right(run["acts"], item.start, key=lambda act: act[0])]
    for time, decision, text in reversed(earlier):
        if item.part != "instances" or item.site in text:
            return decision, time, actions_at(run, time)
    return None, None, ""
