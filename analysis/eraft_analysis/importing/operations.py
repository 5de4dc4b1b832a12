"""Reads any table with a time and a latency for each operation."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields
from functools import partial
from http import HTTPStatus

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import endings, footers, labels, names, spills, summaries, tools
from eraft_analysis.importing.names import Name, matching, unit_of
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.recording import OUTCOME, Recording, listed, mapped
from eraft_analysis.importing.table import MISSING, ROW, Table
from eraft_analysis.importing.times import Quantity, as_microseconds, read_columns, time_unit
from eraft_analysis.traces.cells import unescaped
from eraft_analysis.traces.load import Warn

_OUTCOMES = {
    "ok": r"ok|success(ful)?|succeeded|pass(ed)?|[23]\d\d",
    "failed": r"fail(ed|ure)?|err(or)?|[45]\d\d",
    "unknown": r"unknown|info|time(d.?)?out",
}
#: go-ycsb has no column of outcomes, but operations such as READ_ERROR.
_FAILED = re.compile(r"[_-](ERROR|FAILED)$")
_EMPTY = ", such as --ok ''"
#: Spreadsheets translate true and false.
_YES = ("true", "yes", "1", "1.0", "wahr", "vrai", "verdadero")
_NO = ("false", "no", "0", "0.0", "falsch", "faux", "falso")
_NO_ERROR = {"", "nil", "<nil>", *map(str.lower, MISSING), *_NO}
#: In microseconds. A latency of more than a year is a date.
_LONGEST = 365 * 86400e6
_ENDS = "if these are the times at which operations ended, use --end-column"


@dataclass(frozen=True)
class _Columns:
    """The index of each column that is read."""

    time: int
    #: One of these two is None.
    latency: int | None
    end: int | None
    operation: int | None
    site: int | None
    outcome: int | None

    @staticmethod
    def of(table: Table, options: Options) -> _Columns:
        time = table.column((*names.STARTS, *names.TIMES, *names.ENDS), options.time_column, "--time-column")
        latencies = [index for index, name in enumerate(table.names) if name.is_latency and index != time]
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
        if time is None or (end if latency is None else latency) in (None, time):
            option = "--time-column" if time is None else "--latency-column or --end-column"
            if table.body and table.body.layout.header is None:
                example = (
                    "--time-column 1 --latency-column 2, with --operation-column and --outcome-column if there are any"
                )
                expected = f"one such as time_s,latency_ms, or the numbers of the columns, such as {example}"
                raise TraceError(table.source, f"found no header above {len(table.names)} columns, expected {expected}")
            found = listed([name.text for name in table.names], 20)
            raise TraceError(table.source, f"found the columns {found}, expected time_s and latency_ms, or {option}")
        return _Columns(
            time,
            latency,
            end,
            None if options.operation else _operation_column(table, options.operation_column),
            None if options.site else table.column(names.SITES, options.site_column, "--site-column"),
            _outcome_column(table, options),
        )


def _operation_column(table: Table, chosen: str | None) -> int | None:
    column = table.column(names.OPERATIONS, chosen, "--operation-column")
    if column is not None or chosen is not None:
        return column
    samples = {index: table.sample(index) for index in matching(table.names, names.REQUESTS)}
    known = [index for index, cells in samples.items() if 2 * sum(map(labels.is_known, cells)) > len(cells)]
    return table.only(known, "--operation-column")


def _outcome_column(table: Table, options: Options) -> int | None:
    column = table.column(names.OUTCOMES, options.outcome_column, "--outcome-column")
    # A status comes before a column of errors, unless `--ok` names the values of that.
    if options.outcome_column or (column is not None and (options.ok or not table.names[column].is_error)):
        return column
    codes = [index for index in matching(table.names, names.CODES) if _are_statuses(table.sample(index))]
    return table.only(codes, "--outcome-column") if codes else column


def _are_statuses(cells: pl.Series) -> bool:
    """Whether most are HTTP's. Clients write 0 if there was no response."""
    codes = cells.cast(pl.Float64, strict=False).fill_null(-1)
    return 2 * codes.is_in([float(status) for status in HTTPStatus]).sum() > (codes != 0).sum()


