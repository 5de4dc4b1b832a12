"""Chooses the leader and the lease sites together, by the operations whose round trips would exceed the SLO."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from functools import lru_cache
from itertools import compress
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


class _Network(NamedTuple):
    """What decides which sites miss the SLO. Unlike the load, it rarely changes."""

    sites: tuple[str, ...]
    #: From each site to each site.
    round_trips_ms: tuple[tuple[float, ...], ...]
    read_slo_ms: float
    write_slo_ms: float

    def round_trips_to(self, leader: str) -> dict[str, float]:
        column = self.sites.index(leader)
        return {site: row[column] for site, row in zip(self.sites, self.round_trips_ms, strict=True)}


class _Slow(NamedTuple):
    """For each site, whether its operations would be too slow."""

    reads: tuple[bool, ...]
    writes: tuple[bool, ...]


class Misses:
    """The share of the reads plus that of the writes that would be too slow, at the load of one observation."""

    def __init__(self, seen: Observation) -> None:
        """Which sites would miss the SLO is cached across observations; their shares of the load are not."""
        sites = tuple(site.name for site in seen.sites)
        round_trips = tuple(tuple(map(site.round_trips_ms.__getitem__, sites)) for site in seen.sites)
        self.network = _Network(sites, round_trips, seen.slo.read_ms or math.inf, seen.slo.write_ms or math.inf)
        self._reads = [site.reads.offered_per_second for site in seen.sites]
        self._writes = [site.writes.offered_per_second for site in seen.sites]
        self._has_leases = seen.lease_sites is not None
        self._observed = frozenset(node.site for node in seen.nodes if node.role == "observer" and node.serving)

    def under(self, leader: str, holders: Sequence[str] | None, up: tuple[str, ...], commit_quorum: int) -> float:
        """Given the sites of the leader, of the leases if there are any, and of the voters that are up."""
        return self._share(_slow(self.network, up, commit_quorum, leader, None if holders is None else tuple(holders)))

    def fewest(self, up: tuple[Vote, ...], commit_quorum: int) -> float:
        """Under the best leader and leases, given the voters that are up."""
        return min(map(self._share, _outcomes(self.network, up, commit_quorum, self._has_leases, self._observed)))

    def _share(self, slow: _Slow) -> float:
        reads, writes = sum(compress(self._reads, slow.reads)), sum(compress(self._writes, slow.writes))
        return (reads and reads / sum(self._reads)) + (writes and writes / sum(self._writes))


def review(seen: Observation, misses: Misses, levers: Collection[str]) -> Iterator[Action]:
    """Take the best choice, and on a tie the current one."""
    group = seen.groups[0]
    voters = [node for node in seen.nodes if node.id in group.voters and node.serving and node.healthy is not False]
    leader = next((node for node in voters if node.leader), None)
    if leader is None or leader.witness or len(voters) < group.commit_quorum:
        return
    may_move = "leader" in levers and not group.change_pending
    choices: list[tuple[Node, Sequence[str] | None]] = []
    heirs = [node for node in voters if not node.leader and not node.leaving and node.fit_to_lead is not False]
    for node in [leader, *filter(seen.may_lead, heirs)] if may_move else [leader]:
        choices.append((node, seen.lease_sites))
        if seen.lease_sites is not None and "leases" in levers:
            choices += [(node, holders) for holders in _holder_sets(misses.network, node.site)]
    sites = tuple(node.site for node in voters)

    def cost(choice: tuple[Node, Sequence[str] | None]) -> float:
        node, holders = choice
        return misses.under(node.site, holders, sites, group.commit_quorum) + WORTH_A_TRANSFER * (node is not leader)

    heir, holders = min(choices, key=cost)
    if heir is not leader:
        yield transfer_leadership(heir, f"more operations meet the SLO with the leader at {heir.site}")
    if holders is not None and list(holders) != seen.lease_sites:
        yield set_lease_sites(holders, "more operations meet the SLO with these holders")


@lru_cache(maxsize=4096)
def _outcomes(
    network: _Network, up: tuple[Vote, ...], commit_quorum: int, has_leases: bool, observed: frozenset[str]
) -> set[_Slow]:
    """Those of all choices of a leader and leases. `observed` has the sites with observers."""
    sites, full = tuple(vote.site for vote in up), [vote for vote in up if not vote.witness]
    highest = max(vote.priority for vote in full)
    # A lease is of use only to a site with a replica.
    served = observed | {vote.site for vote in full}
    return {
        _slow(network, sites, commit_quorum, leader, holders and tuple(site for site in holders if site in served))
        for leader in {vote.site for vote in full if vote.priority == highest}
        for holders in (_holder_sets(network, leader) if has_leases else [None])
    }


def _holder_sets(network: _Network, leader: str) -> list[tuple[str, ...]]:
    """Writes wait for the most distant holder, so nearer ones are free."""
    nearest = [site for _, site in sorted((ms, site) for site, ms in network.round_trips_to(leader).items())]
    return [tuple(nearest[:count]) for count in range(len(nearest), 0, -1)]


@lru_cache(maxsize=4096)
def _slow(
    network: _Network, up: tuple[str, ...], commit_quorum: int, leader: str, holders: tuple[str, ...] | None
) -> _Slow:
    ms = network.round_trips_to(leader)
    quorum = sorted(ms[site] for site in up)[commit_quorum - 1]
    commit = max([quorum, *(ms[site] for site in holders or ())])
    reads = (ms[site] + quorum if holders is None else 0 if site in holders else ms[site] for site in network.sites)
    return _Slow(
        reads=tuple(read_ms + SERVICE_MS > network.read_slo_ms for read_ms in reads),
        writes=tuple(ms[site] + commit + SERVICE_MS > network.write_slo_ms for site in network.sites),
    )
