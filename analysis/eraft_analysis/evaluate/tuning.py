"""Tunes the built-in policies, each by the same search with the same budget.

`python -m eraft_analysis.evaluate.tuning --eraft PROGRAM --suite DIR [POLICY...]` searches each policy's `space` in
`baselines.json`, and writes the best `settings` and all trials back. A policy has one setting for all scenarios.
"""

from __future__ import annotations

import argparse
import json
from collections.abc import Callable, Mapping, Sequence
from operator import itemgetter
from pathlib import Path
from statistics import geometric_mean
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import entrants, hindsight, measures, score
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import TRAINING_SEEDS, Suite

#: An index into the values of each parameter.
Point = tuple[int, ...]


class Objective:
    """A policy's score on a suite's tuning seeds. Processes and threads may share a runner's directory."""

    def __init__(self, runner: Runner, suite: Suite) -> None:
        """Solve the bounds."""
        self._runner, self._suite, self._seeds = runner, suite, TRAINING_SEEDS[: suite.tuning_seeds]
        self._bounds = hindsight.bounds(hindsight.problems(runner, suite, self._seeds))

    def __call__(self, policy: Entrant) -> float:
        """Lower is better."""
        results = self._runner.run_pairs("tuning", [(each, policy) for each in self._suite.scenarios], self._seeds)
        for (scenario, _), runs in results.items():
            if faults := [fault for run in runs for fault in measures.failures(run)]:
                raise AnalysisError(f"{policy.name} in {scenario}: {faults[0]}")
        scores = score.scores(
            results, self._bounds, self._seeds, self._suite.penalty_usd_per_hour, self._suite.failures
        )
        return geometric_mean(each.score for each in scores)


def tune(runner: Runner, suite: Suite, policy: Entrant, space: Mapping[str, Sequence[Any]]) -> list[dict[str, Any]]:
    """Search ordered lists of values, starting from the policy's own; returns the trials, best first."""
    objective = Objective(runner, suite)

    def values(point: Point) -> dict[str, Any]:
        return {key: space[key][index] for key, index in zip(space, point, strict=True)}

    start = tuple(
        each.index(policy.settings[key]) if policy.settings.get(key) in each else len(each) // 2
        for key, each in space.items()
    )
    sizes = [len(each) for each in space.values()]
    tried = descend(lambda point: objective(policy.with_settings(values(point))), start, sizes, suite.tuning_trials)
    trials = [
        {"trial": number, "loss": round(loss, 4), "values": list(values(point).values())}
        for number, (point, loss) in enumerate(tried.items(), start=1)
    ]
    return sorted(trials, key=itemgetter("loss"))


def descend(loss: Callable[[Point], float], start: Point, sizes: Sequence[int], budget: int) -> dict[Point, float]:
    """Coordinate descent on a grid, until the budget is spent or no neighbour is better; returns what it tried.

    Each axis in turn gets one step, down or else up, so that a small budget reaches all of them.
    """
    best, before, tried = start, None, {start: loss(start)}
    while best != before:
        before = best
        for axis, size in enumerate(sizes):
            for index in (best[axis] - 1, best[axis] + 1):
                point = (*best[:axis], index, *best[axis + 1 :])
                if 0 <= index < size and point not in tried and len(tried) < budget:
                    tried[point] = loss(point)
                    if tried[point] < tried[best]:
                        best = point
                        break
    return tried


def main(arguments: Sequence[str] | None = None) -> None:
    """Tune the named policies, or all."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--eraft", metavar="PROGRAM", required=True)
    parser.add_argument("--suite", metavar="DIR", type=Path, required=True)
    parser.add_argument("--out", metavar="DIR", type=Path, default=Path("runs/tuning"))
    parser.add_argument("--jobs", metavar="N", type=int)
    parser.add_argument("policies", metavar="POLICY", nargs="*")
    options = parser.parse_args(arguments)
    try:
        suite, runner = Suite.load(options.eraft, options.suite), Runner(options.eraft, options.out, jobs=options.jobs)
        known = {policy.name: policy for policy in entrants.built_in(options.suite)}
        if unknown := set(options.policies) - set(known):
            raise AnalysisError(f"found {', '.join(sorted(unknown))}, expected some of {', '.join(known)}")
        path = options.suite / entrants.FILE
        listed = json.loads(path.read_text(encoding="utf-8"))
        for name in options.policies or [name for name in known if "space" in listed[name]] or known:
            space = json.loads(path.read_text(encoding="utf-8"))[name].get("space")
            if not isinstance(space, dict):
                raise AnalysisError(f"{path}: {name}: expected a space with a list of values for each key")
            trials = tune(runner, suite, known[name], space)
            file = json.loads(path.read_text(encoding="utf-8"))
            file[name]["settings"] |= dict(zip(space, trials[0]["values"], strict=True))
            file[name]["trials"] = trials
            path.write_text(_as_json(file) + "\n", encoding="utf-8")
            print(name, trials[0], flush=True)
    except AnalysisError as error:
        parser.exit(2, f"error: {error}\n")


def _as_json(value: Any, depth: int = 0) -> str:
    """JSON with a line for each setting, range and trial."""
    if depth == 3 or not isinstance(value, dict | list):
        return json.dumps(value)
    if isinstance(value, dict):
        brackets, items = "{}", [f"{json.dumps(key)}: {_as_json(item, depth + 1)}" for key, item in value.items()]
    else:
        brackets, items = "[]", [_as_json(item, depth + 1) for item in value]
    indent = "\n" + "  " * depth
    return brackets[0] + ",".join(f"{indent}  {item}" for item in items) + indent + brackets[1]


if __name__ == "__main__":
    main()
