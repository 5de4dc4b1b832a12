"""The highest rate that a family's cheapest design serves within a budget."""

from __future__ import annotations

import math
from bisect import bisect_left
from dataclasses import replace

from eraft_analysis.design.candidates import Candidates
from eraft_analysis.design.outcome import TRANSFERS
from eraft_analysis.design.question import Question
from eraft_analysis.design.search import Answer, search
from eraft_analysis.design.space import Space
from eraft_analysis.design.tasks import Task
from eraft_analysis.design.trial import SATURATED

#: Rates are powers of this, from 11 to 8 million per second.
_STEP = 1.03
_POWERS = range(80, 540)


def affordable(rate: float, bill: dict[str, float], budget: float) -> float:
    """How much of a rate that a design serves is within the budget, if transfer is linear in the rate."""
    transfer = sum(bill[item] for item in TRANSFERS)
    left = budget - (sum(bill.values()) - transfer)
    return 0 if left < 0 else rate if left >= transfer else rate * left / transfer


def highest(question: Question, family: str, budget: float) -> Task[tuple[float, Answer]]:
    """Search outwards from the flow model's guess, and bisect. Returns the best answer with its rate."""
    low, high = _POWERS.start - 1, _POWERS.stop
    within = bisect_left(_POWERS, True, key=lambda each: _least_cost(_at(question, each), family) > budget)
    power, stride = _POWERS[max(0, within - 1)], 1
    found = []
    while high - low > 1:
        rate = _STEP**power
        (answer,) = yield from search(_at(question, power), [family])
        served = affordable(rate, answer.best.bill, budget) if answer.best else 0
        # Protocol messages are not linear in the rate, so only a nearby rate tells what the budget buys.
        is_near = served >= rate / _STEP**2
        found.append(
            (
                served * is_near,
                rate,
                answer if is_near else replace(answer, trials=[], excuse="none is within the budget and the SLO"),
            )
        )
        if served == rate:
            low, power = power, power + stride
        elif is_near:
            break
        else:
            high, power = power, math.ceil(math.log(served, _STEP)) if served else power - stride
        power, stride = power if low < power < high else (low + high) // 2, 2 * stride
    return max(found, key=lambda each: each[0])[1:]


def _at(question: Question, power: int) -> Question:
    return question.at_rate(_STEP**power)


def _least_cost(question: Question, family: str) -> float:
    candidates = Candidates(Space(question, family))
    design = next(candidates.cheapest(SATURATED), None)
    return candidates.estimate(design).cost if design else math.inf
