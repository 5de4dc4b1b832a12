"""Finds a file that another contains, as a merged log does the log of each client."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import permutations
from pathlib import Path

import numpy as np

from eraft_analysis.importing.recording import Recording
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice

#: This many rows rule out nearly every pair of files.
_FIRST = 16


def check(names: Sequence[Path], recordings: Sequence[Recording]) -> None:
    """Raises AmbiguityError if every operation of one file is also in another."""
    if len(recordings) < 2:
        return
    hashes = [
        np.sort(one.operations.select(sorted(one.operations.columns)).hash_rows().to_numpy()) for one in recordings
    ]
    for (name, part), (other, whole) in permutations(zip(names, hashes, strict=True), 2):
        if _contains(whole, part[:_FIRST]) and _contains(whole, part):
            raise AmbiguityError(
                f"{name}: all its operations are also in {other}, expected each once: leave out one of the files",
                [Choice("--rows", "operations", "if they are other operations with the same numbers")],
            )


def _contains(whole: np.ndarray, part: np.ndarray) -> bool:
    """Whether the sorted `whole` has each value at least as often as `part`."""
    values, counts = np.unique(part, return_counts=True)
    return bool((whole.searchsorted(values, "right") - whole.searchsorted(values) >= counts).all())
