"""Which pool a new voter goes to."""

from __future__ import annotations

from collections.abc import Sequence

from eraft_policy import Offer
from eraft_policy.planner.costs import Costs, FutureVoter, Seat
from eraft_policy.planner.leadership import Vote
from eraft_policy.planner.places import Places, pool_of

#: Spot voters are safe if a notice covers this share of the time that a successor needs.
COVERED_SHARE = 0.75


class Seats:
    """The pools that are likely to launch a voter now."""

    def __init__(self, costs: Costs, places: Places, trusts_spot: bool) -> None:
        """With `trusts_spot`, revocations are ignored."""
        seen, self._costs, self._trusts_spot = costs.seen, costs, trusts_spot
        self._places = places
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
        suspect = {node.zone for node in self._voters if node.site == site and node.absent}
        zones = [seat.zone for seat in others if seat.site == site]
        # Learners may vote later, and the engine lets no move end with a quorum in one pool.
        pools = [pool_of(seat) for seat in (*others, *(node for node in self._learners if node not in others))]

        def rank(offer: Offer) -> tuple[float, ...]:
            crowding = (offer.zone in suspect, zones.count(offer.zone), pools.count(pool_of(offer)))
            return *crowding, self._usd_per_hour(offer, vote, others)

        offers = [each for each in self._offers(vote) if may_be_spot or each.market == "on-demand"]
        return FutureVoter(min(offers, key=rank), vote) if offers else None

    def _offers(self, vote: Vote) -> list[Offer]:
        seen = self._costs.seen
        if self._places.is_cut_off(vote.site, seen.at_seconds):
            return []
        offers = (offer for offer in seen.voter_offers(vote.witness) if offer.site == vote.site)
        return [offer for offer in offers if self._places.allow(offer, seen.at_seconds)]

    def _usd_per_hour(self, offer: Offer, vote: Vote, others: Sequence[Seat]) -> float:
        price = offer.microusd_per_hour / 1e6
        if offer.market == "on-demand" or self._trusts_spot:
            return price
        launch = self._costs.launch(FutureVoter(offer, vote), self._voters)
        revocation = launch + self._exposed_hours * self._costs.loss_per_hour(others)
        return price + offer.interruptions_per_hour * revocation
