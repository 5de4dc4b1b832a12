"""The runs of a design, whether they pass, and what they serve for a dollar."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from statistics import fmean, mode

import polars as pl

from eraft_analysis.design.outcome import ROLES, TRANSFERS, Outcome, measure
from eraft_analysis.design.trial import slo_miss
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import NoDesignError, NotComparableError, NotRunError
from eraft_analysis.results.study import Study
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.run import ALL, Run

#: A design is named `FLEET/SYSTEM` or `FLEET/SYSTEM, DETAILS`.
LARGE, SMALL, NO_WRITES = "large", "small", ", no writes"
GEO_RAFT, MULTI_RAFT = "geo-raft", "multi-raft"
#: Runs are billed at the spec's prices, which are the catalog's. The paper's differ only for spot instances.
PAPER_PRICES, CATALOG_PRICES = "paper", "catalog"
#: The paper's spot price, as a share of the on-demand price.
_SPOT_RATIO = 0.1
AFTERMATH_SECONDS = 15
_PERCENTILE = 95


def miss(outcomes: Sequence[Outcome]) -> str:
    """Why runs do not pass together; empty if they do."""
    return slo_miss(outcomes, _PERCENTILE)


@dataclass(frozen=True)
class Design:
    """One case of the axis `design` at one set of prices, with a run for each seed."""

    name: str
    prices: str
    runs: Study

    @property
    def fleet(self) -> str:
        """The size of its service, and its workload."""
        return self.name.partition("/")[0]

    def serves(self, fleet: str) -> bool:
        """Whether it competes in a fleet. Copies of a small Multi-Raft that divide the keys are a large one."""
        return fleet == self.fleet or (self.system.startswith(MULTI_RAFT) and fleet == self.fleet.replace(SMALL, LARGE))

    @property
    def system(self) -> str:
        """Without the details."""
        return self.name.partition("/")[2].partition(",")[0]

    @cached_property
    def outcomes(self) -> dict[str, Outcome]:
        """By seed. Raises NotComparableError if a run failed, since omitting it could favour the design."""
        if len(passed(self.runs)) < len(self.runs):
            raise NotComparableError(f"a run of {self.name} failed or broke a check")
        return {row["seed"]: measure(row.path) for row in self.runs}

    @property
    def miss(self) -> str:
        """Why it does not pass; empty if it does."""
        return miss(list(self.outcomes.values()))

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

    @cached_property
    def conditions(self) -> dict[str, str]:
        """The parts of its spec that make up the test, by key. A design may begin the test later."""
        manifest = self.runs.members[0].run.manifest
        spec = manifest.spec
        faults = [{key: value for key, value in each.items() if key != "at"} for each in spec.get("faults", ())]
        found = {key: spec.get(key) for key in ("sites", "links", "slo")} | {
            "faults": faults,
            "spot.revocation": spec.get("spot", {}).get("revocation"),
            "duration": (manifest.load_end_s or math.nan) - manifest.warmup_s,
        }
        return {key: repr(value) for key, value in found.items()}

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
    return [
        Design(name, prices, results.where(design=name))
        for prices in (PAPER_PRICES, CATALOG_PRICES)
        for name in results.values("design")
    ]


def best(among: Sequence[Design], fleet: str, system: str, prices: str, is_whole: bool = False) -> Design:
    """Of a system's designs that pass, the one that serves the most for a dollar."""
    tried = [each for each in among if each.serves(fleet) and (each.system, each.prices) == (system, prices)]
    if not tried:
        raise NotRunError(f"no design of {system}")
    if not (passing := [each for each in tried if not each.miss]):
        raise NoDesignError(f"{tried[0].name} misses the SLO: {tried[0].miss}")
    return max(passing, key=lambda each: fmean(each.goodput_per_usd(is_whole).values()))


def caveats(among: Sequence[Design]) -> Iterator[str]:
    """The designs that miss the SLO, and those that face another test than most."""
    once = [each for each in among if each.prices == PAPER_PRICES and len(passed(each.runs)) == len(each.runs)]
    for each in once:
        if keys := [key for key, own in each.conditions.items() if own != mode(d.conditions[key] for d in once)]:
            yield f"{each.name} does not face the same test as the other designs: it changes {', '.join(keys)}"
        if each.miss:
            yield f"{each.name} is left out: {each.miss}; lower its rate, or search for it with eraft reproduce E31"


def _papers_discount(run: Run) -> float:
    """By how many USD per hour the run's bill is lower at the paper's prices."""
    types = {each["name"]: each["on_demand"] for each in run.manifest.spec.get("instance_types", ())}
    usd = 0.0
    for row in table(run.path / "cost.csv"):
        if (row["kind"], row["market"]) == ("instance", "spot"):
            if (price := types.get(row["detail"])) is None:
                raise NotComparableError(f"found spot instances of {row['detail']}, expected one of instance_types")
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
