"""Tells a policy's author where it lost against the best built-in policy, and how to replay that."""

from __future__ import annotations

import json
import math
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from eraft_analysis.evaluate.entrants import Entrant, has_replay
from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.evaluate.losses import regret
from eraft_analysis.evaluate.losses.items import Part
from eraft_analysis.evaluate.losses.pricing import actions_at, losses
from eraft_analysis.evaluate.losses.regret import Pair, Regret
from eraft_analysis.evaluate.measures import Result
from eraft_analysis.plots.markup import aligned, plain

MOST_REGRETS = 5
#: A cause is listed if it changes the score by this factor.
_NOTABLE = 1.01
#: A rival's action counts as its response up to this many seconds after an interval's start.
_RESPONSE = 300
_SEATING = ("replace-voter", "add-voter", "remove-voter", "add-learner", "promote")
#: The beginnings of the actions that bear on a cause; `_SEATING` for all others.
_LEVERS: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(("overload", "node-failure", "between-zones"), ("hire observer",)),
    **dict.fromkeys(("distant-lease", "no-lease"), ("set-lease-sites", "transfer-leadership")),
    **dict.fromkeys(("observers", "secretaries"), ("dismiss",)),
    **dict.fromkeys(("distant-leader", "remote-requests"), ("transfer-leadership",)),
    "state-transfer": (),
    "remote-replies": ("hire observer", *_SEATING),
    "replication": ("hire secretary", "transfer-leadership"),
}


@dataclass(frozen=True)
class Explanation:
    """One of the user's policies against a rival."""

    policy: Entrant
    rival: str
    pairs: Sequence[Pair]
    #: The largest of each cause, in the order of the causes' factors.
    regrets: Sequence[Regret]
    #: Those of `regret.factors`.
    factors: Mapping[tuple[Part, str], float]


def explain(evaluation: Evaluation, policy: Entrant) -> Explanation:
    """Compare the runs of a policy with those of the built-in policy that has the best score."""
    rival = next(rank.policy for rank in evaluation.ranks if rank.built_in)
    pairs = [
        Pair(scenario.name, seed, losses(own, evaluation.suite), losses(other, evaluation.suite))
        for scenario in evaluation.suite.scenarios
        for seed, own, other in zip(
            evaluation.seeds, *(evaluation.results[scenario.name, name] for name in (policy.name, rival)), strict=True
        )
    ]
    by_cause: dict[str, Regret] = {}
    for each in sorted((each for pair in pairs for each in regret.regrets(pair)), key=lambda each: -each.share):
        by_cause.setdefault(each.largest.cause, each)
    factors = regret.factors(pairs)
    notable = [each for each in by_cause.values() if each.share >= _NOTABLE - 1]
    notable.sort(key=lambda each: -factors[each.largest.part, each.largest.cause])
    return Explanation(policy, rival, pairs, notable[:MOST_REGRETS], factors)


def as_text(explanation: Explanation, evaluation: Evaluation, place_of: Callable[[Pair], Path]) -> str:
    """`place_of` gives the directory of the policy's run if that has observations, and else its spec."""
    name, rival = plain(explanation.policy.name), plain(explanation.rival)
    scores = {rank.policy: rank.score for rank in evaluation.ranks}
    own, other = scores[explanation.policy.name], scores[explanation.rival]
    parts = [f"{name} scores {own:.2f}, which is {own / other:.2f} times the {other:.2f} of {rival}."]
    factors: list[tuple[tuple[str, str], float]] = sorted(explanation.factors.items(), key=lambda each: -each[1])
    if listed := {key: factor for key, factor in factors if not 1 / _NOTABLE < factor < _NOTABLE}:
        listed["any", "the rest"] = own / other / math.prod(listed.values())
        rows = [[*key, f"{factor:.2f}"] for key, factor in listed.items() if round(factor, 2) != 1]
        parts[0] += " These causes multiply to that ratio:"
        parts.append(aligned([["part", "cause", "factor"], *rows]))
    if explanation.regrets:
        parts.append(f"{name} lost most against {rival} here:")
    for number, each in enumerate(explanation.regrets, start=1):
        index = evaluation.seeds.index(each.pair.seed)
        results = [
            evaluation.results[each.pair.scenario, key][index] for key in (explanation.policy.name, explanation.rival)
        ]
        lines = [*_account(each, name, rival, *results), *_replays(each, explanation.policy, place_of(each.pair))]
        parts.append(f"{number}. " + "\n   ".join(map(plain, lines)))
    return "\n\n".join(parts)


