"""A complete policy for the benchmark: it keeps the voters sound and near the writers, and sizes each site's fleet."""

import math
from collections.abc import Hashable, Iterator

from eraft_policy import (
    Action,
    Node,
    Observation,
    Offer,
    Policy,
    Site,
    dismiss,
    hire,
    replace_voter,
    set_lease_sites,
    transfer_leadership,
)


class Patient(Policy):
    """Takes cheap steps immediately, and copies the state only for a condition that lasts."""

    wake = ("start", "notice", "termination", "rejection", "membership-change", "voter-unhealthy")
    #: The utilisation to size for.
    target = 0.6
    #: How long a voter must be silent, or the writers must stay at a site, before a voter is moved.
    patience_seconds = 90.0

    def __init__(self) -> None:
        """A voter that has lost its instance is in no observation, so its site must be remembered."""
        self._sites: dict[int, str] = {}
        self._since: dict[Hashable, float] = {}

    def decide(self, seen: Observation) -> Iterator[Action]:
        """The engine allows one change of voters at a time, so repairs come first."""
        group = seen.groups[0]
        voters = [node for node in seen.nodes if node.id in group.voters]
        writers = max(seen.sites, key=lambda site: site.writes.offered_per_second)
        conditions = [writers.name, *(node.id for node in voters if node.absent)]
        self._since = {key: self._since.get(key, seen.at_seconds) for key in conditions}
        self._sites |= {node.id: node.site for node in voters}
        if group.leader is None:
            return
        sound = {node.id for node in voters if not _must_go(seen, node) and not self._has_lasted(seen, node.id)}
        for voter in sorted(set(group.voters) - sound - {node.replaces for node in seen.nodes if not node.leaving}):
            if offer := _voter_offer(seen, self._sites.get(voter), voter):
                yield replace_voter(voter, offer, "it has failed, or may do so soon")
        if writers.writes.offered_per_second and not group.change_pending:
            yield from self._follow(seen, voters, writers)
        if seen.lease_sites is not None:
            most = max(site.reads.offered_per_second for site in seen.sites)
            readers = {site.name for site in seen.sites if site.reads.offered_per_second >= most / 10}
            if readers != set(seen.lease_sites):
                yield set_lease_sites(sorted(readers), "the readers are there")
        for site in seen.sites if seen.limits.fleet_roles and seen.observers_serve_reads else []:
            yield from self._size(seen, site)

    def _has_lasted(self, seen: Observation, condition: Hashable) -> bool:
        return seen.at_seconds - self._since.get(condition, math.inf) >= self.patience_seconds

    def _follow(self, seen: Observation, voters: list[Node], writers: Site) -> Iterator[Action]:
        """Lead from the writers' site, and move voters there while the quorum is too distant for the SLO."""
        here = [node for node in voters if node.site == writers.name and node.fit_to_lead and seen.may_lead(node)]
        if here and not any(node.leader for node in here):
            yield transfer_leadership(here[0], "the writers are there")
        nearest = sorted(voters, key=lambda node: writers.round_trips_ms[node.site])
        quorum = nearest[: seen.groups[0].commit_quorum]
        is_slow = writers.round_trips_ms[quorum[-1].site] > (seen.slo.write_ms or math.inf)
        offer = _voter_offer(seen, writers.name, nearest[-1].id)
        if is_slow and self._has_lasted(seen, writers.name) and offer and offer.site == writers.name:
            yield replace_voter(nearest[-1], offer, "it is the farthest from the writers")

    def _size(self, seen: Observation, site: Site) -> Iterator[Action]:
        """Hire before an overpriced observer goes, and dismiss only those that serving ones can stand in for."""
        loaded = [node for node in seen.nodes if node.capacity_used_ratio]
        capacity = max((node.reads_per_second / node.capacity_used_ratio for node in loaded), default=0)
        offer = seen.cheapest(site, retry_seconds=180)
        if not capacity or offer is None:
            return
        work, replicas = site.reads.offered_per_second / capacity, seen.replicas(site)
        wanted = math.ceil(work / self.target) if work > 0.05 else 0
        observers = sorted((node for node in replicas if node.role == "observer"), key=lambda n: -n.microusd_per_hour)
        overpriced = sum(node.microusd_per_hour > 1.5 * offer.microusd_per_hour for node in observers)
        yield from [hire("observer", offer, f"needs {wanted}")] * (wanted - len(replicas) + overpriced)
        surplus = max(0, sum(node.serving for node in replicas) - wanted)
        yield from (dismiss(node, f"needs {wanted}") for node in observers[:surplus])


def _must_go(seen: Observation, voter: Node) -> bool:
    # A new voter's first durable write is a whole snapshot, which says nothing about its disk.
    is_new = voter.age_seconds < (voter.ready_after_seconds or 0) + 2 * seen.epoch_seconds
    is_slow = not is_new and (voter.disk_sync_ms or 0) > (seen.slo.write_ms or math.inf)
    return voter.leaving or is_slow or (voter.market == "spot" and not seen.provider.notice_seconds)


def _voter_offer(seen: Observation, site: str | None, outgoing: int) -> Offer | None:
    """An on-demand machine at the site if it launches any, and away from the other voters."""
    others = [node for node in seen.nodes if node.role == "voter" and node.id != outgoing]

    def rank(offer: Offer) -> tuple[int, ...]:
        zones = [node.zone for node in others if node.site == offer.site]
        return offer.site != site, len(zones), zones.count(offer.zone), offer.microusd_per_hour

    offers = seen.voter_offers(witness=outgoing in seen.groups[0].witnesses)
    usable = [each for each in offers if seen.at_seconds - (each.rejected_at_seconds or -math.inf) >= 180]
    return min((each for each in usable if each.market == "on-demand"), key=rank, default=None)


if __name__ == "__main__":
    Patient().run()
