"""Which pool a new voter goes to."""

from __future__ import annotations

from collections.abc import Sequence

from eraft_policy.planner.costs import Costs, FutureVoter, Seat
from eraft_policy.planner.leadership import Vote
from eraft_policy.planner.pools import Shortages, pool_of

#: Spot voters are safe if a notice covers this share of the time that a successor needs.
COVERED_SHARE = 0.75


class Seats:
    """The pools that are likely to launch a voter now."""

    def __init__(self, costs: Costs, shortages: Shortages, trusts_spot: bool) -> None:
        """With `trusts_spot`, revocations are ignored."""
        seen, self._costs, self._trusts_spot = costs.seen, costs, trusts_spot
        self._offers = {
            witness: [each for each in seen.voter_offers(witness) if shortages.allow(each, seen.at_seconds)]
            for witness in (False, True)
        }
        self._voters = [node for node in seen.nodes if node.id in seen.groups[0].voters]
        self._learners = [node for node in seen.nodes if node.role == "learner" and not node.leaving]
        lead, notice, count = costs.lead_seconds, seen.provider.notice_seconds or 0, costs.size
        self._exposed_hours = max(0, lead - notice) / 3600
        #: Pools can be emptied together, and a revoked quorum never returns. So no price makes up for staking it.
        self.most_spot = count if trusts_spot or notice >= COVERED_SHARE * lead else count - costs.working_quorum

    def best(self, vote: Vote, others: Sequence[Seat]) -> FutureVoter | None:
        """The cheapest pool in the site's emptiest zone, given the other voters."""
        site = vote.site
        may_be_spot = sum(seat.market == "spot" for seat in others) < self.most_spot
        # A silent voter's zone may be down.
        suspect = {(node.site, node.zone) for node in self._voters if node.healthy is False}
        # Learners may vote later, and the engine lets no move end with a quorum in one pool.
        sharers = [*others, *(node for node in self._learners if node not in others)]

        def rank(offer: FutureVoter) -> tuple[float, ...]:
            in_zone = sum((seat.site, seat.zone) == (site, offer.zone) for seat in others)
            in_pool = sum(pool_of(seat) == pool_of(offer) for seat in sharers)
            return (site, offer.zone) in suspect, in_zone, in_pool, self._usd_per_hour(offer, others)

        offers = [
            FutureVoter(each, vote)
            for each in self._offers[vote.witness]
            if each.site == site and (may_be_spot or each.market == "on-demand")
        ]
        return min(offers, key=rank, default=None)

    def _usd_per_hour(self, offer: FutureVoter, others: Sequence[Seat]) -> float:
        price = offer.microusd_per_hour / 1e6
        if offer.market == "on-demand" or self._trusts_spot:
            return price
        revocation = self._costs.launch(offer, self._voters) + self._exposed_hours * self._costs.loss_per_hour(others)
        return price + offer.interruptions_per_hour * revocation
