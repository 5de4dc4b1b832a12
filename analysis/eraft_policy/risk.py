"""The price of lost fault tolerance: how likely it is that independent failures leave a placement without a quorum."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import reduce
from typing import Any

from eraft_policy.quorum import commit_quorum, working_quorum

DOMAINS = ("node", "zone", "region")
_MINUTES_PER_WEEK = 7 * 24 * 60
#: The probability of each number of voters that are up, from 0.
_Distribution = list[float]


@dataclass(frozen=True)
class FailureModel:
    """The share of time for which each node, zone and region is down."""

    node: float
    zone: float
    region: float
    #: How many more times a failure counts if it leaves no full voter to recover from.
    total_loss_factor: float = 0

    @staticmethod
    def of(failures: Mapping[str, Any]) -> FailureModel:
        """From the table `failures` of a `suite.toml`."""
        node, zone, region = (_downtime(failures[domain]) for domain in DOMAINS)
        return FailureModel(node, zone, region, failures["total_loss_factor"])

    def risk(
        self,
        voters: int,
        alive: Sequence[Sequence[str]],
        has_other_regions: bool,
        witnesses: Sequence[Sequence[str]] = (),
        fixed_quorum: int | None = None,
    ) -> float:
        """The expected share of the penalty, given the number of voters and witnesses.

        `alive` has the site and zone of each full voter that is up, and `witnesses` those of each such witness.
        As in the fault tolerance, a group that can commit but not elect has no quorum.
        """
        voting = [*alive, *witnesses]
        # The missed operations pay for a quorum that is lost already.
        if not alive or len(voting) < commit_quorum(voters, fixed_quorum):
            return 0.0
        quorum_loss = sum(self._survivors(voting, self.region)[: working_quorum(voters, fixed_quorum)])
        # No placement avoids the total loss of the only region, whose price would drown out all decisions.
        total_loss = self._survivors(alive, self.region * has_other_regions)[0]
        return min(1.0, quorum_loss + self.total_loss_factor * total_loss)

    def _survivors(self, alive: Sequence[Sequence[str]], region_downtime: float) -> _Distribution:
        node, regions = [self.node, 1 - self.node], []
        for site in dict.fromkeys(site for site, _ in alive):
            sizes = Counter(zone for own, zone in alive if own == site).values()
            regions.append(_domain((_domain([node] * size, self.zone) for size in sizes), region_downtime))
        return _domain(regions, 0)


def is_valid(failures: object) -> bool:
    """Whether it is a table `failures`."""
    if not isinstance(failures, dict) or failures.keys() != {*DOMAINS, "total_loss_factor"}:
        return False
    rates = [failures[domain] for domain in DOMAINS]
    if not all(isinstance(each, dict) and each.keys() == {"per_week", "minutes"} for each in rates):
        return False
    numbers = [failures["total_loss_factor"], *(value for each in rates for value in each.values())]
    return all(type(each) in (int, float) and each >= 0 for each in numbers) and max(map(_downtime, rates)) < 1


def _downtime(failure: Mapping[str, float]) -> float:
    return failure["per_week"] * failure["minutes"] / _MINUTES_PER_WEEK


def _domain(parts: Iterable[_Distribution], downtime: float) -> _Distribution:
    """Independent parts in a domain whose failure takes all of them down."""
    total = [(1 - downtime) * share for share in reduce(_convolve, parts)]
    total[0] += downtime
    return total


def _convolve(first: _Distribution, second: _Distribution) -> _Distribution:
    """Policies run without NumPy."""
    total = [0.0] * (len(first) + len(second) - 1)
    for i, a in enumerate(first):
        for j, b in enumerate(second):
            total[i + j] += a * b
    return total
