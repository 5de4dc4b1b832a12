"""How the members of a design differ: `group.overrides`, and the members that result from it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import Any, NamedTuple

#: In the order in which a site numbers them.
VOTER, WITNESS, LEARNER = "voter", "witness", "learner"


class Override(NamedTuple):
    """What `group.overrides` sets for a site, or for the member with an index."""

    site: int
    position: int | None
    instance: str | None = None
    market: str | None = None
    priority: int | None = None

    def target(self, sites: Sequence[str]) -> str:
        """As in `nodes`."""
        return sites[self.site] + ("" if self.position is None else f".{self.position}")

    def describe(self, sites: Sequence[str]) -> str:
        """Such as `us-west-2 on spot t3.micro with priority 0`."""
        machine = " ".join(filter(None, (self.market, self.instance)))
        priority = "" if self.priority is None else f" with priority {self.priority}"
        return f"{self.target(sites)}{machine and ' on '}{machine}{priority}"


class Members(NamedTuple):
    """Consecutive members of a site that are alike."""

    role: str
    #: The index in the name of the first.
    position: int
    number: int
    machine: str
    #: None for the usual market of the role.
    market: str | None = None
    priority: int = 1


def read_overrides(items: Iterable[Mapping[str, Any]], sites: Sequence[str]) -> Iterator[Override]:
    """Those of a resolved spec, one for each target."""
    for item in items:
        for name in map(str, item["nodes"]):
            site, _, position = (name, "", "") if name in sites else name.rpartition(".")
            values = (item.get(key) for key in ("instance", "market", "priority"))
            yield Override(sites.index(site), int(position) if position else None, *values)


@lru_cache(maxsize=4096)
def members_of(counts: tuple[int, ...], machine: str, overrides: tuple[Override, ...]) -> tuple[Members, ...]:
    """A site's members, given its overrides and its number of voters, witnesses and learners."""
    found, start = [], 0
    named = {edge for each in overrides if each.position is not None for edge in (each.position, each.position + 1)}
    for role, count in zip((VOTER, WITNESS, LEARNER), counts, strict=True):
        end = start + count
        while start < end:
            number = min(edge for edge in (end, *named) if edge > start) - start
            members = Members(role, start, number, machine)
            for each in overrides:
                if each.position in (None, start):
                    members = members._replace(
                        machine=each.instance or members.machine,
                        market=each.market or members.market,
                        priority=members.priority if each.priority is None else each.priority,
                    )
            found.append(members)
            start += number
    return tuple(found)
