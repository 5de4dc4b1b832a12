"""The sizes of a group's quorums. They are the same as those of the Swift type `Quorum`."""


def commit_quorum(voters: int) -> int:
    """How many voters must have an entry before it is committed."""
    return voters // 2 + 1


def election_quorum(voters: int) -> int:
    """How many voters elect a leader. It meets every commit quorum, and every other election quorum."""
    return max(voters - commit_quorum(voters), voters // 2) + 1


def working_quorum(voters: int) -> int:
    """How many voters a group needs in order to elect and to commit."""
    return max(commit_quorum(voters), election_quorum(voters))
