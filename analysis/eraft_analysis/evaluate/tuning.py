"""Tunes the built-in policies, each by the same search with the same budget.

`python -m eraft_analysis.evaluate.tuning --eraft PROGRAM --suite DIR [POLICY...]` searches each policy's `space` in
`baselines.json`, and writes the best `settings` and all trials back. A policy has one setting for all scenarios.
"""

from __future__ import annotations

import argparse
import json
import random
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import entrants, hindsight, ranking, score
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import TRAINING_SEEDS, Suite

#: Each round's part of the trials, and the share of each parameter's range that it covers around the best so far.
ROUNDS = ((12, 1.0), (6, 0.4))


def losses(runner: Runner, suite: Suite, candidates: Sequence[Entrant]) -> list[float]:
    """Each candidate's score on the suite's tuning seeds. Processes and threads may share a runner's directory."""
    seeds = TRAINING_SEEDS[: suite.tuning_seeds]
    numbered = [replace(candidate, name=f"trial-{index}") for index, candidate in enumerate(candidates)]
    results = runner.run("tuning", {scenario.name: scenario for scenario in suite.scenarios}, numbered, seeds)
    for (scenario, trial), runs in results.items():
        if faults := [fault for run in runs for fault in run["faults"]]:
            raise AnalysisError(f"{trial} failed in {scenario}: {faults[0]}")
    bounds = hindsight.bounds(hindsight.problems(runner, suite, seeds))
    values = ranking.matrices(score.scores(results, bounds, seeds, suite.penalty_usd_per_hour))
    return [float(ranking.geometric_mean(values[candidate.name])) for candidate in numbered]


def tune(runner: Runner, suite: Suite, policy: Entrant, space: Mapping[str, Sequence[Any]]) -> list[dict[str, Any]]:
    """Search ordered lists of values by Latin hypercube sampling; returns the trials, best first."""
    generator = random.Random(0)
    trials: list[tuple[float, dict[str, float], dict[str, Any]]] = []
    centre = dict.fromkeys(space, 0.5)
    for weight, width in ROUNDS:
        if not (count := round(suite.tuning_trials * weight / sum(each for each, _ in ROUNDS))):
            continue
        strata = {key: generator.sample(range(count), count) for key in space}
        lows = {key: min(max(centre[key] - width / 2, 0), 1 - width) for key in space}
        points = [{key: lows[key] + width * (strata[key][i] + 0.5) / count for key in space} for i in range(count)]
        settings = [{key: space[key][int(point[key] * len(space[key]))] for key in space} for point in points]
        candidates = [policy.with_settings(each) for each in settings]
        trials += zip(losses(runner, suite, candidates), points, settings, strict=True)
        trials.sort(key=lambda trial: trial[0])
        centre = trials[0][1]
    return [{"loss": round(loss, 4), "values": list(settings.values())} for loss, _, settings in trials]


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
        for name in options.policies or known:
            space = json.loads(path.read_text(encoding="utf-8"))[name]["space"]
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
