"""Which columns of a table hold the times, latencies and labels of its operations."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import labels, names, summaries
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import UNIT_COLUMNS, matching
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.values import listed


@dataclass(frozen=True)
class Columns:
    """The index of each column that is read."""

    time: int
    #: One of these two is None.
    latency: int | None
    end: int | None
    operation: int | None
    site: int | None
    outcome: int | None
    #: That with the unit of each latency.
    unit: int | None
    #: Those that tell runs apart.
    runs: Sequence[int]

    @property
    def second(self) -> int:
        """The latency, or else the end."""
        second = self.end if self.latency is None else self.latency
        assert second is not None
        return second

    @property
    def numbers(self) -> tuple[int, int]:
        """The time and `second`."""
        return self.time, self.second

    @property
    def texts(self) -> dict[str, int]:
        """Those of the other columns that the table has."""
        named = {"operation": self.operation, "site": self.site, "outcome": self.outcome, "unit": self.unit}
        return {name: index for name, index in named.items() if index is not None}

    @staticmethod
    def of(table: Table, options: Options) -> Columns:
        """Raises TraceError if one is missing, and AmbiguityError if several fit."""
        time = table.column((*names.STARTS, *names.TIMES, *names.ENDS), options.time_column, "--time-column")
        latencies = [index for index, name in enumerate(table.names) if names.is_latency(name) and index != time]
        if time is None and len(latencies) > 1:
            time = table.column([("elapsed",)], None, "--time-column")
            latencies = [index for index in latencies if index != time]
        if options.latency_column or options.end_column:
            latency = table.column((), options.latency_column, "--latency-column")
            latencies = [] if latency is None else [latency]
        end = None if latencies else table.column(names.ENDS, options.end_column, "--end-column")
        if end is None:
            summaries.reject_statistics(table, latencies)
        latency = table.only(latencies, "--latency-column")
        if time is not None and latency is not None and not own_columns(table):
            _reject_rivals(table, time, latency, options)
        if time is None or (end if latency is None else latency) in (None, time):
            option = "--time-column" if time is None else "--latency-column or --end-column"
            if table.body and table.body.layout.header is None:
                example = (
                    "--time-column 1 --latency-column 2, with --operation-column and --outcome-column if there are any"
                )
                expected = f"one such as time_s,latency_ms, or the numbers of the columns, such as {example}"
                raise TraceError(table.source, f"found no header above {len(table.names)} columns, expected {expected}")
            found = listed([name.text for name in table.names], 20)
            missing = "time_s" if latency is not None and time is None else "time_s and latency_ms"
            raise TraceError(table.source, f"found the columns {found}, expected {missing}, or {option}")
        runs = _run_columns(table, options.run_column)
        return Columns(
            time,
            latency,
            end,
            None if options.operation else _operation_column(table, options.operation_column, runs),
            None if options.site else table.column(names.SITES, options.site_column, "--site-column"),
            _outcome_column(table, options),
            None if latency is None else table.column([UNIT_COLUMNS], None, "a header without the others"),
            runs,
        )


def own_columns(table: Table) -> dict[str, int]:
    """The further columns of a `latency.csv`; elsewhere their names may mean something else."""
    indices = {name.text: index for index, name in enumerate(table.names)}
    return {name: indices[name] for name in ("weight", "attempts", "group") if {name, "intended_s"} <= indices.keys()}


def _reject_rivals(table: Table, time: int, latency: int, options: Options) -> None:
    """Raises AmbiguityError if another column may be the one from or until which latencies count."""
    texts = [name.text for name in table.names]
    starts = matching(table.names, [names.STARTS[1]])
    if starts and options.time_column is None and time not in starts:
        reason = (
            f"found {texts[time]} and {texts[starts[0]]}, expected --time-column with the one that latencies count from"
        )
        choices = [Choice("--time-column", texts[index]) for index in (time, *starts)]
        raise AmbiguityError(TraceError(table.source, reason), choices)
    ends = [index for index in matching(table.names, names.ENDS) if index != time]
    is_stated = options.latency_column or options.latency_unit or options.times
    if ends and table.names[latency].stem in ("delay", "rtt") and not is_stated:
        reason = f"found {texts[ends[0]]} and {texts[latency]}, which may be the network's, expected an option for one"
        choices = [Choice("--end-column", texts[ends[0]]), Choice("--latency-column", texts[latency])]
        raise AmbiguityError(TraceError(table.source, reason), choices)


def _run_columns(table: Table, chosen: str | None) -> list[int]:
    if chosen is None:
        return matching(table.names, [names.RUNS])
    columns = (table.column((), name, "--run-column") for name in chosen.split(","))
    return [column for column in columns if column is not None]


def _operation_column(table: Table, chosen: str | None, runs: Sequence[int]) -> int | None:
    column = table.column(names.OPERATIONS, chosen, "--operation-column")
    if column not in (None, *runs) or chosen is not None:
        return column
    samples = {index: table.sample(index) for index in matching(table.names, names.REQUESTS)}
    known = [index for index, cells in samples.items() if 2 * sum(map(labels.is_known, cells)) > len(cells)]
    return table.only(known, "--operation-column")


def _outcome_column(table: Table, options: Options) -> int | None:
    column = table.column(names.OUTCOMES, options.outcome_column, "--outcome-column")
    # A status comes before a column of errors, unless `--ok` names the values of that.
    if options.outcome_column or (column is not None and (options.ok or not names.is_error(table.names[column]))):
        return column
    codes = matching(table.names, names.CODES)
    if statuses := [index for index in codes if _are_statuses(table.first_values(index, "0"))]:
        return table.only(statuses, "--outcome-column")
    if codes and column is None:
        text = table.names[codes[0]].text
        raise AmbiguityError(
            TraceError(table.source, "found codes that are not HTTP's, expected --outcome-column", column=text),
            [
                Choice("--outcome-column", text, "if they are outcomes; name each success with --ok"),
                Choice("--outcome-column", "none", "if every operation succeeded"),
            ],
        )
    return column


def _are_statuses(cells: pl.Series) -> bool:
    """Whether most are HTTP's. Clients write 0 if there was no response."""
    codes = cells.cast(pl.Float64, strict=False).fill_null(-1)
    return 2 * codes.is_in([float(status) for status in HTTPStatus]).sum() > (codes != 0).sum()
