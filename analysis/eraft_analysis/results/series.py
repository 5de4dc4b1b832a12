"""Series numbers, from which a figure takes the colour, dash and marker of a name."""

from __future__ import annotations

from collections.abc import Sequence

#: The systems have the same look in every figure.
SYSTEMS = ("raft", "multi-raft", "geo-raft", "bw-raft")


def numbers(names: Sequence[str]) -> dict[str, int]:
    """A series number for each name: a system has its own, and other names take the free ones in order."""
    fixed = {name: SYSTEMS.index(name) for name in names if name in SYSTEMS}
    free = (number for number in range(len(names) + len(SYSTEMS)) if number not in fixed.values())
    return {name: fixed[name] if name in fixed else next(free) for name in names}
