"""Finds operations that were recorded twice, in one file or in two, as when a log was copied while it grew.

With a coarse clock, many operations share their time and latency by chance. But where chance makes pairs, it also
leaves single operations, whereas a copy leaves none in a whole run of rows, however the other copy is ordered.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import chain
from pathlib import Path

import numpy as np
import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.names import IDENTITIES, REQUEST_IDS
from eraft_analysis.importing.recording import Recording
from eraft_analysis.traces.load import Warn

_COPIES = range(2, 13)
#: Chance produces a run in one of 2 to this power of recordings.
_CERTAINTY = 12
#: A shorter run says nothing, and this many rows on each side show how common repeats are near it.
_SHORTEST, _NEARBY = 4, 500
_MOST_RUNS = 50
#: If a larger share of the rows are repeats, single rows are too few to show a short copy.
_COARSE = 0.1


@dataclass(frozen=True)
class _Run:
    """Rows that have as many twins each. They are numbered through all files."""

    rows: np.ndarray
    twins: np.ndarray
    copies: int
    #: The evidence against a coincidence.
    bits: float


def check(names: Sequence[Path], recordings: Sequence[Recording], warn: Warn) -> None:
    """Raises AnalysisError if a long run of operations occurs twice, and warns if one may."""
    table = pl.concat([one.operations for one in recordings], how="diagonal", rechunk=False)
    keys = table.select("start", "latency").hash_rows().to_numpy()
    if not (repeated := _share_of_repeats(keys)):
        return
    offsets = np.cumsum([0, *(len(one.operations) for one in recordings)])
    certain = _CERTAINTY + math.log2(max(len(table), 1))

    def file_of(rows: np.ndarray) -> np.ndarray:
        return np.asarray(offsets.searchsorted(rows, "right") - 1)

    def place(rows: np.ndarray) -> str:
        file = file_of(rows)[0]
        lines, index = recordings[file].lines, int(rows[0] - offsets[file])
        return f"{f'operation {index + 1}' if lines is None else f'line {lines[index]}'} of {names[file]}"

    found_runs = chain(
        _runs(table, keys, offsets),
        _same_sequences(table, keys, offsets) if repeated > _COARSE else (),
        *(_same_requests(table, ids) for ids in _identities(recordings, REQUEST_IDS)),
    )
    if runs := [run for run in found_runs if run.bits >= certain]:
        table = table.hstack(_identities(recordings, IDENTITIES))
    doubts = []
    for run in runs:
        one, other = table[run.rows], table[run.twins]
        is_elsewhere = file_of(run.rows) != file_of(run.twins)
        # The operations of a batch agree too, but they are rarely so few, and no others start between them.
        is_apart = is_elsewhere | (table["start"].gather((run.rows + run.twins) // 2) != one["start"]).to_numpy()
        variety, advice = _variety(one), "delete one copy, or state that they all count with --rows operations"
        found = (
            f"at least {len(one):,} operations from {place(run.rows)} on have the times and latencies of others, "
            f"the first those of {place(run.twins)}"
        )
        is_copy = (run.copies <= np.where(is_apart, 3, 2)) & (one.hash_rows() == other.hash_rows()).to_numpy()
        if variety >= certain and 2 * is_copy.sum() > len(one):
            raise AnalysisError(f"{found}; expected each operation once, so {advice}")
        if variety >= min(certain, max(len(one) / 2, _SHORTEST)) or (is_elsewhere.all() and len(one) >= certain):
            doubts.append(f"{found}; unless they were sent together, they count twice, so {advice}")
    if doubts:
        warn(doubts[0])


def _variety(rows: pl.DataFrame) -> int:
    """How many rows could have differed: clients on one schedule agree while latency is steady, and in a stall."""
    start, latency = rows["start"], rows["latency"]
    return len(latency.rle()) if (start + latency).n_unique() >= _SHORTEST else 0


def _identities(recordings: Sequence[Recording], wanted: Sequence[str]) -> list[pl.Series]:
    """Those that all files have."""
    common = sorted(set(wanted).intersection(*(one.identities.collect_schema() for one in recordings)))
    if not common:
        return []
    return pl.concat(one.identities.select(common) for one in recordings).collect(engine="streaming").get_columns()


def _share_of_repeats(keys: np.ndarray) -> float:
    ordered = np.sort(keys)
    return float(np.count_nonzero(ordered[1:] == ordered[:-1]) / max(len(keys), 1))


def _same_sequences(table: pl.DataFrame, keys: np.ndarray, offsets: np.ndarray) -> Iterator[_Run]:
    """If nearly all rows repeat by chance, a copy that keeps its order still shows in a key of 32 successive rows."""
    keys = keys.copy()
    for length in (1, 2, 4, 8, 16):
        keys[:-length] ^= pl.Series(keys[length:]).hash(length).to_numpy()
    for run in _runs(table, keys, offsets) if _share_of_repeats(keys) else ():
        # Sorted latencies have the same order in any log.
        changes = table["latency"].gather(run.rows).diff()
        if 10 * min((changes > 0).sum(), (changes < 0).sum()) > len(changes):
            yield run


def _same_requests(table: pl.DataFrame, ids: pl.Series) -> Iterator[_Run]:
    """The pairs that agree in the ID of their request too, which no clock makes a coincidence."""
    counts, twins = _twins(table.select("start", "latency", ids).hash_rows().to_numpy())
    is_pair = _twins(ids.to_numpy())[0] == 2
    rows = np.flatnonzero((counts == 2) & is_pair & (twins > np.arange(len(twins))))
    # Two clients may number their requests alike, but then most pairs differ.
    if 2 * len(rows) > 0.9 * is_pair.sum():
        yield _Run(rows, twins[rows], 2, len(rows))


def _runs(table: pl.DataFrame, keys: np.ndarray, offsets: np.ndarray) -> Iterator[_Run]:
    """The clearest ones, without the rows whose twin comes earlier in the same run."""
    counts, twins = _twins(keys)
    for copies in _COPIES[: counts.max() - 1]:
        for start, stop in _stretches(counts >= copies, offsets):
            own = counts[start:stop]
            least, more = (pl.Series(keys[start:stop][own == count]).n_unique() for count in (copies, copies + 1))
            nearby = np.concatenate([counts[max(start - _NEARBY, 0) : start], counts[stop : stop + _NEARBY]]) > 1
            # Chao's lower bound says how many rows chance would have left with one twin fewer.
            odds = min(1 + least / (2 * more) if more else math.inf, max((len(nearby) + 1) / (nearby.sum() + 1), 2))
            rows = start + np.flatnonzero(own == copies)
            rows = rows[(twins[rows] < start) | (twins[rows] > rows)]
            yield _Run(rows, twins[rows], copies, least * math.log2(odds))
    # Sorting scatters a copy among other rows. A fine clock still shows it; batches of any size would give triples too.
    rows = np.flatnonzero(counts == 2)
    rows = rows[twins[rows] > rows]
    if (excess := len(rows) - 4 * np.count_nonzero(counts > 2)) > 0:
        yield _Run(rows, twins[rows], 2, excess - 4 * _pairs_by_chance(table))


def _pairs_by_chance(table: pl.DataFrame) -> float:
    """At most: the operations that start in one tick of the clock, unless finer latencies tell them apart."""
    starts = np.sort(table["start"].to_numpy())
    tick, finest = (max(np.gcd.reduce(values), 1) for values in (starts - starts[0], table["latency"].to_numpy()))
    # Even those that end together differ by up to a tick. More than a millisecond is not counted on.
    alike = min(finest / min(tick, 1000), 1)
    # The rate may vary, so it is taken from each part of this many operations.
    part = min(_NEARBY, len(starts) - 1)
    return float(alike * len(starts) * (part * tick / np.maximum(np.diff(starts[::part]), tick)).mean())


def _stretches(is_repeated: np.ndarray, offsets: np.ndarray) -> list[np.ndarray]:
    """The start and stop of the longest ranges of repeated rows within a file."""
    is_first = np.concatenate([[True], is_repeated[1:] != is_repeated[:-1], [True]])
    is_first[offsets] = True
    edges = np.flatnonzero(is_first)
    lengths = np.diff(edges) * is_repeated[edges[:-1]]
    long = np.flatnonzero(lengths >= _SHORTEST)
    return [edges[at : at + 2] for at in long[np.argsort(-lengths[long], kind="stable")[:_MOST_RUNS]]]


def _twins(keys: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """For each row, how many rows have its key, and the one that corresponds to it in the other half of them."""
    # Sorting is much quicker than finding the order, so the low bits of each key carry its row.
    bits = np.uint64(len(keys).bit_length())
    keys = keys << bits | np.arange(len(keys), dtype=np.uint64)
    keys.sort()
    order = (keys & ((np.uint64(1) << bits) - np.uint64(1))).astype(np.int32)
    keys >>= bits
    edges = np.flatnonzero(np.concatenate([[True], keys[1:] != keys[:-1], [True]])).astype(np.int32)
    sizes = np.diff(edges)
    first, size = np.repeat(edges[:-1], sizes), np.repeat(sizes, sizes)
    shared = np.flatnonzero(size > 1).astype(np.int32)
    first, size = first[shared], size[shared]
    counts, twins = np.ones(len(order), np.int32), np.zeros(len(order), np.int32)
    counts[order[shared]], twins[order[shared]] = size, order[first + (shared - first + size // 2) % size]
    return counts, twins
