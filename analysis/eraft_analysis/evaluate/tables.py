"""An evaluation's tables as text, for the terminal and the report. The first row of each is its header."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from eraft_analysis.evaluate import ranking
from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.evaluate.suite import TRAINING_SEEDS
from eraft_analysis.plots.markup import aligned, plain

Table = list[list[str]]
#: In seconds.
_LONG_OUTAGE = 60


def subject(evaluation: Evaluation) -> str:
    """What was scored, and how."""
    suite, seeds, count = evaluation.suite, evaluation.seeds, len(evaluation.suite.scenarios)
    span = f"seeds {seeds[0]} to {seeds[-1]}" if len(seeds) > 1 else f"seed {seeds[0]}"
    if seeds[0] < TRAINING_SEEDS[0]:
        span = f"test {span}"
    enough = len(seeds) >= ranking.FEWEST_SEEDS
    lines = [
        f"Suite {suite.version}, {count} scenario{'s' * (count > 1)}, {span}. "
        + ("Intervals are 95 %." if enough else f"Intervals need {ranking.FEWEST_SEEDS} seeds."),
        f"Score = (bill + {suite.penalty_usd_per_hour:g} USD/h × hours × (share missed + risk)) / lower bound; "
        "lower is better.",
    ]
    return "\n".join([*lines, *_lost_quorums(evaluation), *_skipped(evaluation)])


def _lost_quorums(evaluation: Evaluation) -> Iterator[str]:
    """A line for each policy whose group was without a quorum for a long time, since that decides its score."""
    for entrant in evaluation.entrants:
        runs = [each for each in evaluation.scores if each.policy == entrant.name and each.no_quorum_s >= _LONG_OUTAGE]
        if runs:
            longest = max(runs, key=lambda each: each.no_quorum_s)
            others = f", and for over a minute in {len(runs) - 1} more run{'s' * (len(runs) > 2)}" * (len(runs) > 1)
            yield (
                f"With {plain(entrant.name)}, the group had no quorum for {longest.no_quorum_s:.0f} s in "
                f"{plain(longest.scenario)} with seed {longest.seed}{others}."
            )


def _skipped(evaluation: Evaluation) -> Iterator[str]:
    """A line for each of the user's commands of which the engine skipped actions."""
    for entrant in (each for each in evaluation.entrants if each.is_external):
        counts: Counter[str] = Counter()
        for scenario in evaluation.suite.scenarios:
            for run in evaluation.results[scenario.name, entrant.name]:
                counts.update(run.get("skipped", {}))
        if counts:
            most = ", ".join(f"{count} × {action}" for action, count in counts.most_common(3))
            yield (
                f"Skipped actions of {plain(entrant.name)}: {counts.total()}, most often {most}; "
                "see actions.csv in each run's directory."
            )


def by_scenario(evaluation: Evaluation) -> Table:
    """The geometric mean score of each policy in each scenario."""
    policies, values = [rank.policy for rank in evaluation.ranks], ranking.matrices(evaluation.scores)
    rows = [
        [scenario.name, *(f"{ranking.geometric_mean(values[policy][[index]]):.2f}" for policy in policies)]
        for index, scenario in enumerate(evaluation.suite.scenarios)
    ]
    return [["scenario", *policies], *rows]


def ranks(evaluation: Evaluation) -> Table:
    """The ranking, with the probability of a lower score than the best baseline's."""
    best = evaluation.best_baseline
    wins = {
        each.policy: _interval(each.probability_of_improvement, each.probability_low, each.probability_high)
        for each in evaluation.comparisons
        if each.other == best
    }
    rows = [
        [
            rank.label,
            _interval(rank.score, rank.score_low, rank.score_high),
            f"{rank.interquartile_mean:.2f}",
            wins.get(rank.policy, "-"),
            *(f"{usd:.2f}" for usd in (rank.fixed_usd, rank.avoidable_usd, rank.penalty_usd)),
            *_reliability(rank),
        ]
        for rank in evaluation.ranks
    ]
    amounts = ["fixed, USD", "avoidable", "penalty", "risk"]
    return [["policy", "score", "IQM", f"P(beats {best})", *amounts, "missed", "in SLO", "no spare"], *rows]


def _reliability(rank: ranking.Rank) -> list[str]:
    shares = [f"{rank.missed_ratio:.2%}", f"{rank.within_slo_ratio:.2%}", f"{rank.no_spare_ratio:.1%}"]
    return [f"{rank.risk_usd:.2f}", *shares]


def effects(evaluation: Evaluation) -> Table:
    """The ablations."""
    rows = [
        [
            f"{each.scenario}: {each.policy} {each.mistake}",
            _interval(each.score, each.score_low, each.score_high),
            f"{each.ablated_score:.2f}",
            _interval(each.ratio, each.ratio_low, each.ratio_high),
        ]
        for each in evaluation.effects
    ]
    return [["ablation", "intact", "ablated", "paired ratio"], *rows]


def curves(evaluation: Evaluation) -> Table:
    """The points of the curves."""
    rows = [
        [f"{each.scenario}: {each.policy}", f"{each.score:.2f}", _interval(each.ratio, each.ratio_low, each.ratio_high)]
        for each in evaluation.points
    ]
    return [["curve", "score", "paired ratio"], *rows]


def as_text(evaluation: Evaluation) -> str:
    """What the command prints."""
    tables = [effects(evaluation), curves(evaluation), by_scenario(evaluation), ranks(evaluation)]
    return "\n\n".join([subject(evaluation), *(aligned(table) for table in tables if table[1:])])


def _interval(value: float, low: float | None, high: float | None) -> str:
    return f"{value:.2f}" if low is None else f"{value:.2f} ({low:.2f} to {high:.2f})"
