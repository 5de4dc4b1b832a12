"""The tests of one design, and the rules that judge them."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from statistics import fmean

from eraft_analysis.design import specs
from eraft_analysis.design.design import GEO_RAFT, Design
from eraft_analysis.design.estimate import Estimate
from eraft_analysis.design.failures import Failure, failures
from eraft_analysis.design.flows import Flows
from eraft_analysis.design.load import Level
from eraft_analysis.design.outcome import CREDITS, ITEMS, Outcome
from eraft_analysis.design.question import QUORUM, SLO, Question
from eraft_analysis.design.tasks import Task
from eraft_analysis.program.specs import Spec, duration

PROBE, CURVE, FAILURE, CONFIRMATION = "probe", "curve", "failure", "confirmation"
#: A few seconds do not show the queue that builds behind a busier NIC.
SATURATED = 0.95
#: The share of operations that must succeed after a failure, unless the loss of one group would leave more.
_AVAILABLE = 0.98
#: If this share of all operations succeeds, a design that fails that test is measured again for longer.
_NEARLY_AVAILABLE = 0.85
#: Below this utilisation in the model, a probe does not try a failure; the confirmation tries them all.
_ROOMY = 0.6
#: Survivors at `SATURATED` drain the backlog of a 3 s outage in this time.
DRAIN_SECONDS = 60


class Trial:
    """What is known of a design. Each test replaces the results of the one before."""

    def __init__(self, question: Question, design: Design) -> None:
        """Start with the model's estimate."""
        self.question, self.design = question, design
        self.estimate = Estimate(question, design)
        #: The last test, and why the design failed it.
        self.stage = self.problem = ""
        #: By seed.
        self.outcomes: list[Outcome] = []
        self.bills: list[dict[str, float]] = []
        self.failures: dict[Failure, Outcome] = {}
        #: The failures that missed the SLO, measured again `DRAIN_SECONDS` later.
        self.drained: dict[Failure, Outcome] = {}
        self._peak = self.estimate.bottleneck[2].level

    @property
    def is_confirmed(self) -> bool:
        """Whether it passed every test."""
        return self.stage == CONFIRMATION and not self.problem

    @property
    def is_unjudged(self) -> bool:
        """Whether it was dropped only because a run took too long to simulate."""
        return self.problem.startswith("max_simulated")

    @property
    def bill(self) -> dict[str, float]:
        """USD per day by item; empty without a complete run."""
        return {item: fmean(bill[item] for bill in self.bills) for item in ITEMS} if self.bills else {}

    @property
    def cost(self) -> float:
        """USD per day."""
        return sum(self.bill.values()) if self.bills else self.estimate.cost

    @property
    def within_slo(self) -> float:
        """The lowest share of any seed, site and kind of operation."""
        return min(outcome.worst()[0] for outcome in self.outcomes)

    def p99_ms(self, kind: str) -> float | None:
        """Of a `read` or `write`, at the slowest site and seed; None if a probe lacked some site's."""
        if self.stage == PROBE:
            levels = [self._peak, *(level for level, _ in self.question.load.means)]
            by_site = zip(*(level.reads if kind == "read" else level.writes for level in levels), strict=True)
            if any(any(rates) and not rates[0] for rates in by_site):
                return None
        return max(filter(None, (outcome.p99_ms(kind) for outcome in self.outcomes)), default=None)

    def probe(self) -> Task[None]:
        """Test the moment of the load that is hardest for this design, and then its hardest failure."""
        yield from self._run_steady(PROBE, [self.question.goal.search_seed], stretch=1)
        ratio, limit = self.estimate.limit
        self.problem = limit if ratio > 1 else self.problem
        if not self.problem and self.question.goal.in_failure != QUORUM:
            yield from self._fail([each for used, each, _ in self.estimate.hardest_failures[:1] if used > _ROOMY])

    def run_curve(self) -> Task[None]:
        """Test the whole load curve, with the seed of the search."""
        if self.stage in ("", PROBE) and not self.question.goal.is_steady:
            yield from self._run_whole(CURVE, [self.question.goal.search_seed])

    def confirm(self) -> Task[None]:
        """Inject the failures, and then repeat the test with fresh seeds."""
        if self.problem or self.is_confirmed:
            return
        goal = self.question.goal
        yield from self._fail(failures(self.question, self.design))
        if not self.problem:
            yield from (
                self._run_steady(CONFIRMATION, goal.seeds, stretch=2)
                if goal.is_steady
                else self._run_whole(CONFIRMATION, goal.seeds)
            )

    def drain(self) -> Task[None]:
        """Find out whether the SLO misses after a failure last, or are only those of its backlog."""
        percentile = self.question.goal.percentile
        missed = [failure for failure, outcome in self.failures.items() if 100 * outcome.share("good") < percentile]
        outcomes = yield [specs.postponed(self._crash(failure), DRAIN_SECONDS) for failure in missed]
        # A run that stopped early says nothing about the later time, and it may have been the worst.
        self.drained = {} if any(each.error for each in outcomes) else dict(zip(missed, outcomes, strict=True))

    def _crash(self, failure: Failure, share: float = 1) -> Spec:
        level = self._peak_in(failure).scaled(share)
        return specs.probe(self.question, self.design, level, self.question.goal.search_seed, failure)

    def _fail(self, injected: Sequence[Failure]) -> Task[None]:
        outcomes = yield [self._crash(failure) for failure in injected]
        self.failures = dict(zip(injected, outcomes, strict=True))
        # The end of a run sheds the operations that wait behind the outage's backlog, long before their deadline.
        close = [failure for failure, outcome in self.failures.items() if self._is_nearly_available(outcome)]
        longer = yield [specs.prolonged(self.question, self._crash(failure), DRAIN_SECONDS) for failure in close]
        for failure, outcome in zip(close, longer, strict=True):
            # Only as many may fail as the short probe allows, or the further time would dilute them.
            if (1 - outcome.worst("ok")[0]) * outcome.seconds <= (1 - self._least_share) * self.failures[
                failure
            ].seconds:
                self.failures[failure] = outcome
        judged = self.failures
        if self.question.goal.in_failure == QUORUM:
            # The survivors may only be overloaded, which is no loss of the quorum.
            doubtful = [failure for failure, outcome in judged.items() if self._outage(failure, outcome)]
            judged = dict(zip(doubtful, (yield [self._crash(failure, 0.1) for failure in doubtful]), strict=True))
        errors = (outcome.error for outcome in self.failures.values())
        self.problem = _first([*errors, *(self._outage(*each) for each in judged.items())])
        self.stage = FAILURE if self.problem else self.stage

    def _peak_in(self, failure: Failure) -> Level:
        levels = (level for _, each, level in self.estimate.hardest_failures if each.target == failure.target)
        return next(levels, self._peak)

    @property
    def _least_share(self) -> float:
        return max(_AVAILABLE, 1 - 0.5 / self.design.groups)

    def _is_nearly_available(self, outcome: Outcome) -> bool:
        if self.question.goal.in_failure == SLO:
            # An operation that has waited misses the SLO in any case.
            return False
        return outcome.share("ok") >= _NEARLY_AVAILABLE and outcome.worst("ok")[0] < self._least_share

    def _outage(self, failure: Failure, outcome: Outcome) -> str:
        when = failure.describe(self.question)
        if outcome.error or not outcome.injected_faults:
            return outcome.error or f"{when} could not be injected"
        share, what = outcome.worst("ok")
        if share < self._least_share:
            return f"only {math.floor(100 * share)} % of the {what} succeed after {when}"
        miss = self._miss([outcome], doubt=2) if self.question.goal.in_failure == SLO else ""
        return miss and f"{miss} after {when}"

    def _run_whole(self, stage: str, seeds: Iterable[int]) -> Task[None]:
        self.outcomes = yield [specs.whole(self.question, self.design, seed) for seed in seeds]
        self.bills = [self._daily(outcome) for outcome in self.outcomes if not outcome.error]
        self.stage, self.problem = stage, _first(self._miss([each]) for each in self.outcomes)

    def _run_steady(self, stage: str, seeds: Iterable[int], stretch: int) -> Task[None]:
        self.outcomes = yield [
            specs.probe(self.question, self.design, self._peak, seed, stretch=stretch) for seed in seeds
        ]
        self.bills = [self._projected(outcome) for outcome in self.outcomes if not outcome.error]
        # A site may write only a dozen times in one of these runs.
        miss = self._miss(self.outcomes, doubt=2 if stage == PROBE else 0)
        self.stage, self.problem = stage, _first(_saturation(each) or miss for each in self.outcomes)

    def _daily(self, outcome: Outcome) -> dict[str, float]:
        """A run shorter than a day must not multiply what it cost to start its fleet."""
        days = duration(self.question.resolved["duration"]) / 86400
        offered = sum(line["offered"] for line in outcome.operations)
        if days >= 1 or self.design.family != GEO_RAFT or not offered:
            return outcome.bill
        factor = self.question.load.mean_rate * outcome.seconds / offered
        steady = outcome.steady_transfer.items()
        # Instances are not billed until they launch.
        billed = 1 - duration(self.question.resolved["spot"]["start_up"]) / 86400 / days
        fleet = {role: outcome.bill[role] / billed for role in ("secretaries", "observers") if billed > 0}
        return (
            outcome.bill
            | fleet
            | {item: days * outcome.bill[item] + (1 - days) * factor * cost for item, cost in steady}
        )

    def _projected(self, outcome: Outcome) -> dict[str, float]:
        """A probe's bill for the whole curve: the model scales its transfer from the actual arrivals."""
        peak, sites = self._peak, self.question.sites
        writes = tuple(outcome.rate(site, "write") for site in sites)
        # A read-modify-write is counted as a write, but also reads.
        reading = (sum(peak.reads) + sum(peak.writes) - sum(peak.rates)) / (sum(peak.writes) or 1)
        reads = tuple(outcome.rate(site, "read") + reading * rate for site, rate in zip(sites, writes, strict=True))
        expected = Flows(self.question, self.design, replace(peak, reads=reads, writes=writes)).usd_per_day
        factor = self.estimate.transfer / expected if expected else 1
        transfer = {item: factor * cost for item, cost in outcome.steady_transfer.items()}
        mean_share = self.estimate.mean_cpu_share
        surplus = sum(self.question.credit_cost(name, mean_share * ratio) for name, ratio in outcome.cpu)
        return self.estimate.rent | transfer | {CREDITS: surplus}

    def _miss(self, outcomes: list[Outcome], doubt: float = 0) -> str:
        return slo_miss(outcomes, self.question.goal.percentile, doubt)


