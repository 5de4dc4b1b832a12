"""The failures that a design must survive, and what each leaves of it."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import Any

from eraft_analysis.design.design import Counts, Design
from eraft_analysis.design.members import LEARNER, VOTER
from eraft_analysis.design.question import Question


@dataclass(frozen=True)
class Failure:
    """A crash, and who leads after it."""

    #: The target of the fault.
    target: str
    site: int
    #: The site that takes over from the lost leader. None if the leader survives, or any voter may win.
    successor: int | None = None
    #: Whether it takes witnesses, and no full voter.
    is_of_witness: bool = False

    def describe(self, question: Question) -> str:
        """Such as `the crash of us-east-1, with the next leader in us-west-2`."""
        leader = "" if self.successor is None else f", with the next leader in {question.sites[self.successor]}"
        return f"the crash of {self.target}{leader}"


def failures(question: Question, design: Design) -> list[Failure]:
    """The loss of each site or zone with a voter, or of each kind of voter; the leader's with each successor."""
    found: list[Failure] = []
    for site, count in enumerate(design.voter_machines):
        voting, is_home = count + design.witnesses_at(site), site == design.leader
        # The loss of a second voter at the leader's site is like a successor at the same site.
        kinds = {each.position for each in design.roster[site] if each.role != LEARNER} | {int(is_home)}
        targets: dict[str, Failure] = {}
        for index in sorted(kinds) if question.goal.survive == "node" else range(voting):
            if index < voting:
                target = _domain(question, site, index)
                targets.setdefault(target, Failure(target, site, is_of_witness=index >= count))
        found += targets.values()
        if is_home:
            leader = _domain(question, site, design.preferred(site).position)
            found += [Failure(leader, site, other) for other in _successors(question, design, site)]
    return found


def _domain(question: Question, site: int, index: int) -> str:
    """The target that takes a site's member down. Members take their site's zones in turn."""
    name, zones = question.sites[site], question.zones[site]
    return {"site": name, "zone": zones[index % len(zones)], "node": f"{name}.{index}"}[question.goal.survive]


def _successors(question: Question, design: Design, home: int) -> list[int]:
    """The other sites at which leadership can stay once the leader is lost."""
    leader = _domain(question, home, design.preferred(home).position)
    staying = [
        each.priority
        for each in design.roster[home]
        if each.role == VOTER
        if any(_domain(question, home, each.position + index) != leader for index in range(each.number))
    ]
    return [site for site in design.preferred_sites(home) if design.preferred(site).priority >= max(staying, default=0)]


def survivors(question: Question, design: Design, failure: Failure) -> Design | None:
    """What the flow model is to route over; None if the next leader's site is left to an election."""
    kind, site = question.goal.survive, failure.site

    def left(counts: Counts) -> Counts:
        lost = {"site": counts[site], "zone": math.ceil(counts[site] / len(question.zones[site])), "node": 1}[kind]
        return tuple(count - lost * (index == site) for index, count in enumerate(counts))

    roles = ("learners", "secretaries", "observers") if kind != "node" else ()
    changes: dict[str, Any] = {role: left(getattr(design, role)) for role in roles}
    if design.hosts:
        hosts = left(design.hosts)
        changes |= {"hosts": hosts, "voters": tuple(map(min, design.voters, hosts))}
    elif not design.witnesses_at(site):
        changes["voters"] = left(design.voters)
    else:
        voters = design.voters if failure.is_of_witness or not design.voters[site] else left(design.voters)
        witnesses = tuple(total - full for total, full in zip(left(design.voting), voters, strict=True))
        changes |= {"voters": voters, "witnesses": tuple(max(0, count) for count in witnesses)}
    leader = design.leader if failure.successor is None else failure.successor
    if not any(changes["voters"]) or (leader is not None and not changes["voters"][leader]):
        return None
    return replace(design, leader=leader, **changes)