def is_header(found: Sequence[Name], options: Options) -> bool:
    """Whether a line names a time and a latency."""
    texts = {name.text.lower() for name in found}
    has_time = bool(matching(found, (*names.STARTS, *names.TIMES, *names.ENDS, ("elapsed",))))
    has_latency = any(name.is_latency for name in found) or bool(matching(found, names.ENDS))
    second = options.end_column or options.latency_column
    return tools.tool_of(found) is not None or all(
        is_known if chosen is None or chosen.isdecimal() else chosen.lower() in texts
        for is_known, chosen in ((has_time, options.time_column), (has_latency, second))
    )


def read(table: Table, options: Options, warn: Warn) -> Recording:
    """Raises TraceError at the first cell that cannot be read, and for a unit or an outcome that is ambiguous."""
    if tool := tools.tool_of(table.names):
        table, options = tools.requests(tool, table, options, warn), tools.described(tool, table, options)
    table, filtered = _selected(table, options.where)
    columns = _Columns.of(table, options)
    second = columns.end if columns.latency is None else columns.latency
    assert second is not None
    roles = footers.Roles((columns.time, second), columns.operation, columns.outcome, filtered)
    last = footers.last_rows(table)
    table = footers.removed(table, roles, last, warn)
    texts = {name: index for name in ("operation", "site", "outcome") if (index := getattr(columns, name)) is not None}
    # Further columns of errors can show that an operation failed despite its status.
    further = [index for index, name in enumerate(table.names) if name.is_error and index not in texts.values()]
    errors = {} if tool or options.outcome_column else {f"error{index}": index for index in further}
    own = _own_columns(table)
    categories = {name: table.categories(index) for name, index in (texts | own | errors).items()}
    rows, readings = read_columns(table, {"time": columns.time, "second": second}, options.decimal_mark, **categories)
    if rows.is_empty():
        selection = "".join(f" with {text}" for text in options.where[:1])
        raise TraceError(
            table.source, f"found no rows{selection}, expected an operation{' or another --where' * bool(filtered)}"
        )
    rows = rows.with_columns(
        mapped(rows[name], lambda text: (text or "").strip() or None) for name in texts | own | errors
    )
    used = {getattr(columns, field.name) for field in fields(columns)} | {*own.values(), *errors.values()} | filtered
    spills.check(table, rows[ROW], (columns.time, second), used - {None}, warn)
    unused = [name.text for index, name in enumerate(table.names) if index not in used and name.text]
    if unused and not (own or tool):
        warn(f"{table.source}: these columns are not used: {listed(unused)}")
    advice = "--unit with ns, us, ms or s"
    stated = unit_of(options.unit, "--unit")
    # That a known tool writes Unix times is no assumption.
    note = (lambda _: None) if tool and stated is None else warn
    has_unit = columns.latency is None or options.latency_unit or readings[second].unit or table.names[second].unit
    also = "" if has_unit else f", and --latency-unit for column {table.names[second].text}"
    unit, is_dated = time_unit(table, columns.time, readings[columns.time], rows["time"], stated, advice, note, also)
    start = as_microseconds(table, rows, "time", columns.time, unit)
    if not (tool or options.rows):
        # A column of errors may count those of an interval.
        has_outcomes = columns.outcome is not None and not table.names[columns.outcome].is_error
        summaries.check_series(table, start, used, has_outcomes, warn)
        summaries.check_rates(table, start, used)
    if (
        columns.outcome is None
        and "operation" in rows
        and any(map(_FAILED.search, rows["operation"].drop_nulls().unique()))
    ):
        outcomes = mapped(
            rows["operation"], lambda name: "failed" if _FAILED.search(name or "") else "ok", OUTCOME
        ).alias("outcome")
        rows = rows.with_columns(mapped(rows["operation"], lambda name: name and _FAILED.sub("", name)))
    else:
        outcomes = _outcomes(table, columns.outcome, errors, rows, options, warn)
    if not (outcomes == "ok").any():
        warn(f"{table.source}: no operation succeeded; if some did, name their outcomes with --ok")
    if not (start % 10**6 != 0).any() and start.n_unique() < len(start):
        finer = "; record with K6_CSV_TIME_FORMAT=unix_micro" * (tool == tools.K6)
        warn(f"{table.source}: times are in whole seconds, so outages may be off by a second{finer}")
    if columns.latency is None:
        end_unit = readings[second].unit or stated or table.names[second].unit or unit
        rows, latency_unit = rows.with_columns(second=(pl.col("second") * end_unit).round() - start), 1.0
    else:
        _reject_ends(table, second, rows, readings[second], is_dated)
        latency_unit = _latency_unit(table, second, readings[second].unit, options, warn)
    if rows["second"].fill_nan(None).has_nulls():
        is_lacking = table.collect(table.rows.select(table.is_missing(second))).to_series() & (outcomes != "ok")
        rows = rows.with_columns(second=pl.when(is_lacking).then(0).otherwise("second"))
        if lacking := is_lacking.sum():
            warn(f"{table.source}: {lacking:,} operations that did not succeed have no latency, so it is 0")
    latency = as_microseconds(table, rows, "second", second, latency_unit, least=0)
    if (is_long := latency > _LONGEST).any():
        expected = "a time on the clock of the starts" if columns.latency is None else f"a latency; {_ENDS}"
        raise table.error(rows[ROW][is_long.arg_true()[0]], second, expected)
    if columns.operation is None:
        footers.reject_sum(table, second, rows[ROW], latency)
    if not (tool or options.rows):
        endings.check_statistics(table, roles, last, (rows[ROW], start, latency), warn)
    endings.warn_of_cut(table, roles.numbers, last, rows[ROW][-1], warn)
    if _are_ends(table, columns, options, warn):
        start -= latency
    kept = [_labels(table, rows, name, index, bool(own)) for name, index in (texts | own).items() if name != "outcome"]
    found = pl.DataFrame([start.alias("start"), latency.alias("latency"), outcomes, *kept])
    return Recording(found, is_dated, table.tally(len(found), "operations"))


