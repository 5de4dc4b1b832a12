"""The tests of one design, and the rules that judge them."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from statistics import fmean

from eraft_analysis.design import specs
from eraft_analysis.design.design import GEO_RAFT, Design
from eraft_analysis.design.estimate import Estimate
from eraft_analysis.design.flows import Flows
from eraft_analysis.design.outcome import ITEMS, Outcome
from eraft_analysis.design.question import Question
from eraft_analysis.design.tasks import Task
from eraft_analysis.program.specs import duration

PROBE, CURVE, FAILURE, CONFIRMATION = "probe", "curve", "failure", "confirmation"
#: A few seconds do not show the queue that builds behind a busier NIC.
SATURATED = 0.95
#: The share of operations that must succeed after a failure. The loss of one of 16 groups leaves less.
_AVAILABLE = 0.98
#: Three standard deviations of a probe's CPU time near a baseline. It varies mostly with the number of writes.
_CPU_NOISE = 0.06
#: A probe that exceeds a baseline by less than that is repeated, this many times as long.
_LONG_PROBE = 16
_NO_CREDITS = "would run out of CPU credits"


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
        #: By the target of the crash.
        self.failures: dict[str, Outcome] = {}
        self._peak = self.estimate.bottleneck[2].level

    @property
    def is_confirmed(self) -> bool:
        """Whether it passed every test."""
        return self.stage == CONFIRMATION and not self.problem

    @property
    def lacks_credits(self) -> bool:
        """Whether it failed for its CPU credits, which are judged after the SLO."""
        return _NO_CREDITS in self.problem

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
        """Test the moment of the load that is hardest for this design."""
        seeds = [self.question.goal.search_seed]
        yield from self._run_steady(PROBE, seeds, stretch=1)
        if self.lacks_credits and not self._credits(self.outcomes[0], self.estimate.mean_cpu_share, _CPU_NOISE):
            yield from self._run_steady(PROBE, seeds, stretch=_LONG_PROBE)
        ratio, limit = self.estimate.limit
        self.problem = limit if ratio > 1 else self.problem

    def run_curve(self) -> Task[None]:
        """Test the whole load curve, with the seed of the search."""
        if self.stage in ("", PROBE) and not self.question.goal.is_steady:
            yield from self._run_whole(CURVE, [self.question.goal.search_seed])

    def confirm(self) -> Task[None]:
        """Inject the failures, and then repeat the test with fresh seeds."""
        if self.problem or self.is_confirmed:
            return
        question, goal = self.question, self.question.goal
        targets = specs.crashes(question, self.design)
        crash = partial(specs.probe, question, self.design, seed=goal.search_seed)
        outcomes = yield [crash(self._peak, crash=target) for target in targets]
        self.stage, self.failures = FAILURE, dict(zip(targets, outcomes, strict=True))
        # The survivors may only be overloaded, which is reported but is no loss of the quorum.
        doubtful = [target for target, outcome in self.failures.items() if _outage(target, outcome)]
        outcomes = yield [crash(self._peak.scaled(0.1), crash=target) for target in doubtful]
        self.problem = _first([*(each.error for each in self.failures.values()), *map(_outage, doubtful, outcomes)])
        if not self.problem:
            yield from (
                self._run_steady(CONFIRMATION, goal.seeds, stretch=2)
                if goal.is_steady
                else self._run_whole(CONFIRMATION, goal.seeds)
            )

    def _run_whole(self, stage: str, seeds: Iterable[int]) -> Task[None]:
        self.outcomes = yield [specs.whole(self.question, self.design, seed) for seed in seeds]
        self.bills = [self._daily(outcome) for outcome in self.outcomes if not outcome.error]
        self.stage, self.problem = stage, _first(self._miss([each]) or self._credits(each, 1) for each in self.outcomes)

    def _run_steady(self, stage: str, seeds: Iterable[int], stretch: int) -> Task[None]:
        self.outcomes = yield [
            specs.probe(self.question, self.design, self._peak, seed, stretch=stretch) for seed in seeds
        ]
        self.bills = [self._projected(outcome) for outcome in self.outcomes if not outcome.error]
        # A site may write only a dozen times in one of these runs.
        miss = self._miss(self.outcomes, doubt=2 if stage == PROBE else 0)
        margin = _CPU_NOISE / math.sqrt(_LONG_PROBE) if stage == PROBE else 0
        self.stage = stage
        self.problem = _first(
            _saturation(each) or miss or self._credits(each, self.estimate.mean_cpu_share, margin)
            for each in self.outcomes
        )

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
        return self.estimate.rent | {item: factor * cost for item, cost in outcome.steady_transfer.items()}

    def _miss(self, outcomes: list[Outcome], doubt: float = 0) -> str:
        """Judge these runs together, and forgive misses within `doubt` standard deviations of those allowed."""
        offered: Counter[str] = Counter()
        good: Counter[str] = Counter()
        for line in (line for outcome in outcomes for line in outcome.operations):
            offered[what := f"{line['operation']}s from {line['site']}"] += line["offered"]
            good[what] += line["good"]
        for what in sorted(offered, key=lambda what: good[what] / offered[what]):
            allowed = offered[what] * (100 - self.question.goal.percentile) / 100
            if offered[what] - good[what] > allowed + doubt * math.sqrt(allowed + 0.25):
                return f"only {100 * good[what] / offered[what]:.5g} % of the {what} are within the SLO"
        return _first(outcome.error for outcome in outcomes) or ("" if offered else "no operation follows the warm-up")

    def _credits(self, outcome: Outcome, factor: float, margin: float = 0) -> str:
        return _first(
            f"{name} {_NO_CREDITS}: it uses {100 * used:.1f} % of a core, and its baseline is {100 * baseline:g} %"
            for name, baseline in self.question.cpu_baselines.items()
            if (used := factor * outcome.cpu.get(name, 0)) > (1 + margin) * baseline
        )


def _saturation(outcome: Outcome) -> str:
    return f"the peak saturates the NIC of {outcome.nic[1]}" if outcome.nic[0] > SATURATED else ""


def _outage(target: str, outcome: Outcome) -> str:
    if outcome.error or not outcome.injected_faults:
        return outcome.error or f"the crash of {target} could not be injected"
    share, what = outcome.worst("ok")
    return "" if share >= _AVAILABLE else f"only {100 * share:.0f} % of the {what} succeed after the crash of {target}"


def _first(problems: Iterable[str]) -> str:
    return next(filter(None, problems), "")
