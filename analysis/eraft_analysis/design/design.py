"""A design: everything that the search chooses."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

#: The families, simplest first.
FAMILIES = RAFT, LEARNERS, RELAYS, GEO_RAFT, MULTI_RAFT = ("raft", "learners", "relays", "geo-raft", "multi-raft")
NO_LEASE, LEADER_LEASE, READ_LEASES = "none", "leader lease", "read leases"

#: A number for each site.
Counts = tuple[int, ...]


@dataclass(frozen=True)
class Scaling:
    """A built-in policy that resizes the fleet, and the utilisation that it aims at."""

    name: str
    target: float


@dataclass(frozen=True)
class Design:
    """The nodes at the peak of the load, and how they are bought and used."""

    machine: str
    voters: Counts
    #: The leader's site. Without one, the leaders of Multi-Raft are spread over all sites.
    leader: int | None
    read_from: str
    lease: str
    learners: Counts
    relays: bool
    secretaries: Counts
    observers: Counts
    fleet_machine: str
    #: Of learners, secretaries and observers.
    market: str
    groups: int = 1
    #: The machines that the groups share.
    hosts: Counts | None = None
    scaling: Scaling | None = None

    @property
    def family(self) -> str:
        """The family is named after the most elaborate mechanism that is in use."""
        if self.groups > 1:
            return MULTI_RAFT
        if any(self.secretaries) or any(self.observers):
            return GEO_RAFT
        if self.relays and max(self.followers) > 1:
            return RELAYS
        return LEARNERS if any(self.learners) else RAFT

    @property
    def members(self) -> Counts:
        """The voters and learners of a group."""
        return tuple(a + b for a, b in zip(self.voters, self.learners, strict=True))

    @property
    def followers(self) -> Counts:
        """The members other than the leader."""
        return tuple(count - (site == self.leader) for site, count in enumerate(self.members))

    @property
    def voter_machines(self) -> Counts:
        """The machines of all groups' voters."""
        return self.hosts or tuple(count * self.groups for count in self.voters)

    @property
    def non_voters(self) -> int:
        """How many nodes are bought in `market`."""
        return sum(self.learners + self.secretaries + self.observers)

    def describe(self, sites: Sequence[str]) -> str:
        """One line, in which counts are in the order of the sites."""
        parts = [f"{by_site(self.voters)} voters on {self.machine}"]
        if self.groups > 1:
            machines = f"{by_site(self.voter_machines)} {self.machine}"
            parts = [f"{self.groups} groups of {by_site(self.voters)} voters on {machines}"]
        parts.append("leaders spread" if self.leader is None else f"led from {sites[self.leader]}")
        for role in ("learners", "secretaries", "observers"):
            if any(counts := getattr(self, role)):
                other = f" on {self.fleet_machine}" if role != "learners" and self.fleet_machine != self.machine else ""
                parts.append(f"{by_site(counts)} {self.market} {role}{other}")
        parts += ["follower relays"] * self.relays + [f"reads from {self.read_from}"]
        parts += [self.lease] * (self.lease != NO_LEASE)
        parts += [f"{self.scaling.name} at {self.scaling.target}"] if self.scaling else []
        return ", ".join(parts)


def by_site(counts: Counts) -> str:
    """Such as `2+2+1`."""
    return "+".join(map(str, counts))