def pooled_counts(outcomes: Iterable[Outcome]) -> tuple[Counter[str], Counter[str]]:
    """The operations that were offered and those within the SLO, by kind and site, such as `reads from us-east-1`."""
    offered: Counter[str] = Counter()
    good: Counter[str] = Counter()
    for line in (line for outcome in outcomes for line in outcome.operations):
        offered[what := f"{line['operation']}s from {line['site']}"] += line["offered"]
        good[what] += line["good"]
    return offered, good


def slo_miss(outcomes: Sequence[Outcome], percentile: float, doubt: float = 0) -> str:
    """How these runs together miss the SLO, forgiving misses within `doubt` standard deviations of those allowed."""
    offered, good = pooled_counts(outcomes)
    for what in sorted(offered, key=lambda what: good[what] / offered[what]):
        allowed = offered[what] * (100 - percentile) / 100
        if offered[what] - good[what] > allowed + doubt * math.sqrt(allowed + 0.25):
            return f"only {100 * good[what] / offered[what]:.5g} % of the {what} are within the SLO"
    return _first(outcome.error for outcome in outcomes) or ("" if offered else "no operation follows the warm-up")


def _saturation(outcome: Outcome) -> str:
    return f"the peak saturates the NIC of {outcome.nic[1]}" if outcome.nic[0] > SATURATED else ""


def _first(problems: Iterable[str]) -> str:
    return next(filter(None, problems), "")
