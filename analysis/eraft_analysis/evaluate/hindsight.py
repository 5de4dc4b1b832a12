"""Gets the bound its prices from the simulator, and replays its schedules there."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import bound
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.runner import Runner, script
from eraft_analysis.evaluate.suite import Spec, Suite, duration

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


def problems(runner: Runner, suite: Suite, seeds: Sequence[int]) -> dict[str, list[bound.Problem]]:
    """Each scenario's problem for each seed."""
    probes = {scenario.name: _probe(scenario.spec) for scenario in suite.scenarios}
    results = runner.run("prices", probes, [Entrant("probe", {})], seeds)
    for (name, _), runs in results.items():
        # A pool without a price could be the cheapest, and the bound would be too high.
        if any(run["faults"] or {each[4] for each in run["decisions"]} != {"done"} for run in runs):
            raise AnalysisError(f"{name}: the probe did not get every pool's price; see {runner.out / 'prices'}")
    return {
        scenario.name: [
            bound.problem(scenario.spec, result["prices"], suite.slo_share)
            for result in results[scenario.name, "probe"]
        ]
        for scenario in suite.scenarios
    }


def replay(runner: Runner, suite: Suite, given: Mapping[str, bound.Problem], seed: int) -> list[Replay]:
    """Run the schedules of one seed's problems."""
    specs, labels = {}, {}
    for scenario in suite.scenarios:
        problem, spec = given[scenario.name], scenario.spec
        solutions = [bound.solve(problem, utilisation) for utilisation in UTILISATIONS]
        for utilisation, solution in zip(UTILISATIONS, solutions, strict=True):
            schedule = {
                site: [
                    [slot.start, slot.end, round(nodes[index]), slot.spot_price[index] is not None]
                    for slot, nodes in zip(problem.slots, solution.nodes, strict=True)
                ]
                for index, site in enumerate(problem.sites)
            }
            lead = duration(spec["spot"]["start_up"]) + problem.start_seconds
            policy = script("replay", {"schedule": schedule, "lead_seconds": lead})
            label = "bound" if utilisation is None else f"utilisation-{utilisation}"
            specs[f"{scenario.name}-{label}"] = {**spec, "policy": {**spec["policy"], **policy}}
            labels[f"{scenario.name}-{label}"] = (scenario.name, seed, label, solutions[0].bound_usd)
    replays = []
    for (name, _), (result,) in runner.run("replays", specs, [Entrant("replay", {})], [seed]).items():
        if result["faults"]:
            raise AnalysisError(f"the replay of {name} failed: {result['faults'][0]}")
        share = result["within_slo_ratio"]
        replays.append(Replay(*labels[name], result["cost_usd"], share, share >= suite.slo_share))
    return replays


def _probe(spec: Spec) -> Spec:
    """A nearly idle run without revocations. It has the scenario's prices, which depend only on seed and pool."""
    pools = [{key: value for key, value in pool.items() if key not in _SHORTAGES} for pool in spec["spot"]["pools"]]
    spot = {key: value for key, value in spec["spot"].items() if key not in _SHORTAGES}
    half = f"{duration(spec['duration']) / 2}s"
    return {
        **spec,
        "spot": {**spot, "pools": pools},
        "budget": {"per_epoch": "none", "total": "none"},
        "faults": [],
        "workload": [{"rate": "1/s"}],
        # Long enough to contain operations at this rate.
        "sampling": {"epoch": half, "window": "3s"},
        "record": {**spec["record"], "windows": half},
        "policy": {**script("probe"), "epoch": half, "instances_per_site": 100, "instances": 100},
    }


_SHORTAGES = ("revocation", "shocks", "capacity")
