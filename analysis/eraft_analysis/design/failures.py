"""The failures that a design must survive, and what each leaves of it."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import Any

from eraft_analysis.design.design import Counts, Design
from eraft_analysis.design.question import Question


@dataclass(frozen=True)
class Failure:
    """A crash, and who leads after it."""

    #: The target of the fault.
    target: str
    site: int
    #: The site that takes over from the lost leader. None if the leader survives, or any voter may win.
    successor: int | None = None

    def describe(self, question: Question) -> str:
        """Such as `the crash of us-east-1, with the next leader in us-west-2`."""
        leader = "" if self.successor is None else f", with the next leader in {question.sites[self.successor]}"
        return f"the crash of {self.target}{leader}"


def failures(question: Question, design: Design) -> list[Failure]:
    """The loss of each site or zone with a voter, or of a voter of each site; the leader's with each successor."""
    found = []
    for site, count in enumerate(design.voter_machines):
        name, is_home = question.sites[site], site == design.leader
        # The first voter of the leader's site leads. The loss of the second is like a successor at the same site.
        nodes = [f"{name}.{index}" for index in range(1 + is_home)]
        targets = {"site": [name], "zone": question.zones[site], "node": nodes}[question.goal.survive][:count]
        found += [Failure(target, site) for target in targets]
        others = (other for other, voters in enumerate(design.voters) if voters and other != site)
        found += [Failure(targets[0], site, other) for other in others if is_home]
    return found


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
    else:
        changes["voters"] = left(design.voters)
    leader = design.leader if failure.successor is None else failure.successor
    if not any(changes["voters"]) or (leader is not None and not changes["voters"][leader]):
        return None
    return replace(design, leader=leader, **changes)
