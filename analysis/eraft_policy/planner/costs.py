"""What a placement of voters costs per hour, and what it costs to change it. Amounts are USD."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from itertools import combinations_with_replacement, groupby, islice

from eraft_policy import Node, Observation, Offer
from eraft_policy.planner.demand import lead_seconds
from eraft_policy.planner.leadership import Misses, Vote
from eraft_policy.quorum import commit_quorum, working_quorum
from eraft_policy.risk import FailureModel


class FutureVoter(Offer):
    """The pool of a new voter, and what that voter will be."""

    witness: bool
    priority: int

    def __init__(self, offer: Offer, vote: Vote) -> None:
        """Copy the offer."""
        super().__init__(vars(offer) | {"witness": vote.witness, "priority": vote.priority})


Seat = Node | FutureVoter
_Places = tuple[tuple[str, str], ...]
#: The present is expected to last this long, so a move must pay for itself by then.
HORIZON_SECONDS = 3600
#: Trying more choices of zones for a move would take longer than choosing its pools.
_MOST_CHOICES = 15


@lru_cache(maxsize=4096)
def _risk(failures: FailureModel, size: int, fixed: int | None, sites: int, full: _Places, witnesses: _Places) -> float:
    voters = max(size, len(full) + len(witnesses))
    # Placements that differ only in their order must tie.
    return round(failures.risk(voters, full, sites > 1, witnesses, fixed), 12)


@lru_cache(maxsize=4096)
def _least_risk(
    failures: FailureModel, size: int, fixed: int | None, sites: int, full: _Places, witnesses: _Places, free: _Places
) -> float:
    """A lower bound on `_risk` once full voters in `free` places, which may be shared, have completed the group."""
    choices = list(islice(combinations_with_replacement(free, size - len(full) - len(witnesses)), _MOST_CHOICES + 1))
    if len(choices) > _MOST_CHOICES:
        return 0
    risks = (_risk(failures, size, fixed, sites, tuple(sorted(full + added)), witnesses) for added in choices)
    return min(risks, default=math.inf)


def _places(seats: Iterable[Seat]) -> tuple[_Places, _Places]:
    """Those of the full voters, and those of the witnesses."""
    full: list[tuple[str, str]] = []
    witnesses: list[tuple[str, str]] = []
    for seat in seats:
        (witnesses if seat.witness else full).append((seat.site, seat.zone or ""))
    return tuple(sorted(full)), tuple(sorted(witnesses))


def vote_of(seat: Seat) -> Vote:
    """Without its zone and pool, which do not affect latency."""
    return Vote(seat.site, seat.witness, seat.priority)


@dataclass(frozen=True)
class Costs:
    """The prices of one observation, for the first group."""

    seen: Observation
    penalty_usd_per_hour: float
    failures: FailureModel
    fixed_quorum: int | None = None
    #: By site, the priority of a new member that succeeds no other, if it is known.
    priorities: Mapping[str, int] = field(default_factory=dict)
    _missed: dict[tuple[Vote, ...], float] = field(default_factory=dict, init=False)

    @property
    def size(self) -> int:
        """The number of voters between moves, witnesses included."""
        return self.seen.limits.voters_per_group

    @cached_property
    def working_quorum(self) -> int:
        """How many of them must be up to elect and to commit."""
        return working_quorum(self.size, self.fixed_quorum)

    def newcomer(self, site: str) -> Vote:
        """What a learner at this site will be once it is promoted."""
        return Vote(site, priority=self.priorities.get(site, 1))

    def risk_per_hour(self, up: Iterable[Seat]) -> float:
        """The expected penalty for quorum losses, if only these voters are up."""
        return self.penalty_usd_per_hour * _risk(*self._rules, *_places(up))

    @property
    def least_risk_per_hour(self) -> float:
        """That of full voters that are spread evenly over all sites and their zones."""
        sites, places = self.seen.sites, []
        for index in range(self.size):
            lap, position = divmod(index, len(sites))
            zones = sites[position].zones or [""]
            places.append((sites[position].name, zones[lap % len(zones)]))
        return self.penalty_usd_per_hour * _risk(*self._rules, tuple(sorted(places)), ())

    @cached_property
    def _rules(self) -> tuple[FailureModel, int, int | None, int]:
        """What a risk depends on, besides the places."""
        return self.failures, self.size, self.fixed_quorum, len(self.seen.sites)

    def loss_per_hour(self, up: Sequence[Seat]) -> float:
        """The risk, plus the penalty for the operations that would be too slow under the best leader."""
        if len(up) < self.working_quorum:
            return self.penalty_usd_per_hour
        return self.risk_per_hour(up) + self.misses_per_hour(map(vote_of, up))

    def least_loss_per_hour(self, up: Sequence[Seat], newcomer: Vote) -> float:
        """A lower bound on the loss once such newcomers have completed the group, whichever zones they get."""
        free = self._offered_places.get(newcomer.site, ())
        risk = self.penalty_usd_per_hour * _least_risk(*self._rules, *_places(up), free)
        return risk + self.misses_per_hour([*map(vote_of, up), *[newcomer] * (self.size - len(up))])

    @cached_property
    def _offered_places(self) -> dict[str, _Places]:
        """By site."""
        places = sorted({(offer.site, offer.zone or "") for offer in self.seen.offers})
        return {site: tuple(here) for site, here in groupby(places, key=lambda place: place[0])}

    def misses_per_hour(self, up: Iterable[Vote]) -> float:
        """That penalty alone."""
        if (key := tuple(sorted(up))) not in self._missed:
            is_leaderless = all(vote.witness for vote in key)
            quorum = commit_quorum(self.size, self.fixed_quorum)
            self._missed[key] = 1 if is_leaderless else self.misses.fewest(key, quorum) / 2
        return self.penalty_usd_per_hour * self._missed[key]

    @cached_property
    def misses(self) -> Misses:
        """The operations that each leader would serve too slowly."""
        return Misses(self.seen)

    def launch(self, offer: FutureVoter, sources: Sequence[Node]) -> float:
        """A new member's copy of the state, and its instance until it serves."""
        if offer.witness:
            seconds = self.seen.provider.start_up_seconds + self.seen.provider.boot_seconds
            return offer.microusd_per_hour * seconds / 3600 / 1e6
        sources = [node for node in sources if not node.witness]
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
