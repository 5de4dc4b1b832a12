"""The claims on cost and goodput. Both compare the goodput that a dollar buys."""

from __future__ import annotations

from dataclasses import dataclass

from eraft_analysis.reproduce.comparison import Comparison, Measure, claimed_saving, gain, saving
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, Claim
from eraft_analysis.reproduce.headline.designs import CATALOG_PRICES, PAPER_PRICES, best, contenders, designs
from eraft_analysis.reproduce.headline.fairness import (
    GEO_RAFT,
    LARGE,
    MULTI_RAFT,
    NO_WRITES,
    SMALL,
    SPOT_LEARNERS,
    SPOT_MULTI_RAFT,
)
from eraft_analysis.reproduce.regimes import rules
from eraft_analysis.reproduce.verdicts import claimed
from eraft_analysis.results.study import Study

#: The columns of the verdict table, each with its fleet and prices.
CONDITIONS = {
    "large fleet, paper's prices": (LARGE, PAPER_PRICES),
    "large fleet, catalog prices": (LARGE, CATALOG_PRICES),
    "small fleet, paper's prices": (SMALL, PAPER_PRICES),
}
#: The systems without secretaries or observers that may buy spot instances.
_RIVALS = (SPOT_LEARNERS, SPOT_MULTI_RAFT)


@dataclass(frozen=True)
class Quantity:
    """A row of the verdict table."""

    text: str
    #: Whether it is a saving in percent, or else a ratio of goodputs.
    is_saving: bool
    is_whole: bool = False

    @property
    def published(self) -> float:
        """The abstract does not say which bill it means."""
        return rules.SAVING if self.is_saving else rules.GOODPUT

    def fleet(self, size: str) -> str:
        """Goodput is compared without writes, where the closed form allows the published ratio."""
        return size if self.is_saving else size + NO_WRITES

    def comparison(self, size: str, prices: str) -> Comparison:
        """geo-raft against Multi-Raft."""

        def of(system: str) -> Measure:
            key = (self.fleet(size), system, prices, self.is_whole)
            return lambda results: best(designs(results), *key).goodput_per_usd(self.is_whole)

        def chosen(results: Study) -> str:
            keys = [(designs(results), self.fleet(size), system, prices) for system in (GEO_RAFT, MULTI_RAFT)]
            left_out = "; ".join(each.name for key in keys for each in contenders(*key) if each.miss)
            names = " against ".join(best(*key, self.is_whole).name for key in keys)
            return f"{names} (left out: {left_out})" if left_out else names

        return Comparison(
            of(GEO_RAFT),
            of(MULTI_RAFT),
            saving_at_equal_goodput if self.is_saving else gain,
            claimed_saving(self.published) if self.is_saving else claimed(self.published),
            "operations/s within the SLO for 1 USD/h",
            other_controls={name: of(name) for name in _RIVALS} if self.is_saving else {},
            place=chosen,
        )

    @property
    def claims(self) -> tuple[Claim, ...]:
        """One for each of `CONDITIONS`."""
        text = self.text + ", %" * self.is_saving
        return tuple(
            Claim(f"{text}: {name}", f"{self.published:g}", self.comparison(*condition), FAIR, ABSTRACT)
            for name, condition in CONDITIONS.items()
        )


def saving_at_equal_goodput(ours: float, theirs: float) -> float:
    """In percent, from the goodputs per dollar."""
    return saving(1 / ours, 1 / theirs)


SAVINGS = (Quantity("saving on instances", True), Quantity("saving on the whole bill", True, is_whole=True))
GOODPUTS = (
    Quantity("goodput for the same cost of instances", False),
    Quantity("goodput for the same whole bill", False, is_whole=True),
)
