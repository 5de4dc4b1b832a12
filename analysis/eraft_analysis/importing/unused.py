"""Asks about the columns of a table of operations that are not read, but may hold its runs or its outcomes."""

from __future__ import annotations

from collections.abc import Collection, Sequence

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import names
from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.runs import ONE_RUN
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import matching
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn


def check(
    table: Table, used: Collection[int], columns: Columns, dates: pl.Series | None, options: Options, warn: Warn
) -> None:
    """Reports the named columns besides the `used` ones, or raises AmbiguityError.

    `dates` are the times of the rows, if they are on a wall clock.
    """
    unused = [column for column, name in enumerate(table.names) if column not in used and name.text]
    unknown = [column for column in unused if not names.is_detail(table.names[column])]
    of_outcomes: list[int] = []
    of_runs: list[int] = []
    if columns.outcome is None and options.outcome_column is None:
        of_outcomes = [column for column in unknown if _has_groups(table, column)]
    if options.run_column is None:
        messages = matching(table.names, names.MESSAGES)
        of_runs = [column for column in unknown if column not in messages and _has_groups(table, column)]
    if dates is not None and all(_are_concurrent(table, [*columns.runs, column], dates) for column in of_runs):
        of_runs = []
    if of_outcomes or of_runs:
        raise _question(table, of_outcomes, of_runs, columns.runs)
    if unused:
        warn(f"{table.source}: these columns are not used: {listed([table.names[column].text for column in unused])}")


def _question(table: Table, of_outcomes: Sequence[int], of_runs: Sequence[int], runs: Sequence[int]) -> AmbiguityError:
    """`runs` are the columns that are known to tell runs apart."""
    outcomes, groups, known = ([_spelled(table, column) for column in own] for own in (of_outcomes, of_runs, runs))
    meanings: list[str] = []
    choices: list[Choice] = []
    if outcomes:
        meanings.append("have the outcomes")
        choices += [Choice("--outcome-column", name, "if it has the outcomes") for name in outcomes]
        choices.append(Choice("--outcome-column", "none", "if every operation succeeded"))
    if groups:
        meanings.append("tell runs apart")
        for own in dict.fromkeys([*groups, ",".join(groups)]):
            choices.append(Choice("--run-column", ",".join([*known, own]), "if that tells runs apart"))
        choices.append(Choice("--run-column", ",".join(known), "if only that does") if known else ONE_RUN)
    expected = " or ".join(dict.fromkeys(choice.option for choice in choices))
    reason = f"found {listed(outcomes or groups)}, which may {' or '.join(meanings)}, expected {expected}"
    return AmbiguityError(TraceError(table.source, reason), choices)


def _are_concurrent(table: Table, columns: Sequence[int], dates: pl.Series) -> bool:
    """Whether some of the groups of rows that these columns form overlap in time."""
    groups = table.collect(table.rows.select(map(table.categories, columns)))
    spans = groups.with_columns(date=dates).group_by(groups.columns).agg(first=pl.min("date"), last=pl.max("date"))
    spans = spans.sort("first", "last")
    return bool((spans["first"] < spans["last"].shift()).any())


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
