"""The sizes of a group's quorums. They are the same as those of the Swift type `CommitQuorum`.

`voters` includes witnesses, and `fixed` is the spec's `group.commit_quorum`, or None for a majority.
"""

from __future__ import annotations


def commit_quorum(voters: int, fixed: int | None = None) -> int:
    """How many voters must have an entry before it is committed."""
    return min(fixed, voters) if fixed and voters else voters // 2 + 1


def election_quorum(voters: int, fixed: int | None = None) -> int:
    """How many voters elect a leader. It meets every commit quorum, and every other election quorum."""
    return max(voters - commit_quorum(voters, fixed), voters // 2) + 1


def working_quorum(voters: int, fixed: int | None = None) -> int:
    """How many voters a group needs in order to elect and to commit."""
    return max(commit_quorum(voters, fixed), election_quorum(voters, fixed))


def fixed_quorum(setting: object) -> int | None:
    """`fixed`, given the value of `group.commit_quorum`."""
    return setting if isinstance(setting, int) else None