def _reject_ends(table: Table, column: int, rows: pl.DataFrame, reading: Quantity, is_dated: bool) -> None:
    """Raises TraceError if the latencies are dates, or follow the clock of the starts."""
    name, start, other = table.names[column], pl.col("time"), pl.col("second")
    # Under overload, latencies grow with the clock too, so a name such as `latency` is believed.
    is_named = name.is_latency and "time" not in name.stem
    follows = (is_dated or not is_named) and len(rows) > 2 and (rows["second"] >= rows["time"]).all()
    is_near = ((other - start).median() < start.median()) & (pl.corr(start, other).fill_nan(0) > 0.5)
    if reading.is_dated or (follows and rows.select(is_near).item()):
        raise table.error(rows[ROW][0], column, f"a latency; {_ENDS}")


def _selected(table: Table, conditions: Sequence[str]) -> tuple[Table, set[int]]:
    """The rows that `--where` keeps, and the columns that it names."""
    wanted: dict[int, list[str]] = {}
    for text in conditions:
        name, equals, value = text.partition("=")
        if not equals or (column := table.column((), name, "--where")) is None:
            raise TraceError(table.source, f"--where: found {text}, expected COLUMN=VALUE")
        wanted.setdefault(column, []).append(value)
    # Some tools write a row for each of several metrics of one request.
    for column in set(matching(table.names, [("metric", "metricname")])) - wanted.keys():
        if len(metrics := table.sample(column).unique().sort()) > 1:
            expected = f"--where {table.names[column].text}=NAME to select the latencies"
            raise TraceError(table.source, f"found the metrics {listed(metrics.to_list(), 20)}, expected {expected}")
    if wanted:
        is_kept = pl.all_horizontal(table.text(column).fill_null("").is_in(values) for column, values in wanted.items())
        table = table.where(is_kept, f"with another {' or '.join(table.names[column].text for column in wanted)}")
    return table, set(wanted)


def _own_columns(table: Table) -> dict[str, int]:
    """The further columns of a `latency.csv`; elsewhere their names may mean something else."""
    indices = {name.text: index for index, name in enumerate(table.names)}
    return {name: indices[name] for name in ("weight", "attempts", "group") if {name, "intended_s"} <= indices.keys()}


def _labels(table: Table, rows: pl.DataFrame, name: str, column: int, is_escaped: bool) -> pl.Series:
    cells, expected = rows[name], "a name"
    if name in ("weight", "attempts"):
        cells, expected = cells.cast(pl.String).str.strip_suffix(".0").cast(pl.UInt64, strict=False), "a whole number"
    if cells.has_nulls():
        raise table.error(rows[ROW][cells.is_null().arg_true()[0]], column, expected)
    return mapped(cells, lambda text: unescaped(text or "")) if is_escaped and cells.dtype == pl.Categorical else cells


