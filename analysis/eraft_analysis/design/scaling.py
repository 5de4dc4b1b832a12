"""Which scaling policies are worth a run over the whole curve."""

from __future__ import annotations

import math
from dataclasses import replace
from typing import Any

from eraft_analysis.design.design import GEO_RAFT, Design, Scaling
from eraft_analysis.design.estimate import Estimate
from eraft_analysis.design.flows import Flows
from eraft_analysis.design.load import Level
from eraft_analysis.design.members import WITNESS
from eraft_analysis.design.question import QUORUM
from eraft_analysis.design.space import COUNT_KEYS
from eraft_analysis.design.trial import SATURATED

#: Each policy, and its target as a share of the highest that keeps the leader unsaturated.
_POLICIES = (("target-tracking", 0.85), ("target-tracking", 0.7), ("target-tracking", 1), ("risk-aware", 0.85))
_LEAST_TARGET = 0.1
#: A policy would change what these pin.
_PINS = ("policy.name", *(COUNT_KEYS[role] for role in ("learners", "secretaries", "observers")))


def scaled_designs(fixed: Estimate, least_saving: float) -> list[Design]:
    """The design under each policy that would save this share of the bill if resizing were free and immediate."""
    question, design = fixed.question, fixed.design
    if question.goal.is_steady or not question.load.varies or not any(design.learners + design.observers):
        return []
    if any(question.pinned(key) is not None for key in _PINS):
        return []
    found = []
    for name, share in _POLICIES:
        target = round(share * _highest_target(fixed), 2)
        while target > _LEAST_TARGET and not _leaves_headroom(fixed, target):
            target = round(target - 0.02, 2)
        sizes = [(_resized(fixed, level, target), weight) for level, weight in question.load.samples]
        cost = sum(weight * Estimate(question, each).cost for each, weight in sizes)
        # If the policy never needs the family's nodes, it only arrives at a simpler family.
        if cost < (1 - least_saving) * fixed.cost and any(each.family == design.family for each, _ in sizes):
            found.append(replace(design, scaling=Scaling(name if design.market == "spot" else "on-demand", target)))
    return list(dict.fromkeys(found))


def _highest_target(fixed: Estimate) -> float:
    """A policy tracks the mean of a site's replicas, but the leader sends the log on top of its share of the reads."""
    design = fixed.design
    if not design.members_serve_reads:
        return SATURATED
    peaks = (Flows(fixed.question, design, level) for level in fixed.question.load.peaks)
    log, site = max(
        (flows.utilisation(node._replace(reads=0)), node.site)
        for flows in peaks
        for node in flows.nodes()
        if node.role == "leader"
    )
    return max(_LEAST_TARGET, SATURATED - log + log / (design.members[site] + design.observers[site]))


def _leaves_headroom(fixed: Estimate, target: float) -> bool:
    """Whether the fleet that a policy would have at each peak can serve it after a failure, if it has to."""
    question = fixed.question
    return question.goal.in_failure == QUORUM or all(
        Estimate(
            replace(question, load=replace(question.load, peaks=(level,))), _resized(fixed, level, target)
        ).utilisation
        <= max(SATURATED, fixed.utilisation)
        for level in question.load.peaks
    )


def _resized(fixed: Estimate, level: Level, target: float) -> Design:
    design = fixed.design
    role = "observers" if design.family == GEO_RAFT else "learners"
    flows, counts = Flows(fixed.question, design, level), list(getattr(design, role))
    # A site's last node has the machine that a policy would add.
    for site, node in {node.site: node for node in flows.nodes() if node.role not in ("secretary", WITNESS)}.items():
        reads = flows.reads_of(site)
        needed = math.ceil(flows.utilisation(node._replace(reads=reads, copies=0)) / target) if reads else 0
        counts[site] = max(0, needed - (design.voters[site] if design.members_serve_reads else 0))
    changes: dict[str, Any] = {role: tuple(counts)}
    return replace(design, **changes)
