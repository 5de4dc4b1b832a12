"""Replaces voters that fail, or are likely to. A successor stays at its site, so the group keeps its regions."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from eraft_policy import Action, Node, Observation, replace_voter
from eraft_policy.planner.demand import lead_seconds
from eraft_policy.planner.pools import Shortages

#: An fsync is slow if it takes this many times as long as at the best voter, and half of the write SLO.
SLOW_FACTOR = 10
#: Voters may be on spot if a notice covers this share of the time that a successor needs.
COVERED_SHARE = 0.75


class Voters:
    """The voters of the first group."""

    def __init__(self) -> None:
        """A lost voter is in no observation, so its site must be remembered."""
        self._sites: dict[int, str] = {}

    def review(self, seen: Observation, shortages: Shortages, levers: Collection[str]) -> Iterator[Action]:
        """Replace every failing voter; if there is none, move one off spot instances that give too little notice."""
        group = seen.groups[0]
        nodes = {node.id: node for node in seen.nodes if node.id in group.voters}
        self._sites |= {node.id: node.site for node in nodes.values()}
        if len(nodes) <= len(group.voters) // 2:
            return
        is_spot_safe = (seen.provider.notice_seconds or 0) >= COVERED_SHARE * lead_seconds(seen)
        is_spot_safe |= "voter-market" not in levers
        successors = [node for node in seen.nodes if node.replaces in group.voters and not node.leaving]
        handled = {*group.removing, *(node.replaces for node in successors)}
        failing = {v: why for v in group.voters if v not in handled and (why := _failure(seen, nodes.get(v), levers))}
        if not failing and not is_spot_safe and not group.change_pending:
            exposed = [node.id for node in nodes.values() if node.market == "spot"]
            failing = dict.fromkeys(exposed[:1], "would get too little notice")
        zones = [node.zone for node in (*nodes.values(), *successors) if node.id not in {*failing, *handled}]
        # A silent voter's zone may be down.
        zones += [node.zone for node in nodes.values() if node.healthy is False] * len(group.voters)
        for voter, why in failing.items():
            offers = [
                offer
                for offer in seen.offers
                if offer.site == self._sites.get(voter, offer.site) and offer.takes_voters
                if shortages.allow(offer, seen.at_seconds) and (is_spot_safe or offer.market == "on-demand")
            ]
            if offers:
                offer = min(offers, key=lambda offer: (zones.count(offer.zone), offer.microusd_per_hour))
                zones.append(offer.zone)
                yield replace_voter(voter, offer, f"voter {voter} {why}")


def _failure(seen: Observation, node: Node | None, levers: Collection[str]) -> str | None:
    if node is None or node.leaving:
        return "is lost or leaving" if "lost-voters" in levers else None
    # Without a leader the verdict may be outdated.
    if node.healthy is False and seen.groups[0].leader is not None:
        return "is silent" if "silent-voters" in levers else None
    # A new voter's first durable write is a whole snapshot.
    is_new = node.age_seconds < (node.ready_after_seconds or 0) + 2 * seen.epoch_seconds
    if node.disk_sync_ms and not is_new and "slow-voters" in levers:
        best = min(other.disk_sync_ms for other in seen.nodes if other.disk_sync_ms)
        if node.disk_sync_ms > max(SLOW_FACTOR * best, (seen.slo.write_ms or 0) / 2):
            return "has a slow disk"
    return None
