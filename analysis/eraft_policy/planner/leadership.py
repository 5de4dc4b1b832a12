"""Chooses the leader and the lease sites together, by the operations whose round trips would exceed the SLO."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from eraft_policy import Action, Node, Observation, set_lease_sites, transfer_leadership

#: A transfer interrupts all operations, so it must save this share of the reads or of the writes.
WORTH_A_TRANSFER = 0.1
#: For fsync and queueing.
SERVICE_MS = 5


class Vote(NamedTuple):
    """What matters of a present or future voter for the choice of a leader."""

    site: str
    witness: bool = False
    priority: int = 1


def review(seen: Observation, levers: Collection[str]) -> Iterator[Action]:
    """Take the best choice, and on a tie the current one."""
    group = seen.groups[0]
    voters = [node for node in seen.nodes if node.id in group.voters and node.serving and node.healthy is not False]
    leader = next((node for node in voters if node.leader), None)
    if leader is None or leader.witness or len(voters) < group.commit_quorum:
        return
    may_move = "leader" in levers and not group.change_pending
    choices = []
    heirs = [node for node in voters if not node.leader and not node.leaving and node.fit_to_lead is not False]
    for node in [leader, *filter(seen.may_lead, heirs)] if may_move else [leader]:
        choices.append((node, seen.lease_sites))
        if seen.lease_sites is not None and "leases" in levers:
            choices += [(node, holders) for holders in _holder_sets(seen, node.site)]
    sites = [node.site for node in voters]

    def cost(choice: tuple[Node, Sequence[str] | None]) -> float:
        node, holders = choice
        return _misses(seen, sites, group.commit_quorum, node.site, holders) + WORTH_A_TRANSFER * (node is not leader)

    heir, holders = min(choices, key=cost)
    if heir is not leader:
        yield transfer_leadership(heir, f"more operations meet the SLO with the leader at {heir.site}")
    if holders is not None and holders != seen.lease_sites:
        yield set_lease_sites(holders, "more operations meet the SLO with these holders")


def fewest_misses(seen: Observation, up: Sequence[Vote], commit_quorum: int) -> float:
    """The misses under the best leader and leases, given the voters that are up."""
    sites, full = [vote.site for vote in up], [vote for vote in up if not vote.witness]
    highest = max(vote.priority for vote in full)
    # A lease is of use only to a site with a replica.
    served = {vote.site for vote in full}
    served |= {node.site for node in seen.nodes if node.role == "observer" and node.serving}
    return min(
        _misses(seen, sites, commit_quorum, leader, holders and [site for site in holders if site in served])
        for leader in {vote.site for vote in full if vote.priority == highest}
        for holders in ([None] if seen.lease_sites is None else _holder_sets(seen, leader))
    )


def _holder_sets(seen: Observation, leader: str) -> list[list[str]]:
    """Writes wait for the most distant holder, so nearer ones are free."""
    nearest = sorted((site.round_trips_ms[leader], site.name) for site in seen.sites)
    return [[name for _, name in nearest[:count]] for count in range(len(nearest), 0, -1)]


def _misses(
    seen: Observation, up: Sequence[str], commit_quorum: int, leader: str, holders: Sequence[str] | None
) -> float:
    """The share of the reads plus that of the writes that would be too slow. `holders` is None without leases."""
    ms = {site.name: site.round_trips_ms[leader] for site in seen.sites}
    quorum = sorted(ms[site] for site in up)[commit_quorum - 1]
    commit = max([quorum, *(ms[site] for site in holders or ())])
    reads, writes = [], []
    for site in seen.sites:
        read_ms = ms[site.name] + quorum if holders is None else 0 if site.name in holders else ms[site.name]
        reads.append((site.reads.offered_per_second, read_ms))
        writes.append((site.writes.offered_per_second, ms[site.name] + commit))
    return _slow_share(reads, seen.slo.read_ms) + _slow_share(writes, seen.slo.write_ms)


def _slow_share(loads: Sequence[tuple[float, float]], slo_ms: float | None) -> float:
    slow = sum(rate for rate, ms in loads if ms + SERVICE_MS > (slo_ms or math.inf))
    return slow and slow / sum(rate for rate, _ in loads)
