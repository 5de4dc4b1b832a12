"""What a policy can ask for. The engine checks every action, and reports its outcome in a later observation."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal

from eraft_policy.observation import Node, Offer, Site

#: The JSON object of the protocol.
Action = dict[str, Any]


def hire(role: Literal["secretary", "observer"], offer: Offer, reason: str, group: int | None = None) -> Action:
    """Start a secretary or an observer on a new instance."""
    return _action("hire", reason, role=role, group=group, **_placement(offer))


def dismiss(node: Node, reason: str) -> Action:
    """Retire a secretary or an observer, and terminate its instance."""
    return _action("dismiss", reason, node=node.id)


def add_voter(offer: Offer, reason: str, group: int | None = None) -> Action:
    """Add a voter on a new instance, once it has caught up."""
    return _action("add-voter", reason, group=group, **_placement(offer))


def add_witness(offer: Offer, reason: str, group: int | None = None) -> Action:
    """Add a witness on a new instance. It votes and stores the log, but holds no state."""
    return _action("add-witness", reason, group=group, **_placement(offer))


def remove_voter(node: Node | int, reason: str) -> Action:
    """Remove a voter. One that lost its instance has only an ID, in `Group.voters`."""
    return _action("remove-voter", reason, node=_id(node))


def replace_voter(node: Node | int, offer: Offer, reason: str) -> Action:
    """Start a learner, and swap it for a live or lost voter in one joint change. A witness gets a witness."""
    return _action("replace-voter", reason, node=_id(node), **_placement(offer))


def add_learner(offer: Offer, reason: str, group: int | None = None) -> Action:
    """Add a learner on a new instance."""
    return _action("add-learner", reason, group=group, **_placement(offer))


def remove_learner(node: Node, reason: str) -> Action:
    """Remove a learner, even one that is still booting. A future voter, such as a successor, cannot be removed."""
    return _action("remove-learner", reason, node=node.id)


def promote(node: Node, reason: str) -> Action:
    """Make a learner a voter."""
    return _action("promote", reason, node=node.id)


def demote(node: Node, reason: str) -> Action:
    """Make a voter a learner."""
    return _action("demote", reason, node=node.id)


def start(node: Node, reason: str) -> Action:
    """Start the stopped instance of a member that has `needs_start`."""
    return _action("start", reason, node=node.id)


def set_priority(node: Node, priority: int, reason: str) -> Action:
    """Set a member's priority as leader, from 0 to 255. Its successors inherit it."""
    return _action("set-priority", reason, node=node.id, priority=priority)


def transfer_leadership(node: Node, reason: str) -> Action:
    """Make a voter the leader of its group."""
    return _action("transfer-leadership", reason, node=node.id, group=node.group)


def add_group(instance: str, reason: str) -> Action:
    """Add a group on instances of this type; for `multi-raft`."""
    return _action("add-group", reason, instance=instance)


def remove_group(group: int, reason: str) -> Action:
    """Remove a group; for `multi-raft`."""
    return _action("remove-group", reason, group=group)


def set_lease_sites(sites: Iterable[Site | str], reason: str) -> Action:
    """Let the replicas at these sites hold read leases, and no others."""
    return _action("set-lease-sites", reason, sites=[site if isinstance(site, str) else site.name for site in sites])


def _action(name: str, reason: str, **keys: object) -> Action:
    return {"action": name, **{key: value for key, value in keys.items() if value is not None}, "reason": reason}


def _placement(offer: Offer) -> dict[str, Any]:
    return {"site": offer.site, "zone": offer.zone, "instance": offer.instance, "market": offer.market}


def _id(node: Node | int) -> int:
    return node if isinstance(node, int) else node.id
