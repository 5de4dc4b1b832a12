"""The rule for rows of statistics, wherever they stand and whatever they are called.

A row is left out only on proof, which is two of these: its label names a statistic, it has no time, and
its latency is that statistic of other rows. Without proof, its signs add up to an error or a warning. Rows that stand
out in the same way are judged by what most of them show, since one of many operations shows any sign by chance.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.table import ROW, Table
from eraft_analysis.importing.totals import statistics
from eraft_analysis.importing.totals.marks import LONGEST_BLOCK, Mark, out_of_order
from eraft_analysis.importing.totals.sections import Match, Numbers, Sections
from eraft_analysis.traces.load import Warn

#: The points of a sign. Operations often show a hint, now and then an oddity, and hardly ever two oddities.
_HINT, _ODDITY, _CLAIM = 1, 2, 3
_DOUBTED, _REJECTED = 3, 4
#: This many rows of a group show what most of them are.
_SAMPLE = 15
_COINCIDENCE = 1e-3


@dataclass(frozen=True)
class Rows:
    """What was read of each row."""

    #: Its `ROW`.
    lines: np.ndarray
    numbers: Numbers
    #: Whether it has an outcome or an error, and whether it lacks a cell that an operation needs.
    has_outcome: np.ndarray
    is_incomplete: np.ndarray


@dataclass(frozen=True)
class _Group:
    """The indices of the rows that stand out in one way."""

    rows: np.ndarray
    mark: Mark | None = None

    @property
    def word(self) -> str | None:
        return self.mark.word if self.mark else None


@dataclass(frozen=True)
class _Evidence:
    row: int
    #: A text, or the column whose cell is the sign.
    signs: Sequence[str | int]
    points: int
    is_proof: bool


def without_timeless(table: Table, marks: Sequence[Mark], warn: Warn) -> Table:
    """Leaves out the labelled rows that have no time, before their cells can confuse the reading of numbers."""
    found = [mark.timeless for mark in marks if mark.word and 2 * len(mark.timeless) > len(mark.rows)]
    return without(table, _union(found), warn)


def without(table: Table, lines: np.ndarray, warn: Warn) -> Table:
    """The table without these rows of totals; its tally counts them."""
    if not len(lines):
        return table
    warn(f"{table.source}: rows of totals are left out: {len(lines):,}, from {table.place(lines[0])}")
    return table.where(~pl.col(ROW).is_in(lines.tolist()), "of totals")


def find(table: Table, rows: Rows, marks: Sequence[Mark], is_stated: bool, warn: Warn) -> np.ndarray:
    """The `ROW` of the totals. Raises TraceError or warns if others may be, unless it `is_stated` that they are not."""
    signs = _Signs(table, rows, marks)
    proven: set[int] = set()
    doubts: list[_Evidence] = []
    for group in signs.groups():
        left = group.rows[~np.isin(group.rows, list(proven))]
        sample = signs.weigh(group, left[:: len(left) // _SAMPLE + 1])
        if 2 * sum(one.is_proof for one in sample) > len(sample):
            for one in signs.weigh(group, left):
                if one.is_proof:
                    proven.add(one.row)
                else:
                    doubts.append(_Evidence(one.row, [*one.signs, "rows like it are totals"], _REJECTED, False))
        elif sample:
            usual = sorted(one.points for one in sample)[len(sample) // 2]
            doubts.append(next(one for one in sample if one.points == usual))
    doubts = [one for one in doubts if one.points >= _DOUBTED and one.row not in proven]
    # Without a label, the error for a missing cell says more.
    labelled = _union([mark.rows for mark in marks if mark.word])
    doubts = [one for one in doubts if _has(labelled, rows.lines[one.row]) or not rows.is_incomplete[one.row]]
    if doubts and not is_stated:
        worst = min(doubts, key=lambda one: (one.points < _REJECTED, one.row, -one.points))
        _report(table, int(rows.lines[worst.row]), worst, warn)
    return rows.lines[sorted(proven)]


def _report(table: Table, line: int, evidence: _Evidence, warn: Warn) -> None:
    def quoted(column: int) -> str:
        cell = table.cell(line, column)
        return f"{table.names[column].text or f'field {column + 1}'} is {repr(cell) if cell else 'empty'}"

    signs = ", and ".join(sign if isinstance(sign, str) else quoted(sign) for sign in evidence.signs)
    reason = f"{table.place(line)} may hold statistics: {signs}"
    advice = "delete such rows, or state that they are operations with --rows operations"
    if evidence.points >= _REJECTED:
        raise TraceError(table.source, f"{reason}; expected only operations, so {advice}")
    warn(f"{table.source}: {reason}; it counts as an operation, so {advice}")


class _Signs:
    """How the rows of a table differ from its operations."""

    def __init__(self, table: Table, rows: Rows, marks: Sequence[Mark]) -> None:
        self._rows, count = rows, len(rows.lines)

        def rare(indices: np.ndarray) -> np.ndarray:
            return indices if len(indices) <= max(min(LONGEST_BLOCK, count // 5), count // 100) else indices[:0]

        marked = [_Group(_indices(rows.lines, mark.rows), mark) for mark in marks]
        self._labelled = [group for group in marked if group.mark and (group.word or group.mark.is_name)]
        # An operation that went wrong lacks cells too.
        self._broken = {
            mark.column: rare(group.rows[~rows.has_outcome[group.rows]])
            for mark, group in zip(marks, marked, strict=True)
            if not (mark.word or mark.is_name)
        }
        self._displaced = rare(out_of_order(rows.numbers.times, rows.numbers.latencies))
        self._unlabelled = [np.flatnonzero(rows.is_incomplete), *self._broken.values(), self._displaced]
        self._odd = _union([*(group.rows for group in self._labelled), *self._unlabelled])
        #: Successive odd rows have the same number.
        self._blocks = self._odd - np.arange(len(self._odd))
        #: The first row of each part between blank lines, comments and headers, and the end of the last part.
        self._edges = np.union1d([0, count], rows.lines.searchsorted(table.body.gaps.to_numpy() if table.body else []))
        self._ordinary = Sections(rows.numbers, self._odd)
        self._span = np.fmax.reduce(rows.numbers.times) - np.fmin.reduce(rows.numbers.times)
        self._slowest = np.fmax.reduce(rows.numbers.latencies)

    def groups(self) -> Iterator[_Group]:
        """The rows with each mark, and those in the usual places of totals, which may have none."""
        count, inner = self._edges[-1], self._edges[1:-1]
        yield from self._labelled
        yield from map(_Group, (*self._unlabelled, inner - 1, inner))
        yield from (_Group(np.array([row])) for row in (0, *range(max(count - LONGEST_BLOCK, 1), count)))

    def weigh(self, group: _Group, rows: np.ndarray) -> list[_Evidence]:
        """What some rows of a group show."""
        if not len(rows):
            return []
        # The odd rows elsewhere may be statistics as well, or operations that this group summarises.
        nearby = self._odd[np.isin(self._blocks, self._blocks[_indices(self._odd, group.rows)])]
        tables = [self._ordinary]
        if len(nearby) < len(self._odd):
            tables.append(Sections(self._rows.numbers, nearby))
        matches = [
            next(filter(None, (one.match(row, group.word, (group.rows, self._edges)) for one in tables)), None)
            for row in rows.tolist()
        ]
        together = math.prod(match.chance for match in matches if match) if all(matches) else 1
        return [
            self._evidence(group, row, match, match is not None and min(match.chance, together) <= _COINCIDENCE)
            for row, match in zip(rows.tolist(), matches, strict=True)
        ]

    def _evidence(self, group: _Group, row: int, match: Match | None, is_rare: bool) -> _Evidence:
        signs = dict(self._of_form(group, row))
        discount = _HINT * int(self._rows.has_outcome[row])
        # A latency that many operations have only confirms what the other signs say.
        is_confirmed = match is not None and (is_rare or sum(signs.values()) - discount >= _CLAIM + _ODDITY)
        if match:
            name, points = match.statistic.name, _CLAIM if match.statistic == statistics.SUM else _ODDITY
            signs |= {f"its time is the {name} of other rows": _ODDITY} if match.has_time and is_confirmed else {}
            signs[f"its latency is the {name} of other rows"] = points if is_confirmed else _HINT
        may_be_error = self._rows.has_outcome[row] or (group.mark is not None and group.mark.is_aside)
        is_computed = is_confirmed and not (match and match.is_tie and may_be_error)
        proofs = (group.word, np.isnan(self._rows.numbers.times[row]), is_computed)
        return _Evidence(row, [*signs], sum(signs.values()) - discount, sum(map(bool, proofs)) >= 2)

    def _of_form(self, group: _Group, row: int) -> Iterator[tuple[str | int, int]]:
        latency = self._rows.numbers.latencies[row]
        if group.mark:
            is_common = len(group.rows) > max(LONGEST_BLOCK, len(self._rows.lines) // 20)
            yield group.mark.column, _CLAIM if group.word and not (group.mark.is_aside or is_common) else _ODDITY
            if latency == self._slowest and abs(latency - self._span) <= self._span / 10:
                yield "it lasts as long as the whole recording", _ODDITY
        # Another kind of operation has other cells, such as a scan without a key.
        if not (group.mark and group.mark.is_name):
            yield from [(column, _ODDITY) for column, rows in self._broken.items() if _has(rows, row)][:1]
        if is_displaced := _has(self._displaced, row):
            yield "its time is out of order", _ODDITY
            if latency == self._slowest:
                yield "its latency exceeds all others", _HINT
        block = self._block(row)
        if len(block) <= LONGEST_BLOCK and (_has(self._edges, block[0]) or _has(self._edges, block[-1] + 1)):
            yield "it stands at an end of a table", _HINT
            # The time of a maximum is in order, unlike that of the mean above it.
            if group.word and not is_displaced and len(_indices(self._displaced, block)):
                yield "a row next to it is out of order", _HINT

    def _block(self, row: int) -> np.ndarray:
        """An odd row with those that adjoin it, or an ordinary row alone."""
        if not _has(self._odd, row):
            return np.array([row])
        number = self._blocks[self._odd.searchsorted(row)]
        return self._odd[slice(*self._blocks.searchsorted([number, number + 1]))]


def _has(ascending: np.ndarray, value: int) -> bool:
    return bool(ascending.searchsorted(value) < ascending.searchsorted(value, "right"))


def _union(parts: Sequence[np.ndarray]) -> np.ndarray:
    return np.unique(np.concatenate([np.empty(0, int), *parts]))


def _indices(ascending: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Where those of the values are that occur."""
    places = ascending.searchsorted(values)
    return np.asarray(places[places < ascending.searchsorted(values, "right")])
