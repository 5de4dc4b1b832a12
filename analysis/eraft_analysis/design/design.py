"""A design: everything that the search chooses."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from eraft_analysis.design.members import VOTER, Members, Override, members_of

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

    #: Of the members that have no other.
    machine: str
    #: Without the witnesses.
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
    #: Empty, and not zeros, if there are none.
    witnesses: Counts = ()
    #: Empty if a witness has the machine of its site.
    witness_machine: str = ""
    #: The spec's, or else the machines that the search chose for sites.
    overrides: tuple[Override, ...] = ()

    @property
    def family(self) -> str:
        """The family is named after the most elaborate mechanism that is in use."""
        if self.groups > 1:
            return MULTI_RAFT
        if any(self.secretaries) or any(self.observers):
            return GEO_RAFT
        if self.relays and any(
            count and count + self.witnesses_at(site) > 1 for site, count in enumerate(self.followers)
        ):
            return RELAYS
        return LEARNERS if any(self.learners) else RAFT

    @cached_property
    def members(self) -> Counts:
        """The members of a group that hold its state: full voters and learners."""
        return tuple(a + b for a, b in zip(self.voters, self.learners, strict=True))

    @property
    def followers(self) -> Counts:
        """Those other than the leader."""
        return tuple(count - (site == self.leader) for site, count in enumerate(self.members))

    @cached_property
    def voting(self) -> Counts:
        """The voters and witnesses of a group."""
        return tuple(count + self.witnesses_at(site) for site, count in enumerate(self.voters))

    def witnesses_at(self, site: int) -> int:
        """Their number."""
        return self.witnesses[site] if self.witnesses else 0

    @property
    def all_overrides(self) -> list[Override]:
        """With the witnesses' machine. They are named, so that a learner at their site does not get it."""
        return [
            *self.overrides,
            *(
                Override(site, self.voters[site] + index, self.witness_machine)
                for site, count in enumerate(self.witnesses if self.witness_machine else ())
                for index in range(count)
            ),
        ]

    @cached_property
    def roster(self) -> list[tuple[Members, ...]]:
        """The machines of each site's members."""
        overrides = self.all_overrides
        return [
            members_of(
                (count, self.witnesses_at(site), self.learners[site]),
                self.machine,
                tuple(each for each in overrides if each.site == site),
            )
            for site, count in enumerate(self.voter_machines)
        ]

    def preferred(self, site: int) -> Members:
        """The first of a site's full voters with the highest priority."""
        return max((each for each in self.roster[site] if each.role == VOTER), key=lambda each: each.priority)

    def preferred_sites(self, lost: int | None = None) -> list[int]:
        """Those that keep leadership once they have it, if the site `lost` cannot."""
        found = {
            site: self.preferred(site).priority for site, count in enumerate(self.voters) if count and site != lost
        }
        return [site for site, priority in found.items() if priority == max(found.values())]

    @cached_property
    def voter_machines(self) -> Counts:
        """The machines of all groups' full voters."""
        return self.hosts or tuple(count * self.groups for count in self.voters)

    @property
    def members_serve_reads(self) -> bool:
        """Whether voters and learners share the reads of their sites."""
        return self.read_from in ("nearest", "followers")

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
        if self.witnesses:
            parts.append(f"{by_site(self.witnesses)} witnesses{self.witness_machine and ' on '}{self.witness_machine}")
        parts += [each.describe(sites) for each in self.overrides]
        parts.append("leaders spread" if self.leader is None else f"led from {sites[self.leader]}")
        for role in ("learners", "secretaries", "observers"):
            if any(counts := getattr(self, role)):
                other = f" on {self.fleet_machine}" if role != "learners" and self.fleet_machine != self.machine else ""
                parts.append(f"{by_site(counts)} {self.market} {role}{other}")
        parts += ["follower relays"] * self.relays + [f"reads from {self.read_from}"]
        parts += [self.lease] * (self.lease != NO_LEASE)
        parts += [f"{self.scaling.name} at {self.scaling.target}"] if self.scaling else []
        return ", ".join(parts)


def by_site(counts: Sequence[int]) -> str:
    """Such as `2+2+1`."""
    return "+".join(map(str, counts))
