"""The search of one family. It runs in rounds, and a round never depends on how many follow it."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import chain, islice, takewhile, zip_longest

from eraft_analysis.design.candidates import Candidates
from eraft_analysis.design.design import FAMILIES, Design
from eraft_analysis.design.question import Question
from eraft_analysis.design.scaling import scaled_designs
from eraft_analysis.design.space import Space
from eraft_analysis.design.tasks import Task, together
from eraft_analysis.design.trial import PROBE, SATURATED, Trial

#: The effort of a round: batches of probes, their size, designs that are taken further, and policies for each.
BATCHES, BATCH_SIZE, FINALISTS, POLICIES = 3, 6, 3, 2
#: The model may err either way, so designs are sized for each of these utilisations.
_UTILISATIONS = (1.1, SATURATED, 0.85, 0.7, 0.5)
#: A saving of less than this share is not worth a run, or a more elaborate family.
TIE = 0.01
#: By how much a probe's projection is usually below the bill of the whole curve.
_PROBE_ERROR = 0.03
#: The code of an `Answer.caveat` among the remarks in a table of answers.
UNJUDGED = "design-unjudged"


@dataclass(frozen=True)
class Answer:
    """The result for one family."""

    family: str
    trials: list[Trial]
    #: Why it has no trials.
    excuse: str = ""

    @property
    def best(self) -> Trial | None:
        """The cheapest confirmed design."""
        return min((trial for trial in self.trials if trial.is_confirmed), key=lambda trial: trial.cost, default=None)

    @property
    def caveat(self) -> str:
        """Says so if a design that could not be judged may be cheaper than the best; otherwise empty."""
        bound = self.best.cost if self.best else math.inf
        if not any(trial.is_unjudged and trial.cost < bound for trial in self.trials):
            return ""
        design = f"{'cheaper ' * bool(self.best)}design"
        return f"{self.family} may have a {design} that was not judged, because its run reached max_simulated"


def winner(found: Mapping[str, float]) -> str | None:
    """The simplest family among those that tie for the lowest cost, given each one's cost; None if there is none."""
    tied = (family for family, cost in found.items() if cost <= (1 + TIE) * min(found.values()))
    return min(tied, key=FAMILIES.index, default=None)


def cheapest(answers: Iterable[Answer]) -> Trial | None:
    """The best design of the `winner`."""
    trials = sorted(filter(None, (answer.best for answer in answers)), key=lambda trial: trial.cost)
    family = winner({trial.design.family: trial.cost for trial in reversed(trials)})
    return next((trial for trial in trials if trial.design.family == family), None)


def closest(answers: Iterable[Answer]) -> Trial | None:
    """The failed design that misses the hard limits by the least, and then the SLO. An unjudged one misses neither."""

    def distance(trial: Trial) -> tuple[float, ...]:
        slowness = max((trial.p99_ms(kind) or 0) / 1000 / limit for kind, limit in trial.question.slo.items())
        return (
            not trial.is_unjudged,
            not trial.bills,
            round(max(1, trial.estimate.limit[0]), 2),
            -round(trial.within_slo, 3),
            round(slowness, 1),
            trial.cost,
        )

    return min((trial for answer in answers for trial in answer.trials if trial.problem), key=distance, default=None)


def search(question: Question, families: Sequence[str] = FAMILIES) -> Task[list[Answer]]:
    """Search each family with the same effort."""
    return together(_search(Space(question, family)) for family in families)


def _search(space: Space) -> Task[Answer]:
    if space.conflict:
        return Answer(space.family, [], f"ruled out by {space.conflict}")
    family = FamilySearch(space)
    for number in range(1, space.question.goal.effort + 1):
        yield from family.screen(number)
        yield from family.finish(number)
    return family.answer