def _account(each: Regret, name: str, rival: str, own: Result, other: Result) -> Iterator[str]:
    (start, end), loss = each.span, each.largest
    yield (
        f"{each.pair.scenario}, seed {each.pair.seed}, {start:.0f} to {end:.0f} s: {each.usd:.2f} USD more in "
        f"{loss.part}, which is {each.share:.0%} of this run's score"
    )
    yield f"{loss.cause}: {loss.detail}"
    if loss.part == "instances":
        decided = None if loss.decision_s is None else (loss.decision_s, loss.decision)
        yield _last_act(own, decided, f"{name} last changed them", f"{name} had them from the start")
    else:
        decided = next(((at, number) for at, number, _ in reversed(own["acts"]) if at <= start), None)
        yield _last_act(own, decided, f"before that, {name} last acted", f"{name} had not acted yet")
    levers = _LEVERS.get(loss.cause, _SEATING)
    kinds = {lever.split()[0] for lever in levers}
    responses = [(at, number) for at, number, text in own["acts"] if start < at < end and text.startswith(levers)]
    if responses:
        yield _last_act(own, responses[0], f"{name} responded", "")
    rejected = [row for row in own["decisions"] if row[1] in kinds and row[4] in ("skipped", "refused")]
    if first := next((row for row in rejected if start <= row[0] < end), None):
        yield f"its {first[1]} at {first[0]:.0f} s was {first[4]}; actions.csv says why"
    times = sorted({at for at, _, text in other["acts"] if text.startswith(levers) and at <= start + _RESPONSE})
    # What it had done to prevent the loss, and its first response.
    for at in [at for at in times if at <= start][-2:] + [at for at in times if at > start][:1]:
        yield f"{rival} acted at {at:.0f} s: {actions_at(other, at)}"


def _last_act(run: Result, decided: tuple[float, int | None] | None, subject: str, otherwise: str) -> str:
    if decided is None:
        return otherwise
    at, number = decided
    return f"{subject} at {at:.0f} s{'' if number is None else f', in decision {number}'}: {actions_at(run, at)}"


def _replays(each: Regret, policy: Entrant, place: Path) -> Iterator[str]:
    if place.is_file():
        yield f"replay the run: {shlex.join(['eraft', 'run', str(place)])}"
        return
    loss = each.largest
    start, end = max(loss.start_s, each.span[0]), min(loss.end_s, each.span[1])
    # The bill follows from what the policy did, and a penalty mostly from what it did not do next.
    is_billed = loss.part in ("instances", "transfer") and loss.decision is not None
    decision = loss.decision if is_billed else _first_decision(place, each.span[0])
    command = policy.settings.get("policy.command", [])
    if decision is not None and has_replay(command):
        yield f"replay the decision: {shlex.join([*command, '--replay', str(place), '--decision', str(decision)])}"
    elif decision is not None:
        yield f"its observation: {shlex.join(['sed', '-n', f'{decision + 1}p', str(place / 'observations.jsonl')])}"
    if loss.part == "misses":
        at = f"{(start + end) / 2:.0f}s"
        yield f"trace an operation: {shlex.join(['eraft', 'explain', str(place), '--at', at, '--run-policy'])}"


def _first_decision(run: Path, after: float) -> int | None:
    """The first regular one that sees a whole epoch after a time, or else the last one."""
    decision = None
    with (run / "observations.jsonl").open(encoding="utf-8") as file:
        for line in file:
            seen = json.loads(line)
            decision = int(seen["decision"])
            if seen["trigger"] == "epoch" and seen["at_seconds"] - seen["epoch_seconds"] >= after:
                break
    return decision
