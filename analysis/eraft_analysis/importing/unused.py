"""Asks about the columns of a table of operations that are not read, but may hold its runs or its outcomes."""

from __future__ import annotations

from collections.abc import Collection, Sequence

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import names
from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import matching
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn


def check(table: Table, used: Collection[int], columns: Columns, options: Options, warn: Warn) -> None:
    """Reports the named columns besides the `used` ones, or raises AmbiguityError."""
    if unused := [column for column, name in enumerate(table.names) if column not in used and name.text]:
        _reject_groups(table, unused, columns, options)
        warn(f"{table.source}: these columns are not used: {listed([table.names[column].text for column in unused])}")


def _reject_groups(table: Table, unused: Sequence[int], columns: Columns, options: Options) -> None:
    """Raises AmbiguityError if a column with an unknown name divides the rows into groups, and no option decides."""
    has_open_outcomes = columns.outcome is None and options.outcome_column is None
    has_open_runs = options.run_column is None
    if not (has_open_outcomes or has_open_runs):
        return
    # A message explains an outcome, unless it is the only sign of one.
    messages = [] if has_open_outcomes else matching(table.names, names.MESSAGES)
    unknown = [column for column in unused if column not in messages and not names.is_detail(table.names[column])]
    groups = [_spelled(table, column) for column in unknown if _has_groups(table, column)]
    if not groups:
        return
    choices: list[Choice] = []
    if has_open_outcomes:
        choices += [Choice("--outcome-column", name, "if it has the outcomes") for name in groups]
    if has_open_runs:
        known = [_spelled(table, column) for column in columns.runs]
        for own in dict.fromkeys([*groups, ",".join(groups)]):
            choices.append(Choice("--run-column", ",".join([*known, own]), "if that tells runs apart"))
        choices.append(Choice("--run-column", ",".join(known) or "none", "if these groups are no runs"))
    else:
        choices.append(Choice("--outcome-column", "none", "if every operation succeeded"))
    expected = " or ".join(dict.fromkeys(choice.option for choice in choices))
    reason = f"found groups of rows by {listed(groups)}, which is not read, expected {expected}"
    raise AmbiguityError(TraceError(table.source, reason), choices)


def _has_groups(table: Table, column: int) -> bool:
    """Whether its cells repeat, unlike IDs, but are not all the same."""
    cells = table.text(column).fill_null("")
    distinct, count = table.collect(table.head.select(distinct=cells.n_unique(), count=pl.len())).row(0)
    if distinct == count or distinct > max(2, count / 2):
        return False
    return bool(table.collect(table.rows.select(cells.min() != cells.max())).item())


def _spelled(table: Table, column: int) -> str:
    """As an option names it. A comma separates the columns of `--run-column`."""
    text = table.names[column].text
    return str(column + 1) if "," in text else text
