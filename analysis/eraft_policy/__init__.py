"""A typed view of eraft's policy protocol. It needs only the standard library.

Subclass `Policy`, implement `decide`, and call `run()`. `eraft_policy.gym` has a Gymnasium environment.
"""

from eraft_policy.actions import (
    Action,
    add_group,
    add_learner,
    add_voter,
    add_witness,
    demote,
    dismiss,
    hire,
    promote,
    remove_group,
    remove_learner,
    remove_voter,
    replace_voter,
    set_lease_sites,
    set_priority,
    start,
    transfer_leadership,
)
from eraft_policy.observation import Event, Group, Node, Observation, Offer, Outcome, Site
from eraft_policy.policy import Policy

__all__ = [
    "Action",
    "Event",
    "Group",
    "Node",
    "Observation",
    "Offer",
    "Outcome",
    "Policy",
    "Site",
    "add_group",
    "add_learner",
    "add_voter",
    "add_witness",
    "demote",
    "dismiss",
    "hire",
    "promote",
    "remove_group",
    "remove_learner",
    "remove_voter",
    "replace_voter",
    "set_lease_sites",
    "set_priority",
    "start",
    "transfer_leadership",
]
