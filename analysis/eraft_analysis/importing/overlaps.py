"""Finds operations that are in two files, as when a log was copied twice while it grew."""

from __future__ import annotations

import math
from collections.abc import Sequence
from pathlib import Path

import numpy as np
import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.load import Warn


def check(names: Sequence[Path], parts: Sequence[pl.DataFrame], warn: Warn) -> None:
    """Raises AnalysisError if two files have a long run of the same operations, and warns if they may have."""
    if len(parts) < 2:
        return
    files = np.repeat(np.arange(len(parts), dtype=np.int32), [len(part) for part in parts])
    offsets = np.cumsum([0, *map(len, parts)])
    rows, twins = _twins(parts, files)
    partners = np.where(twins < 0, -1, files[twins])
    edges = np.flatnonzero(np.diff(partners, prepend=-2, append=-2) | np.diff(files[rows], prepend=-2, append=-2))
    # By chance, a row is exactly once in another file with a probability of at most 1/e.
    least = 8 + math.log(max(len(files), 1))
    doubts: dict[tuple[int, int], str] = {}
    for run in np.flatnonzero((np.diff(edges) >= least) & (partners[edges[:-1]] >= 0)):
        start, end = edges[run : run + 2]
        earlier, later = partners[start], files[rows[start]]
        one, other = parts[earlier][twins[start:end] - offsets[earlier]], parts[later][rows[start:end] - offsets[later]]
        found = f"{names[earlier]} and {names[later]} share {len(one):,} successive operations"
        # Clients with one schedule and steady latencies agree too, and other labels suggest other operations.
        if one["latency"].n_unique() >= least and one.equals(
            other.select(pl.col(name) for name in one.columns if name in other)
        ):
            raise AnalysisError(f"{found}, expected each in one file only; delete them from one")
        doubts.setdefault((earlier, later), found)
    if doubts:
        more = f", and {len(doubts) - 1:,} more pairs of files share some" * (len(doubts) > 1)
        found = next(iter(doubts.values()))
        warn(f"{found}, by their times and latencies{more}; if the files overlap, these count twice")


def _twins(parts: Sequence[pl.DataFrame], files: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """The rows whose time and latency are unique in their file, and for each such a row in an earlier file, or -1.

    Rows are numbered through all files. The others say nothing: with a coarse clock, every file has them.
    """
    keys = np.concatenate([part.select("start", "latency").hash_rows().to_numpy() for part in parts])
    order = keys.argsort(kind="stable")
    keys = keys[order]
    is_repeat = (keys[1:] == keys[:-1]) & (np.diff(files[order]) == 0)
    is_unique = ~(np.append(is_repeat, False) | np.append(False, is_repeat))[: len(keys)]
    order, keys = order[is_unique], keys[is_unique]
    is_twin = keys[1:] == keys[:-1]
    twins = np.full(len(files), -2)
    twins[order] = -1
    twins[order[1:][is_twin]] = order[:-1][is_twin]
    rows = np.flatnonzero(twins > -2)
    return rows, twins[rows]
