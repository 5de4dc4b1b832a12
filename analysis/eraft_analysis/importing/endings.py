"""Last rows that read as operations but may be none: statistics without a known label, and a line that was cut."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.footers import MOST_IN_SHEET, Roles, texts
from eraft_analysis.importing.layout import VALUE
from eraft_analysis.importing.table import ROW, Table
from eraft_analysis.traces.load import Warn

#: A longer block is more likely another client's operations, and fewer rows show no pattern.
_LONGEST_BLOCK = 10
_LEAST_ABOVE = 10
#: In a table that is too long for a spreadsheet, only recent rows show the pattern, which is quicker.
_RECENT = 1 << 16
_STATISTICS: dict[str, Callable[[np.ndarray], float]] = {
    "mean": np.mean,
    "sum": lambda values: values.sum(dtype=float),
    "median": np.median,
    "maximum": np.max,
    "minimum": np.min,
}


class _Weight(Enum):
    """How much a sign says. Real operations show each one now and then, but hardly two."""

    #: Such as a blank line, which also precedes another phase.
    HINT = 1
    #: A match that can be chance, and so means nothing alone.
    MATCH = 2
    BREAK = 3
    #: A break that one hint confirms.
    EXCESS = 4


_Signs = dict[str, _Weight]


@dataclass(frozen=True)
class _Above:
    """The rows above a block at the end, and how a row of that block differs from them."""

    table: Table
    roles: Roles
    #: In microseconds.
    times: np.ndarray
    latencies: np.ndarray
    #: By column: the distinct cells of the first and the last of these rows; an empty one is "".
    cells: Sequence[set[str]]

    def of_numbers(self, time: int, latency: int) -> Iterator[tuple[str, _Weight]]:
        last, span = self.times.max(), np.ptp(self.times)
        # In a log that is ordered by ends, a slow operation starts early, but it does not end early.
        lag = (np.maximum.accumulate(self.times) - self.times - self.latencies).max()
        if last - time - latency > max(span / 10, 2 * lag):
            yield "its time jumps back", _Weight.BREAK
        if time - last > 3 * span and latency > self.latencies.max():
            yield "its time and its latency exceed all others", _Weight.EXCESS
        for name, statistic in _STATISTICS.items():
            if _is_rounded(latency, statistic, self.latencies):
                if is_both := _is_rounded(time, statistic, self.times):
                    yield f"its time is the {name} of those above", _Weight.MATCH
                if is_both or name in ("mean", "sum"):
                    yield f"its latency is the {name} of those above", _Weight.MATCH
                    return

    def of_cells(self, cells: Sequence[str]) -> Iterator[tuple[str, _Weight]]:
        """At most one sign, since the cells of an operation that went wrong differ together."""
        signs = []
        for column, (cell, above) in enumerate(zip(cells, self.cells, strict=True)):
            if column in self.roles.numbers or cell in above:
                continue
            text = f"{self.table.names[column].text or f'field {column + 1}'} is {repr(cell[:40]) if cell else 'empty'}"
            if not cell or (all(map(VALUE.fullmatch, above)) and not VALUE.fullmatch(cell)):
                signs.append((text, _Weight.BREAK))
            elif not re.search(r"\d", cell):
                is_id = len(above) >= _LEAST_ABOVE and all(re.search(r"\d", one) for one in above)
                signs.append((text, _Weight.BREAK if is_id else _Weight.HINT))
        yield from sorted(signs, key=lambda sign: -sign[1].value)[:1]

    def is_like(self, cells: Sequence[str]) -> bool:
        """Whether a row has an outcome, or the operation of a row above."""
        operation, outcome = self.roles.operation, self.roles.outcome
        has_outcome = outcome is not None and bool(cells[outcome])
        return has_outcome or (operation is not None and cells[operation] in self.cells[operation])


def _is_rounded(value: int, statistic: Callable[[np.ndarray], float], values: np.ndarray) -> bool:
    """Whether a value is the statistic, to its own digits but at least three, and is rare among the values."""
    step = max(10**power for power in range(7) if value % 10**power == 0)
    margin = min(step / 2 + 1, abs(value) / 200)
    is_rare = (abs(values - value) <= margin).sum() <= 1 + len(values) // 1000
    return bool(is_rare and abs(statistic(values) - value) <= margin)


def check_statistics(table: Table, roles: Roles, last: pl.DataFrame, rows: Sequence[pl.Series], warn: Warn) -> None:
    """Raises TraceError if the last rows have the shape of statistics, and warns if they only may have.

    `last` is from `footers.last_rows`, and `rows` has `ROW`, and the times and latencies in microseconds.
    """
    lines, times, latencies = ((one if len(one) <= MOST_IN_SHEET else one.tail(_RECENT)).to_numpy() for one in rows)
    first = texts(table, table.head)
    known = {row: cells for part in (first, last) for row, *cells in part.fill_null("").iter_rows()}
    known = {row: known[row] for row in np.intersect1d(list(known), lines).tolist()}
    gaps = table.body.gaps.to_numpy() if table.body else np.empty(0)
    gaps = gaps[gaps > lines[0]]
    doubt = None
    for size in range(min(_LONGEST_BLOCK, len(lines) - _LEAST_ABOVE, len(lines) // 3), 0, -1):
        if not all(row in known for row in lines[-size:]) or min(known) >= (row := int(lines[-size])):
            continue
        columns = zip(*(cells for line, cells in known.items() if line < row), strict=True)
        above = _Above(table, roles, times[:-size], latencies[:-size], [*map(set, columns)])
        is_apart = len(gaps) and lines[-size - 1] < gaps[0] < row
        block: list[_Signs] = []
        for at in range(-1, -size - 1, -1):
            signs = {"a line sets it apart": _Weight.HINT} if is_apart else {}
            signs |= dict(above.of_cells(known[lines[at]])) | dict(above.of_numbers(times[at], latencies[at]))
            if not signs:
                break
            block.insert(0, signs)
        if len(block) < size:
            continue
        for line, signs in zip(lines[-size:].tolist(), block, strict=True):
            weights, is_like = [*signs.values()], above.is_like(known[line])
            strong = len(weights) - weights.count(_Weight.HINT)
            reason = f"{table.place(line)} differs from the operations above it: {', and '.join(signs)}"
            if not is_like and (strong > 1 or (_Weight.EXCESS in weights and len(weights) > 1)):
                expected = (
                    "no rows of statistics; delete them, or state that they are operations with --rows operations"
                )
                raise TraceError(table.source, f"{reason}; expected {expected}")
            if (strong and len(weights) > 1) or (not is_like and _Weight.BREAK in weights):
                doubt = doubt or reason
    if doubt:
        warn(f"{table.source}: {doubt}; it counts as an operation, so delete it if it holds statistics")


def warn_of_cut(table: Table, numbers: Sequence[int], last: pl.DataFrame, row: int, warn: Warn) -> None:
    """A file that was copied while it was written can end within a number. `row` is the last one that was read."""
    if table.body is None or not table.open_end or row != table.body.lines:
        return
    _, *cells = last.row(-1)
    column = max(index for index, cell in enumerate(cells) if cell)
    if column not in numbers or not table.open_end.endswith(cells[column]):
        return
    others = table.collect(table.head.filter(pl.col(ROW) != row).select(table.value(column))).to_series().drop_nulls()
    has_decimals = others.str.contains(r"[.,]\d+$").any()
    pattern = r"[.,](\d*)$" if has_decimals else r"(\d+)$"
    digits = pl.Series([cells[column], *others]).str.extract(pattern).str.len_chars().fill_null(0)
    # Programs that omit trailing zeros write a few short numbers too.
    if len(others) > 1 and (digits[1:] > digits[0]).sum() >= 0.95 * len(others):
        warn(
            f"{table.source}: line {row} may be cut short: it has no line end, and {cells[column]!r} in "
            f"{table.names[column].text} has fewer {'decimals' if has_decimals else 'digits'} than is usual above"
        )
