"""Asks about the columns of a table of operations that are not read, but may hold its runs or its outcomes."""

from __future__ import annotations

from collections.abc import Collection, Sequence

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import labels, names
from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.runs import MOST_RUNS, ONE_RUN
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import matching
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn

#: A column with more values has measurements or IDs, unless its name mentions runs.
_MOST_GROUPS = 48
#: How many commands a question offers for an option, besides `none` and all columns together.
_MOST_CHOICES = 3


def check(table: Table, used: Collection[int], columns: Columns, options: Options, warn: Warn) -> None:
    """Reports the named columns besides the `used` ones, or raises AmbiguityError."""
    unused = [column for column in range(len(table.names)) if column not in used]
    lacks_outcomes = columns.outcome is None and options.outcome_column is None
    if lacks_outcomes or options.run_column is None:
        unknown = [column for column in unused if not names.is_detail(table.names[column])]
        counts = {column: _count_groups(table, column) for column in unknown}
        varying = sorted((column for column in counts if counts[column] > 1), key=lambda column: counts[column])
        groups = [column for column in varying if counts[column] <= _most_groups(table, column)]
        # Each error can have a text of its own.
        of_outcomes = [column for column in varying if lacks_outcomes and (column in groups or _is_text(table, column))]
        messages = matching(table.names, names.MESSAGES)
        of_runs = [column for column in groups if options.run_column is None and column not in messages]
        if columns.operation is not None and _may_have_runs(table, columns.operation, options):
            of_runs.insert(0, columns.operation)
        if of_outcomes or of_runs:
            raise _question(table, of_outcomes, of_runs, columns.runs)
    if named := [text for column in unused if (text := table.names[column].text)]:
        warn(f"{table.source}: these columns are not used: {listed(named)}")


def _may_have_runs(table: Table, operation: int, options: Options) -> bool:
    """Whether a column such as `method` or `type` has no known operation, but perhaps the systems that are compared."""
    if options.run_column or options.operation_column or options.read or names.is_detail(table.names[operation]):
        return False
    cells = table.collect(table.rows.select(table.text(operation).drop_nulls().unique())).to_series()
    return len(cells) > 1 and not any(labels.is_known(cell) or labels.is_reading(cell) for cell in cells)


def _question(table: Table, of_outcomes: Sequence[int], of_runs: Sequence[int], runs: Sequence[int]) -> AmbiguityError:
    """`runs` are the columns that are known to tell runs apart."""
    meanings: list[str] = []
    choices: list[Choice] = []
    empty = {column: row for column in of_runs if (row := _first_empty(table, column)) is not None}
    if of_outcomes:
        meanings.append("have the outcomes")
        choices.append(Choice("--outcome-column", "none", "if every operation succeeded"))
        for column in of_outcomes[:_MOST_CHOICES]:
            choices.append(Choice("--outcome-column", _spelled(table, [column]), "if it has the outcomes"))
    if of_runs:
        meanings.append("tell runs apart")
        choices.append(Choice("--run-column", _spelled(table, runs), "if only that does") if runs else ONE_RUN)
        for own in dict.fromkeys([tuple(of_runs), *zip(of_runs[:_MOST_CHOICES])]):
            if empty.keys().isdisjoint(own) and _count_runs(table, [*runs, *own]) <= MOST_RUNS:
                choices.append(Choice("--run-column", _spelled(table, [*runs, *own]), "if that tells runs apart"))
    found = listed([_title(table, column) for column in dict.fromkeys([*of_outcomes, *of_runs])], 20)
    expected = " or ".join(dict.fromkeys(choice.option for choice in choices))
    reason = f"found {found}, which may {' or '.join(meanings)}, expected {expected}"
    reason += " with all that do, separated by commas" * (len(of_runs) > 2)
    for column, row in empty.items():
        reason += f"; to tell runs apart, {_title(table, column)} needs a value in {table.place(row)}"
    return AmbiguityError(TraceError(table.source, reason), choices)


def _most_groups(table: Table, column: int) -> int:
    return MOST_RUNS if names.mentions_runs(table.names[column]) else _MOST_GROUPS


def _count_groups(table: Table, column: int) -> int:
    """The number of its values; 0 if they hardly repeat in the first rows, like IDs."""
    distinct = table.text(column).n_unique()
    sample = table.rows.head(2 * MOST_RUNS) if names.mentions_runs(table.names[column]) else table.head
    first, count = table.collect(sample.select(distinct=distinct, count=pl.len())).row(0)
    if first == count or first > max(2, count / 2):
        return 0
    return int(table.collect(table.rows.select(distinct)).item())


def _is_text(table: Table, column: int) -> bool:
    return bool(table.first_values(column).str.contains(r"\p{L}{2}").any())


def _first_empty(table: Table, column: int) -> int | None:
    row: int | None = table.collect(table.rows.filter(table.text(column).is_null()).select(pl.min(ROW))).item()
    return row


def _count_runs(table: Table, columns: Sequence[int]) -> int:
    return len(table.collect(table.rows.select(table.text(at).alias(str(at)) for at in columns).unique()))


def _title(table: Table, column: int) -> str:
    return table.names[column].text or f"column {column + 1}"


def _spelled(table: Table, columns: Sequence[int]) -> str:
    """As an option names them. A comma separates the columns of `--run-column`."""
    texts = [name.text for name in table.names]
    return ",".join(
        texts[at] if texts[at] and "," not in texts[at] and texts.count(texts[at]) == 1 else str(at + 1)
        for at in columns
    )
