"""Runs policies on a suite, and scores and checks the runs."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from statistics import fmean

from eraft_analysis.evaluate import ablations, curves, hindsight, measures, ranking, score, scoreboard
from eraft_analysis.evaluate.entrants import Entrant, rivals_among
from eraft_analysis.evaluate.measures import Result
from eraft_analysis.evaluate.runner import Results, Runner
from eraft_analysis.evaluate.suite import Suite

#: Beyond about this many slots, the time to solve a bound grows much faster than their number.
_MANY_SLOTS = 1000


@dataclass(frozen=True)
class Evaluation:
    """The results of policies on the same scenarios and seeds."""

    suite: Suite
    seeds: range
    entrants: Sequence[Entrant]
    results: Results
    bounds: Mapping[str, Sequence[score.Bound]]
    replays: Sequence[hindsight.Replay] = ()
    effects: Sequence[ablations.Effect] = ()
    failures: Sequence[str] = ()
    points: Sequence[curves.Point] = ()
    #: The user's, among the entrants.
    own: Sequence[Entrant] = ()

    @cached_property
    def scores(self) -> list[score.Score]:
        """One for each run."""
        return score.scores(self.results, self.bounds, self.seeds, self.suite.penalty_usd_per_hour, self.suite.failures)

    @cached_property
    def rows(self) -> list[scoreboard.Row]:
        """The scoreboard."""
        means = {name: fmean(bound.total_usd for bound in each) for name, each in self.bounds.items()}
        return scoreboard.rows(self.suite, self.entrants, self.results, means)

    @cached_property
    def ranks(self) -> list[ranking.Rank]:
        """The policies, best first."""
        own = {entrant.name for entrant in self.own}
        return [replace(rank, built_in=rank.policy not in own) for rank in ranking.ranks(self.scores)]

    @cached_property
    def comparisons(self) -> list[ranking.Comparison]:
        """Every policy against every other."""
        return ranking.comparisons(self.scores)

    @cached_property
    def sensitivities(self) -> list[ranking.Sensitivity]:
        """The ranking at other penalties."""
        return ranking.sensitivities(self.scores, self.suite.penalty_usd_per_hour)

    @cached_property
    def risk_sensitivities(self) -> list[ranking.RiskSensitivity]:
        """The ranking at other prices of risk."""
        return ranking.risk_sensitivities(self.scores)

    @property
    def best_baseline(self) -> str:
        """The baseline with the lowest score."""
        return next(rank.policy for rank in self.ranks if rank.policy in rivals_among(self.entrants))


def evaluate(
    runner: Runner,
    suite: Suite,
    seeds: range,
    built_in: Sequence[Entrant],
    own: Sequence[Entrant],
    ablated: Sequence[ablations.Ablation] = (),
    with_replays: bool = False,
    curved: Sequence[curves.Curve] = (),
) -> Evaluation:
    """Run the user's policies first, since they are the most likely to fail."""
    scenarios = {scenario.name: scenario for scenario in suite.scenarios}
    problems = hindsight.problems(runner, suite, seeds)
    for name, each in problems.items():
        if (slots := max(len(problem.slots) for problem in each)) > _MANY_SLOTS:
            advice = "so its bound is slow; use coarser traces"
            print(f"warning: {name}: load and prices have {slots:,} steps, {advice}", file=sys.stderr)
    results = runner.run("policy", scenarios, own, seeds) if own else {}
    results = runner.run("baselines", scenarios, built_in, seeds) | results
    print(f"bounds: solving {len(scenarios) * len(seeds)} problems", file=sys.stderr)
    bounds = hindsight.bounds(problems)

    first = {name: each[0] for name, each in problems.items()}
    replays = hindsight.replay(runner, suite, first, seeds[0]) if with_replays else []
    pairs = [(each.scenario, policy) for each in ablated for policy in (each.intact, each.ablated)]
    everything = results | (runner.run_pairs("ablations", pairs, seeds) if pairs else {})
    pairs = [(each.scenario, policy) for each in curved for policy, _ in each.entrants]
    everything |= runner.run_pairs("curves", pairs, seeds) if pairs else {}
    scores = score.scores(everything, bounds, seeds, suite.penalty_usd_per_hour, suite.failures)
    failures = [
        f"{each.policy} in {each.scenario} with seed {each.seed}: {reason}"
        for each in scores
        for reason in _failures(everything[each.scenario, each.policy][seeds.index(each.seed)], each)
    ]
    effects = [ablations.effect(each, scores) for each in ablated]
    points = [point for each in curved for point in curves.points(each, scores)]
    return Evaluation(suite, seeds, [*built_in, *own], results, bounds, replays, effects, failures, points, own)


def _failures(run: Result, scored: score.Score) -> Iterator[str]:
    yield from measures.failures(run)
    if scored.score < 1:
        yield f"it beats the bound of {scored.bound_usd:.3f} USD, which is a bug in eraft"
