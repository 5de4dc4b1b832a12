"""The runs of a design, whether they pass, and what they serve for a dollar."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from statistics import fmean

import polars as pl

from eraft_analysis.design.outcome import ROLES, TRANSFERS, Outcome, measure
from eraft_analysis.design.trial import pooled_counts, slo_miss
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.headline import fairness
from eraft_analysis.reproduce.headline.fairness import GEO_RAFT, LARGE, MULTI_RAFT, SMALL
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import NoDesignError, NotComparableError, NotRunError
from eraft_analysis.results.study import Study
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.run import ALL, Run

#: Runs are billed at the spec's prices, which are the catalog's. The paper's differ only for spot instances.
PAPER_PRICES, CATALOG_PRICES = "paper", "catalog"
#: The paper's spot price, as a share of the on-demand price.
_SPOT_RATIO = 0.1
AFTERMATH_SECONDS = 15
PERCENTILE = 95


def miss(outcomes: Sequence[Outcome]) -> str:
    """Why runs do not pass together; empty if they do."""
    return slo_miss(outcomes, PERCENTILE)


@dataclass(frozen=True)
class Design:
    """One case of the axis `design` at one set of prices, with a run for each seed."""

    name: str
    prices: str
    runs: Study
    #: Why it may not compete; empty if it may.
    objection: str = ""

    @property
    def fleet(self) -> str:
        """The size of its service, and its workload."""
        return fairness.fleet_of(self.name)

    def serves(self, fleet: str) -> bool:
        """Whether it competes in a fleet. Copies of a small Multi-Raft that divide the keys are a large one."""
        return fleet == self.fleet or (self.system.startswith(MULTI_RAFT) and fleet == self.fleet.replace(SMALL, LARGE))

    @property
    def system(self) -> str:
        """Without the details."""
        return fairness.system_of(self.name)

    @property
    def has_failed(self) -> bool:
        """Whether a run failed or broke a check."""
        return len(passed(self.runs)) < len(self.runs)

    @cached_property
    def outcomes(self) -> dict[str, Outcome]:
        """By seed. Raises NotComparableError if a run failed, since omitting it could favour the design."""
        if self.has_failed:
            raise NotComparableError(f"a run of {self.name} failed or broke a check")
        return {row["seed"]: measure(row.path) for row in self.runs}

    @property
    def miss(self) -> str:
        """Why it does not pass; empty if it does."""
        return self.objection or miss(list(self.outcomes.values()))

    @property
    def worst_share(self) -> float:
        """What the test judges: the lowest share within the SLO of any site and kind of operation, over all seeds."""
        offered, good = pooled_counts(self.outcomes.values())
        return min((good[key] / offered[key] for key in offered), default=0)

    @property
    def revocations(self) -> float:
        """The mean number after the warm-up."""
        return fmean(
            sum(float(each["at_s"]) >= row.run.manifest.warmup_s for each in table(row.path / "revocations.csv"))
            for row in self.runs
        )

    @property
    def offered_per_s(self) -> float:
        """Its load."""
        return fmean(_per_second(each, "offered") for each in self.outcomes.values())

    def usd_per_hour(self, is_whole: bool = False) -> dict[str, float]:
        """By seed: for instances, or the whole bill."""
        return {seed: _daily_usd(each, is_whole) / 24 - self._discounts[seed] for seed, each in self.outcomes.items()}

    @cached_property
    def _discounts(self) -> dict[str, float]:
        return {row["seed"]: _papers_discount(row.run) if self.prices == PAPER_PRICES else 0 for row in self.runs}

    def goodput_per_usd(self, is_whole: bool = False) -> dict[str, float]:
        """By seed: the operations per second within the SLO, for one USD per hour."""
        return {
            seed: _per_second(self.outcomes[seed], "good") / usd for seed, usd in self.usd_per_hour(is_whole).items()
        }

    @property
    def aftermath(self) -> float:
        """The share of operations within the SLO in the first seconds after the warm-up."""
        shares = []
        for row in self.runs:
            start = row.run.manifest.warmup_s
            is_early = pl.col("start_s").is_between(start, start + AFTERMATH_SECONDS, closed="left")
            windows = row.run.trace("availability").filter(is_early, site=ALL, operation=ALL)
            shares.append(
                windows.select((pl.col("within_slo_ratio") * pl.col("offered")).sum() / pl.sum("offered")).item()
            )
        return fmean(shares)


@lru_cache(maxsize=4)
def designs(results: Study) -> Sequence[Design]:
    """In the order of the spec. They are kept, since every claim needs their outcomes."""
    if odd := [name for name in results.values("design") if "/" not in name]:
        raise AnalysisError(f"sweep.design: found {odd[0]}, expected a name such as {LARGE}/{GEO_RAFT}")
    runs = {name: results.where(design=name) for name in results.values("design")}
    if any(len(each.values("seed")) < len(each) for each in runs.values()):
        raise AnalysisError("sweep: found several runs of a design with one seed, expected no axes but design and seed")
    complete = {name: passed(each).members for name, each in runs.items() if len(passed(each))}
    objections = fairness.objections(
        {name: rows[0].run.manifest for name, rows in complete.items()},
        {name: [each for row in rows for each in _instances(row.run)] for name, rows in complete.items()},
    )
    return [
        Design(name, prices, each, objections.get(name, ""))
        for prices in (PAPER_PRICES, CATALOG_PRICES)
        for name, each in runs.items()
    ]


def contenders(among: Sequence[Design], fleet: str, system: str, prices: str) -> list[Design]:
    """A system's designs for a fleet, whether or not they pass."""
    return [each for each in among if each.serves(fleet) and (each.system, each.prices) == (system, prices)]


