"""Measures the highest load that each size of a system serves within the SLO."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace

from eraft_analysis.design import specs
from eraft_analysis.design.design import GEO_RAFT, Design
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.design.question import Question, with_values
from eraft_analysis.design.tasks import Task, highest
from eraft_analysis.program.specs import Spec
from eraft_analysis.reproduce.regimes import closed_form, rules
from eraft_analysis.reproduce.regimes.curves import Point

#: Loads are powers of this, and at least a tenth of a machine's worth.
_STEP, _LEAST = 1.05, 0.1
#: A fleet is extrapolated only if it reaches this share of its closed form.
_EFFICIENT = 0.85
#: Unless the spec has its own. It is a twentieth of the SLO.
_RESOLUTION = "20ms"
#: Overload shows as a growing queue. Overload control and retries need small weights, at five times the CPU time.
_UNCONTROLLED = {"clients.max_queueing": "none", "group.max_queueing": "none", "clients.max_attempts": 1}


@dataclass(frozen=True)
class Capacity:
    """A deployment at its capacity."""

    point: Point
    #: Which of the system's shapes serves it.
    shape: int
    #: The directory of the run that served it; empty if it is extrapolated.
    run: str = ""


def measure(question: Question, system: str) -> Task[list[Capacity]]:
    """By rising size. The search of each size starts from the result of the one before."""
    found: list[Capacity] = []
    efficiency, shape = 1.0, 0
    for size in rules.SIZES[system]:
        if system == GEO_RAFT and found and not _is_worth_growing(question, found[-1].point.load):
            return found
        bound = closed_form.estimate(question, system, size).load
        if capacity := (yield from _highest(question, system, size, efficiency * bound, shape)):
            found.append(capacity)
            efficiency, shape = min(efficiency, capacity.point.load / bound), capacity.shape
    return (
        [*found, _extrapolated(question, found[-1])]
        if system == GEO_RAFT and found and efficiency >= _EFFICIENT
        else found
    )


def _is_worth_growing(question: Question, capacity: float) -> bool:
    """Whether a larger fleet could serve one more load of the grid."""
    bound = closed_form.estimate(question, GEO_RAFT, rules.LARGEST_FLEET).load
    return any(capacity < load / rules.UTILISATION <= 0.9 * bound for load in rules.LOADS)


def _extrapolated(question: Question, last: Capacity) -> Capacity:
    """The largest fleet, with the same share of its closed form as the last that was measured."""
    known, large = (
        closed_form.estimate(question, GEO_RAFT, size) for size in (int(last.point.size), rules.LARGEST_FLEET)
    )
    load = last.point.load * large.load / known.load
    transfer = last.point.transfer_usd + (large.transfer_usd - known.transfer_usd) * load / large.load
    return Capacity(replace(large, load=load, transfer_usd=transfer), last.shape)


def _highest(question: Question, system: str, size: int, guess: float, first: int) -> Task[Capacity | None]:
    """The better shape's capacity. The second need only be searched if it serves what the first does not."""
    designs, best = rules.shapes(question, system, size), None
    low = math.floor(math.log(_LEAST, _STEP))
    power = max(low + 1, math.floor(math.log(guess, _STEP)))
    for shape in sorted(range(len(designs)), key=lambda each: each != first):
        if best and closed_form.estimate(question, system, size, shape).load < _STEP**power:
            continue
        if passed := (yield from _search(question, designs[shape], low, power)):
            low, outcome = passed
            point = closed_form.rented(
                question, designs[shape], size, _STEP**low, sum(outcome.steady_transfer.values())
            )
            best, power = Capacity(point, shape, outcome.run), low + 1
    return best


def _search(question: Question, design: Design, low: int, power: int) -> Task[tuple[int, Outcome] | None]:
    """The highest power above `low` that a design serves, with its run."""

    def serves(power: int) -> Task[Outcome | None]:
        (outcome,) = yield [_probe(question, design, _STEP**power)]
        return None if rules.miss(outcome) else outcome

    return highest(serves, low, power)


def _probe(question: Question, design: Design, load: float) -> Spec:
    """A few seconds at a load in machines' worth."""
    loaded = question.at_rate(load * closed_form.machines_worth(question))
    spec = specs.probe(loaded, design, loaded.load.peaks[0], question.goal.search_seed, stretch=question.goal.effort)
    values = {
        "resolution": question.spec.get("resolution", _RESOLUTION),
        # The runner keeps the traces of a spec with this key, so their bill must be that of the map.
        "sampling": "none",
        "spot.price": question.pinned("spot.price") if design.non_voters else None,
    }
    return with_values(spec, values | _UNCONTROLLED)
