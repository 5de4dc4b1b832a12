"""Runs a cell of a map with fresh seeds, the spec's state, revocations and a leader's crash."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from eraft_analysis.design import specs
from eraft_analysis.design.design import MULTI_RAFT, RELAYS, Design
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.design.question import Question, with_values
from eraft_analysis.design.tasks import Task
from eraft_analysis.program.specs import Spec, duration
from eraft_analysis.reproduce.regimes import capacities, rules
from eraft_analysis.reproduce.regimes.curves import Point

#: In seconds. The fleet fetches the state before the load starts, and the crash's backlog drains before the window.
_LOAD, _CRASH, _RESTART, _RECOVERY, _WINDOW = 30, 32, 2, 15, 3
#: By how much each attempt enlarges the design.
_GROWTH = (1, 1.1, 1.2)
#: Far more often than in any market, and without notice, so that such a short run has revocations.
_SPOT = {"start_up": "0s", "boot": "5s", "notice": "none", "revocation": {"model": "exponential", "mean": "10min"}}


@dataclass(frozen=True)
class Confirmed:
    """One seed's run of the last design that was tried."""

    seed: int
    design: Design
    outcome: Outcome
    #: None if the design missed the SLO with any seed.
    point: Point | None
    #: How many such deployments the point stands for.
    copies: float


def sides(values: Mapping[str, Mapping[int, float]], contour: float) -> tuple[str, list[int]] | None:
    """The row of a map, and the loads on each side of its contour; the rows are in the order of their writes.

    That is the last row with a cell beyond the contour, the first such cell, and the one before it. If no cell is
    beyond, it is the best cell and the one before that.
    """
    cells = [(value, row, load) for row, line in values.items() for load, value in line.items()]
    if not cells:
        return None
    beyond = [cell for cell in cells if cell[0] >= contour] or [max(cells)]
    row = beyond[-1][1]
    load = min(load for _, each, load in beyond if each == row)
    return row, [each for each in (load, load // 2) if each in values[row]]


def confirm(
    question: Question, system: str, planned: Point, shape_of: Callable[[int], int], seeds: Sequence[int]
) -> Task[list[Confirmed]]:
    """Run a deployment at its planned load, and grow it while that helps."""
    best = -1.0
    for growth in _GROWTH:
        size = math.ceil(round(growth * planned.size, 6))
        # Multi-Raft beyond the largest measured size is several deployments, of which one is run.
        parts = (
            math.ceil(size / rules.SIZES[MULTI_RAFT][-1]) if system in (*rules.BASELINES, rules.SPOT_MULTI_RAFT) else 1
        )
        each = math.ceil(size / parts)
        design, copies = rules.shapes(question, system, each)[shape_of(each)], size / each if parts > 1 else 1
        runs = [_spec(question, system, design, planned.load / copies, seed) for seed in seeds]
        outcomes = yield runs[:1]
        # One miss decides, and a large fleet's run takes a minute.
        while (has_passed := not any(map(rules.miss, outcomes))) and len(outcomes) < len(runs):
            outcomes += yield runs[len(outcomes) :][:2]
        share = outcomes[0].share("good")
        if has_passed or (rules.miss(outcomes[0]) and share <= best):
            break
        best = share

    def point(outcome: Outcome) -> Point:
        found = capacities.served(question, design, each, planned.load / copies, outcome).times(copies)
        return replace(found, on_demand_usd=0, spot_usd=found.on_demand_usd) if _has_spot_voters(system) else found

    return [
        Confirmed(seed, design, outcome, point(outcome) if has_passed else None, copies)
        for seed, outcome in zip(seeds, outcomes, strict=False)
    ]


def _has_spot_voters(system: str) -> bool:
    return system == rules.SPOT_MULTI_RAFT


def _spec(question: Question, system: str, design: Design, load: float, seed: int) -> Spec:
    probe = capacities.probe(question, design, load, seed)
    (phase,) = probe["workload"]
    trace = {site: [idle, [f"{_LOAD}s", rate]] for site, (idle, (_, rate)) in phase["trace"].items()}
    values: dict[str, Any] = {
        "name": system.replace(",", "").replace(" ", "-"),
        # The runner keeps the traces of a spec with this key.
        "sampling": "none",
        "duration": f"{_CRASH + _RECOVERY + question.goal.effort * _WINDOW}s",
        "warmup": f"{_CRASH + _RECOVERY}s",
        "workload": [phase | {"trace": trace, "keys": question.resolved["workload"][0]["keys"]}],
        "faults": [{"at": f"{_CRASH}s", "crash": "leader", "restart_after": f"{_RESTART}s"}],
    }
    # With fewer sessions, the clients would shed the crash's backlog, and a system would seem to recover sooner.
    deadline = duration(question.resolved["clients"]["deadline"])
    values |= specs.session_limits(capacities.at_load(question, load), deadline)
    if design.non_voters or _has_spot_voters(system):
        values |= {"spot": _SPOT, "policy.name": "static", "policy.epoch": "5s"}
    markets = {"group.market": _has_spot_voters(system), "group.learner_market": system == RELAYS}
    return with_values(probe, values | {key: "spot" for key, is_spot in markets.items() if is_spot})
