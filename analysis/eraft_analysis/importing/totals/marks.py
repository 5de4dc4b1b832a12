"""Finds the rows that stand out in a table: by a label, by a cell that is unlike its column, or by their time."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass

import numpy as np
import polars as pl

from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.table import ROW, Table
from eraft_analysis.importing.totals.statistics import BARE_LABEL, LABEL

#: More successive rows are no block of statistics, but another client's operations or another phase.
LONGEST_BLOCK = 12
#: The share of a column's first cells that makes a pattern.
_USUAL = 0.75
#: A column with more different values in its first cells is likely to have many others.
_MOST_USUAL = 10


@dataclass(frozen=True)
class Mark:
    """The rows whose cells in one column stand out in the same way."""

    column: int
    #: The word for a statistic in these cells; None if they break the column's pattern instead.
    word: str | None
    #: Their `ROW`, and that of those without a time.
    rows: np.ndarray
    timeless: np.ndarray
    #: Whether most cells of the column are empty, as in notes or in a small table next to the operations.
    is_aside: bool = False
    #: Whether the cells are a rare name of an operation.
    is_name: bool = False


def of_cells(table: Table, columns: Columns, selected: Collection[int]) -> list[Mark]:
    """The marks in all rows. The user has chosen the values of the columns that are `selected`."""
    adjacent = [column for column in _adjacent(table, columns) if column not in selected]
    head = table.texts(table.head)
    cells = {column: pl.col(str(column)).cast(pl.String) for column in adjacent}
    # An error such as `max retries` is no label.
    patterns = {
        column: BARE_LABEL if column == columns.outcome or table.names[column].is_error else LABEL
        for column in adjacent
        if table.dtype(column) in (pl.String, pl.Categorical, pl.Enum)
    }
    breaks = {
        column: test
        for column in adjacent
        if column not in columns.numbers and (test := _breaks_pattern(table, column, head[str(column)])) is not None
    }
    labelled = {column: cells[column].str.contains(pattern) for column, pattern in patterns.items()}
    tests = [
        _may_stand_out(table, cells[at], pl.any_horizontal(one[at] for one in (labelled, breaks) if at in one))
        for at in labelled | breaks
    ]
    if not tests:
        return []
    time = table.text(columns.time)
    found = table.collect(
        table.rows.filter(pl.any_horizontal(tests)).select(
            ROW,
            *(
                cells[at].str.extract(pattern).cast(pl.Categorical).alias(f"word{at}")
                for at, pattern in patterns.items()
            ),
            *(test.alias(f"break{at}") for at, test in breaks.items()),
            timeless=(~time.str.contains(r"\d") | time.str.contains(LABEL)).fill_null(True),
        )
    )
    return [mark for column in adjacent for mark in _marks(found, column, head[str(column)])]


def _may_stand_out(table: Table, cells: pl.Expr, test: pl.Expr) -> pl.Expr:
    """At least the rows that pass the test. Looking up a column's few usual values is much quicker than a pattern."""
    usual = table.collect(table.head.filter(~test.fill_null(False)).select(cells.unique())).to_series()
    return ~cells.is_in(usual.implode(), nulls_equal=True) if len(usual) <= _MOST_USUAL else test


def _adjacent(table: Table, columns: Columns) -> range:
    """The columns up to the first one without a name on either side, which may hold the labels."""
    unnamed = [index for index, name in enumerate(table.names) if not name.text]
    start = max((index for index in unnamed if index < min(columns.numbers)), default=0)
    return range(start, min((index + 1 for index in unnamed if index > max(columns.numbers)), default=len(table.names)))


def _breaks_pattern(table: Table, column: int, head: pl.Series) -> pl.Expr | None:
    """Whether a cell lacks the digits, or else the text, that its column usually has."""
    pattern = next((one for one in ("[0-9]", r"\S") if head.str.contains(one).sum() > _USUAL * len(head)), None)
    if pattern is None:
        return None
    cells = pl.col(str(column))
    return ~cells.str.contains(pattern).fill_null(False) if table.dtype(column) == pl.String else cells.is_null()


def _marks(found: pl.DataFrame, column: int, head: pl.Series) -> Iterator[Mark]:
    def mark(word: str | None, rows: pl.DataFrame) -> Mark:
        timeless = rows.filter("timeless")[ROW].to_numpy()
        return Mark(column, word, rows[ROW].to_numpy(), timeless, 2 * head.null_count() > len(head))

    if (words := f"word{column}") in found:
        shapes = head.str.replace_all(r"[\d.]+", "0")
        for (word,), rows in found.drop_nulls(words).group_by(words, maintain_order=True):
            # Among the clients `p1` to `p64`, `p50` is one more.
            if 2 * (shapes == re.sub(r"[\d.]+", "0", str(word))).sum() <= len(head):
                yield mark(str(word), rows)
        found = found.filter(pl.col(words).is_null())
    if (breaks := f"break{column}") in found and found[breaks].any():
        yield mark(None, found.filter(breaks))


def of_operations(rows: pl.DataFrame, column: int | None) -> list[Mark]:
    """The rows whose `operation` hardly any other has, such as `ALL`."""
    if column is None:
        return []
    counts = rows["operation"].drop_nulls().value_counts()
    rare = counts.filter(pl.col("count") <= min(LONGEST_BLOCK, len(rows) // 10))
    if 10 * rare["count"].sum() > len(rows):
        return []
    names = sorted(rare["operation"])[:LONGEST_BLOCK]
    lines = [rows.filter(pl.col("operation") == name)[ROW].to_numpy() for name in names]
    return [Mark(column, None, one, one[:0], is_name=True) for one in lines]


def out_of_order(times: np.ndarray, latencies: np.ndarray) -> np.ndarray:
    """The indices of the rows in short blocks whose times do not fit between those of the rows around them."""
    steps = np.abs(np.diff(times))
    sample = steps[: 1 << 16]
    if not (sample > 0).any():
        return np.empty(0, int)
    tolerance = 3 * np.quantile(sample[sample > 0], 0.9)
    jumps = np.flatnonzero(steps > tolerance)
    # In a log that is ordered by ends, a slow operation starts early.
    jumps = jumps[steps[jumps] - np.maximum(latencies[jumps], latencies[jumps + 1]) > tolerance]
    lengths = np.diff([0, *(jumps + 1), len(times)])
    is_loose = np.repeat(lengths <= LONGEST_BLOCK, lengths)
    loose = np.flatnonzero(is_loose)
    if not 0 < len(loose) < len(times):
        return np.empty(0, int)
    firm = times[~is_loose]
    span = np.fmax.reduce(firm) - np.fmin.reduce(firm)
    # The first and the last operation can follow a pause, but hardly one of ten times the whole run.
    firm = np.concatenate([[firm[0] - 10 * span], firm, [firm[-1] + 10 * span]])
    place = loose - np.arange(len(loose))
    before, time, after = firm[place], times[loose], firm[place + 1]
    distance = np.minimum(abs(time - before), abs(time - after)) - latencies[loose]
    return np.asarray(loose[((time < before) | (time > after)) & (distance > max(tolerance, span / 100))])
