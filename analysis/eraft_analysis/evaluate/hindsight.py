"""The lower bounds of a suite, and replays of their schedules in the simulator."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import bound
from eraft_analysis.evaluate.controls import schedule_settings
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.score import Bound, meets_slo
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.program.specs import Spec, describe, duration, with_keys

#: The schedules that are replayed: the bound's own, and one for nodes that are at most this busy.
UTILISATIONS = (None, 0.7)


@dataclass(frozen=True)
class Replay:
    """A row of `replays.csv`."""

    scenario: str
    seed: int
    schedule: str
    bound_usd: float
    cost_usd: float
    within_slo_ratio: float
    meets_slo: bool


def problem(program: str, suite: Suite, spec: Spec) -> bound.Problem:
    """The problem of one spec and its seed."""
    return bound.problem(describe(program, spec), suite.penalty_usd_per_hour)


def problems(runner: Runner, suite: Suite, seeds: Sequence[int]) -> dict[str, list[bound.Problem]]:
    """Each scenario's problem for each seed."""
    return {
        each.name: [bound.problem(runner.describe(each.at(seed)), suite.penalty_usd_per_hour) for seed in seeds]
        for each in suite.scenarios
    }


def bounds(given: Mapping[str, Sequence[bound.Problem]]) -> dict[str, list[Bound]]:
    """Solve each problem."""
    return {name: [Bound(bound.solve(one).bound_usd, one.fixed_usd) for one in each] for name, each in given.items()}


def replay(runner: Runner, suite: Suite, given: Mapping[str, bound.Problem], seed: int) -> list[Replay]:
    """Run the schedules of one seed's problems."""
    specs, labels = {}, {}
    for scenario in suite.scenarios:
        problem, spec = given[scenario.name], scenario.at(seed)
        solutions = [bound.solve(problem, utilisation) for utilisation in UTILISATIONS]
        for utilisation, solution in zip(UTILISATIONS, solutions, strict=True):
            # The bound has no load in the warm-up, but a run that is overloaded then pays for reads across regions.
            idle = sum(slot.end <= duration(spec["warmup"]) for slot in problem.slots)
            fleets = [*[solution.nodes[idle]] * idle, *solution.nodes[idle:]]
            schedule = {
                site: [
                    [slot.start, slot.end, round(nodes[index]), slot.spot_price[index] is not None]
                    for slot, nodes in zip(problem.slots, fleets, strict=True)
                ]
                for index, site in enumerate(problem.sites)
            }
            label = "bound" if utilisation is None else f"utilisation-{utilisation}"
            specs[f"{scenario.name}-{label}"] = with_keys(spec, schedule_settings(spec, schedule))
            labels[f"{scenario.name}-{label}"] = (scenario.name, seed, label, solutions[0].bound_usd)
    replays = []
    for (name, _), (result,) in runner.run("replays", specs, [Entrant("replay", {})], [seed]).items():
        if result["faults"]:
            raise AnalysisError(f"the replay of {name} failed: {result['faults'][0]}")
        share = result["within_slo_ratio"]
        replays.append(Replay(*labels[name], result["cost_usd"], share, meets_slo(result, suite.slo_share)))
    return replays