def best(among: Sequence[Design], fleet: str, system: str, prices: str, is_whole: bool = False) -> Design:
    """Of a system's designs that pass, the one that serves the most for a dollar."""
    if not (tried := contenders(among, fleet, system, prices)):
        raise NotRunError(f"no design of {system}")
    if not (passing := [each for each in tried if not each.miss]):
        raise NoDesignError(f"{tried[0].name} does not pass: {tried[0].miss}")
    return max(passing, key=lambda each: fmean(each.goodput_per_usd(is_whole).values()))


def caveats(among: Sequence[Design], is_searched: bool = False) -> Iterator[str]:
    """The designs that are left out, and why. `is_searched` says that their loads come from a search."""
    advice = (
        "the search found no rate that passes"
        if is_searched
        else "lower its rate, or search for it with eraft reproduce E31"
    )
    for each in among:
        if each.prices == PAPER_PRICES and not each.has_failed and each.miss:
            yield f"{each.name} is left out: {each.objection or f'{each.miss}; {advice}'}"


def _instances(run: Run) -> list[dict[str, str]]:
    return [row for row in table(run.path / "cost.csv") if row["kind"] == "instance"]


def _papers_discount(run: Run) -> float:
    """By how many USD per hour the run's bill is lower at the paper's prices."""
    prices = {each["name"]: each["on_demand"] for each in run.manifest.spec["instance_types"]}
    usd = 0.0
    for row in _instances(run):
        if row["market"] == "spot":
            price = prices[row["detail"]]
            hourly = price[row["site"]] if isinstance(price, dict) else price
            usd += float(row["cost_usd"]) - _SPOT_RATIO * hourly * float(row["billed_s"]) / 3600
    return usd * 3600 / (run.manifest.load_end_s or math.nan)


def _per_second(outcome: Outcome, count: str) -> float:
    return sum(line[count] for line in outcome.operations) / outcome.seconds


def _daily_usd(outcome: Outcome, is_whole: bool) -> float:
    if not is_whole:
        return sum(outcome.bill[item] for item in ROLES.values())
    # The fleet's first state transfer is not part of a day.
    return sum(usd for item, usd in outcome.bill.items() if item not in TRANSFERS) + sum(
        outcome.steady_transfer.values()
    )