def _latency_unit(table: Table, column: int, of_cells: float | None, options: Options, warn: Warn) -> float:
    name, stated = table.names[column], unit_of(options.latency_unit, "--latency-unit")
    if stated is not None and of_cells is not None:
        raise TraceError(table.source, "--latency-unit: the cells have their own unit", column=name.text)
    if stated is not None and name.unit not in (None, stated):
        warn(f"{table.source}: {name.text} is read in {options.latency_unit}, against its name")
    if (unit := of_cells or stated or name.unit) is None:
        raise TraceError(table.source, "found no unit, expected --latency-unit with ns, us, ms or s", column=name.text)
    return unit


def _are_ends(table: Table, columns: _Columns, options: Options, warn: Warn) -> bool:
    """Whether the times are those at which operations ended."""
    name = table.names[columns.time]
    if columns.latency is None and (options.times == "end" or options.latency_unit):
        raise TraceError(table.source, "found starts and ends, which take neither --times end nor --latency-unit")
    if options.times is None and columns.latency is not None and not matching([name], (*names.STARTS, *names.ENDS)):
        warn(f"{table.source}: {name.text} is read as the start of each operation; state it with --times start or end")
    return options.times == "end" if options.times else bool(matching([name], names.ENDS))


def _known(word: str) -> str | None:
    return next((name for name, pattern in _OUTCOMES.items() if re.fullmatch(pattern, word)), None)


def _of_error(name: Name, text: str | None) -> str:
    """The outcome that a cell in a column of errors stands for."""
    word = (text or "").lower()
    if word in _NO_ERROR or _known(word) == "ok":
        return "ok"
    return "unknown" if name.stem in names.TIMEOUTS else _known(word) or "failed"


def _outcomes(
    table: Table, column: int | None, errors: Mapping[str, int], rows: pl.DataFrame, options: Options, warn: Warn
) -> pl.Series:
    if column is None:
        if options.ok:
            raise TraceError(table.source, "--ok: found no column of outcomes, expected --outcome-column")
        if options.outcome_column is None:
            warn(f"{table.source}: found no column of outcomes, so every operation counts as a success")
        return pl.repeat("ok", len(rows), dtype=OUTCOME, eager=True).alias("outcome")
    name, cells = table.names[column], rows["outcome"]
    others = {
        index: mapped(rows[key], partial(_of_error, table.names[index]), OUTCOME) for key, index in errors.items()
    }
    present = {(text or "").lower() for text in cells.unique()}
    if absent := [word for word in options.ok if word.lower() not in present]:
        warn(f"{table.source}: --ok: found no outcome {absent[0]}, only {listed(sorted(present))}")

    def outcome(text: str | None) -> str | None:
        word = (text or "").lower()
        known = _known(word)
        if options.ok:
            return "ok" if word in map(str.lower, options.ok) else "unknown" if known == "unknown" else "failed"
        if name.is_error:
            return _of_error(name, text)
        # A status of 0 is a success in some tools, and a failure in others.
        if word in (*_YES, *_NO) and (matching([name], names.SUCCESSES) or word.isalpha()):
            return "ok" if word in _YES else "failed"
        return known

    found = mapped(cells, outcome, OUTCOME)
    for index, other in others.items():
        # A failure that `--ok` accepts, such as 404, comes with its error.
        is_accepted = mapped(cells, lambda text: _known((text or "").lower()), OUTCOME).eq_missing("failed")
        is_hidden = (other != "ok") & found.eq_missing("ok") & ~is_accepted
        if count := is_hidden.sum():
            choice = f"--outcome-column {name.text}"
            if matching([name], names.VERDICTS):
                expected = f"no error where {name.text} is a success, or {choice} or {table.names[index].text}"
                raise table.error(rows[ROW][is_hidden.arg_true()[0]], index, expected)
            warn(
                f"{table.source}: operations with a value in {table.names[index].text} are no successes, "
                f"despite their {name.text}: {count:,}; {choice} ignores it"
            )
        found = other.zip_with(is_hidden | (found.is_null() & (other != "ok")), found).alias("outcome")
    if found.has_nulls():
        first = found.is_null().arg_true()[0]
        expected = f"ok, failed or unknown, or --ok with each value that is a success{'' if cells[first] else _EMPTY}"
        raise table.error(rows[ROW][first], column, expected)
    return found
