"""What a placement of voters costs per hour, and what it costs to change it. Amounts are USD."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache

from eraft_policy import Node, Observation, Offer
from eraft_policy.planner.demand import lead_seconds
from eraft_policy.planner.leadership import fewest_misses
from eraft_policy.risk import FailureModel

#: A voter, or the pool of a future one.
Seat = Node | Offer
#: The present is expected to last this long, so a move must pay for itself by then.
HORIZON_SECONDS = 3600

_risk = lru_cache(maxsize=4096)(FailureModel.risk)


@dataclass(frozen=True)
class Costs:
    """The prices of one observation, for the first group."""

    seen: Observation
    penalty_usd_per_hour: float
    failures: FailureModel
    _missed: dict[tuple[str, ...], float] = field(default_factory=dict, init=False)

    @property
    def size(self) -> int:
        """The number of voters between moves."""
        return self.seen.limits.voters_per_group

    def risk_per_hour(self, up: Iterable[Seat]) -> float:
        """The expected penalty for quorum losses, if only these voters are up."""
        places = tuple(sorted((seat.site, seat.zone or "") for seat in up))
        return self._risk_of(places)

    @property
    def least_risk_per_hour(self) -> float:
        """That of voters that are spread evenly over all sites and their zones."""
        sites, places = self.seen.sites, []
        for index in range(self.size):
            lap, position = divmod(index, len(sites))
            zones = sites[position].zones or [""]
            places.append((sites[position].name, zones[lap % len(zones)]))
        return self._risk_of(tuple(sorted(places)))

    def _risk_of(self, places: tuple[tuple[str, str], ...]) -> float:
        risk = _risk(self.failures, max(self.size, len(places)), places, len(self.seen.sites) > 1)
        # Placements that differ only in their order must tie.
        return self.penalty_usd_per_hour * round(risk, 12)

    def loss_per_hour(self, up: Sequence[Seat]) -> float:
        """The risk, plus the penalty for the operations that would be too slow under the best leader."""
        if 2 * len(up) <= self.size:
            return self.penalty_usd_per_hour
        return self.risk_per_hour(up) + self.misses_per_hour(seat.site for seat in up)

    def misses_per_hour(self, sites: Iterable[str]) -> float:
        """That penalty alone, given the site of each voter that is up."""
        if (key := tuple(sorted(sites))) not in self._missed:
            self._missed[key] = fewest_misses(self.seen, key, self.size) / 2
        return self.penalty_usd_per_hour * self._missed[key]

    def launch(self, offer: Offer, sources: Sequence[Node]) -> float:
        """A new member's copy of the state, and its instance until it serves."""
        # A member at its site sends the state, or else any follower.
        senders = [n for n in sources if n.site == offer.site] or [n for n in sources if not n.leader] or sources
        prices = {site.name: site.transfer_microusd_per_gib.get(offer.site, 0) for site in self.seen.sites}
        per_gib = sum(prices[node.site] / len(senders) for node in senders)
        instance = offer.microusd_per_hour * self.lead_seconds / 3600
        return (per_gib * self.seen.groups[0].state_bytes / 2**30 + instance) / 1e6

    @cached_property
    def lead_seconds(self) -> float:
        """The time from a request until the member serves."""
        return lead_seconds(self.seen)

    @property
    def useful_hours(self) -> float:
        """For how long a member that is launched now is expected to be useful."""
        left = self.seen.budget.epochs_left * self.seen.epoch_seconds - self.lead_seconds
        return max(0, min(left, HORIZON_SECONDS)) / 3600