class FamilySearch:
    """Screens designs with probes, and takes the cheapest through the longer tests."""

    def __init__(self, space: Space) -> None:
        """Nothing is tried yet."""
        self.trials: dict[Design, Trial] = {}
        self._space, self._question = space, space.question
        self._candidates = Candidates(space)
        self._estimate = self._candidates.estimate
        #: The projected cost of each design that passed its probe.
        self._probed: dict[Design, float] = {}

    def screen(self, number: int) -> Task[None]:
        """Probe the model's choices, and then whatever may beat the best so far."""
        sized = [design for used in _UTILISATIONS[1:] for design in islice(self._candidates.cheapest(used), 1)]
        first = [*sized, *islice(self._candidates.faster(_UTILISATIONS[2]), 1 + 2 * number)]
        yield from self._probe(first or filter(None, [self._candidates.closest()]))
        for _ in range(BATCHES - 1):
            yield from self._probe(islice(self._untried(self._challengers()), BATCH_SIZE))

    def finish(self, number: int) -> Task[None]:
        """Confirm designs while one may be clearly cheaper. After a failure, try one with more room."""
        if best := self.answer.best:
            yield from self._confirm(replace(best.design, scaling=None), number)
        bound = (1 - TIE / 2) * self.trials[replace(best.design, scaling=None)].cost if best else math.inf
        for _ in range(FINALISTS):
            waiting = [
                each for each in self._passing() if self.trials[each].stage == PROBE and self._probed[each] < bound
            ]
            if not waiting:
                return
            failed = [each for each in self._probed if self.trials[each].problem]
            design = self._roomiest(
                [each for each in waiting if all(self._is_safer(each, other) for other in failed)] or waiting
            )
            is_confirmed = yield from self._confirm(design, number)
            # A run that stopped early has no count of revocations, which may have been the cause.
            outcomes = self.trials[design].outcomes
            if self._space.is_market_open and design.non_voters and any(o.revocations or o.error for o in outcomes):
                yield from self._probe([replace(design, market="on-demand")])
            if is_confirmed:
                bound = min(bound, (1 - _PROBE_ERROR) * self.trials[design].cost)

    @property
    def answer(self) -> Answer:
        """So far."""
        return Answer(
            self._space.family, list(self.trials.values()), "" if self.trials else "the spec allows no such design"
        )

    def _confirm(self, design: Design, number: int) -> Task[bool]:
        """Run the curve with and without policies, and confirm the cheapest that passes."""
        trials = [fixed := self.trials[design]]
        yield from fixed.run_curve()
        for each in [] if fixed.problem else scaled_designs(fixed.estimate, TIE)[: POLICIES * number]:
            trials.append(self._trial(each))
            yield from trials[-1].run_curve()
            # The first round stops at a policy that passes.
            if number == 1 and not trials[-1].problem:
                break
        for trial in sorted(trials, key=lambda trial: trial.cost):
            yield from trial.confirm()
            if trial.is_confirmed:
                return True
        return False

    def _trial(self, design: Design) -> Trial:
        if design not in self.trials:
            self.trials[design] = Trial(self._question, design)
        return self.trials[design]

    def _probe(self, designs: Iterable[Design]) -> Task[None]:
        trials = [self._trial(design) for design in list(self._untried(designs))]
        yield from together(trial.probe() for trial in trials)
        self._probed |= {trial.design: trial.cost for trial in trials if not trial.problem}

    def _untried(self, designs: Iterable[Design]) -> Iterator[Design]:
        seen = set(self.trials)
        for design in designs:
            if design not in seen:
                seen.add(design)
                yield design

    def _passing(self) -> list[Design]:
        """The designs that have failed no test, cheapest first."""
        return sorted(
            (design for design in self._probed if not self.trials[design].problem), key=self._probed.__getitem__
        )

    def _challengers(self) -> Iterator[Design]:
        """In turn, a neighbour of the best design and the model's next choice at each utilisation."""
        passing = self._passing()
        nearest = closest([self.answer])
        centres = passing[:1] or ([replace(nearest.design, scaling=None)] if nearest else [])
        # The model omits some protocol messages, so its cost is a lower bound.
        bound = (1 - TIE / 2) * self._probed[passing[0]] if passing else math.inf
        around = [self._estimate(design) for centre in centres for design in self._space.neighbours(centre)]
        around = [
            each for each in around if each.cost < bound and each.limit[0] <= 1 and each.utilisation <= _UTILISATIONS[0]
        ]
        around.sort(
            key=lambda each: (
                each.utilisation > SATURATED,
                each.cost if passing else each.latency[0] + each.utilisation,
            )
        )
        lists = [
            takewhile(lambda design: self._estimate(design).cost < bound, self._candidates.cheapest(used))
            for used in _UTILISATIONS
        ]
        return filter(
            None, chain.from_iterable(zip_longest(*map(self._untried, [[each.design for each in around], *lists])))
        )

    def _roomiest(self, designs: Sequence[Design]) -> Design:
        """Probes cannot tell the cheapest designs apart, so prefer full voters, and then room within the limits."""
        first = self._estimate(designs[0])
        near = (
            self._estimate(design)
            for design in designs
            if self._probed[design] <= (1 + TIE) * self._probed[first.design]
        )
        tied = (each for each in near if each.cost <= (1 + TIE / 2) * first.cost)
        return min(tied, key=lambda each: (sum(each.design.witnesses), each.latency[0] + each.utilisation)).design

    def _is_safer(self, design: Design, failed: Design) -> bool:
        ours, theirs = self._estimate(design), self._estimate(failed)
        return (
            ours.utilisation < 0.95 * theirs.utilisation
            or ours.latency[0] < 0.9 * theirs.latency[0]
            or (design.market, failed.market) == ("on-demand", "spot")
        )
