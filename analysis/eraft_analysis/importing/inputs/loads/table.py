"""The load in a table: a series for each column of values and each label such as `region`, or a row per request."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs import clock
from eraft_analysis.importing.inputs.loads import alibaba, units
from eraft_analysis.importing.inputs.loads.curve import Point, rounded
from eraft_analysis.importing.inputs.loads.series import Series
from eraft_analysis.importing.inputs.loads.units import Unit
from eraft_analysis.importing.inputs.options import SECOND, Options
from eraft_analysis.importing.inputs.sheet import Sheet, folded, named
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.spacing import usual_spacing
from eraft_analysis.importing.inputs.trace import Request
from eraft_analysis.importing.tables import records
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.values import listed

_RATES = (
    "rate_per_s",
    "rate_per_second",
    "requests_per_s",
    "requests_per_second",
    "ops_per_s",
    "req_per_s",
    "rps",
    "qps",
)
_COUNTS = ("requests", "request_count")
_VAGUE_RATES = ("rate", "request_rate", "throughput")
_VALUE = named(*_RATES, *_COUNTS, *_VAGUE_RATES)
#: Labels that look like values.
_NUMERIC_LABELS = ("code", "status", "statuscode", "le", "port", "shard")
_EXPECTED = "a number in 0 ... 1e19, with no unit or one such as req/s"


def is_export(source: Source) -> bool:
    """Whether a table is from CloudWatch's console, or has the World Cup's requests per minute."""
    return bool(_console_row(source, "Full label")) or _is_world_cup(source)


def _is_world_cup(source: Source) -> bool:
    return bool(re.search(r'(?im)^"?period"?[,;\t]"?count\b', source.file.head[:5000]))


def _console_row(source: Source, name: str) -> list[str]:
    """A row above the values in a file of CloudWatch's console, such as `Full label,AWS/Lambda Invocations Sum 60`."""
    found = re.search(rf'(?m)^"?{name}"?([,;\t]).*', source.file.head[: 1 << 16])
    return records.split(found[0], iter(()), found[1])[0] if found and found[0].count('"') % 2 == 0 else []


def read(source: Source, request: Request) -> list[Series] | clock.Times:
    """The series, or the times if each row is a request."""
    full_labels = _console_row(source, "Full label")
    options = _with_known_columns(source, full_labels, request.options)
    is_log = options.values == "events"
    if is_log:
        options.reject(["value_column"], "--values events")
    sheet, time = _open(source, options, request)
    value = None
    # A column named `requests` must not hide the other series of an export.
    if options.chosen_column or not (is_log or full_labels):
        value = sheet.find(_VALUE, options.chosen_column, "--value-column")
    sheet, filtered = _filtered(clock.without_summaries(sheet, time), options)
    numeric = [] if is_log else [column for column in sheet.others([time]) if sheet.has_numbers(column)]
    if is_log or not (numeric or full_labels or options.values or value is not None):
        sheet.note_unused([time, *filtered])
        if not is_log:
            sheet.note("neither rate_per_s nor requests", "one request per row", "--values events says so")
        return clock.read(sheet, time, [], options.unit)
    labels = sheet.labels([time, value])
    if sheet.texts(time).is_duplicated().any():
        others = sheet.others([time, value, *labels])
        labels += [one for one in others if one not in numeric or folded(sheet.names[one]) in _NUMERIC_LABELS]
    values = [column for column in numeric if column not in labels + filtered] if value is None else [value]
    if len(values) != 1 and not (values and options.sum):
        raise _open_values(sheet, values)
    sheet.note_unused([time, *labels, *filtered, *values, sheet.unit_column])
    times = clock.read(sheet, time, values, options.unit)
    is_ordered = times.values.is_sorted() or times.values.is_sorted(descending=True)
    if not is_ordered and times.values.is_unique().all():
        sheet.note("rows out of order", "if sorted by time", "check their times")
    series = []
    for column in values:
        # The rows above a table of CloudWatch's console name its metrics.
        headings = [] if full_labels else [*sheet.titles, sheet.names[column]]
        series += _series(sheet, column, headings, labels, times, _template(source, sheet, column, full_labels))
    return series


def _with_known_columns(source: Source, full_labels: Sequence[str], options: Options) -> Options:
    if full_labels:
        chosen = options.value_column
        chosen = str(full_labels.index(chosen) + 1) if chosen in full_labels else chosen
        return replace(options, time_column=options.time_column or "Label", value_column=chosen)
    if options.time_column is None and _is_world_cup(source):
        chosen = options.value_column or (None if options.values == "events" else "count")
        return replace(options, time_column="period", value_column=chosen)
    return options


def _open(source: Source, options: Options, request: Request) -> tuple[Sheet, int]:
    sheet = Sheet.open(source, clock.needed(options, None), options, request.warn)
    time = sheet.find(clock.find_time, options.time_column, "--time-column")
    if time is None:
        raise sheet.missing("time_s or timestamp; --time-column and --value-column take a column's name or number")
    # Read as any other table, its milliseconds would pass for seconds, and its calls for requests.
    if options.unit is None and (layout := alibaba.layout_of(",".join(sheet.names))):
        expected = "the published one: the header first, commas, LF or CRLF, and no quotes"
        raise sheet.error(f"found {layout} in another form, expected {expected}")
    return sheet, time


def _filtered(sheet: Sheet, options: Options) -> tuple[Sheet, list[int]]:
    """The rows that `--where` keeps, and its columns."""
    names, columns = [name.lower() for name in sheet.names], []
    for label, values in options.filters.items():
        if label not in names:
            raise AnalysisError(f"--where: found {label}, expected one of the columns {listed(sheet.names, 12)}")
        columns.append(names.index(label))
        sheet = sheet.where(sheet.table.text(columns[-1]).fill_null("").is_in(values))
    if columns and sheet.texts(None).is_empty():
        raise sheet.error("found no values, expected some that match --where")
    return sheet, columns


def _open_values(sheet: Sheet, values: Sequence[int]) -> AnalysisError:
    choices = [Choice("--value-column", str(column + 1), sheet.names[column]) for column in values[:6]]
    expected = "--value-column, --sum to add them up, or --values events"
    return AmbiguityError(
        sheet.error(f"found {len(values)} columns of values, expected {expected}"),
        [*choices, Choice("--values", "events", "if each row is a request")],
    )


def _template(source: Source, sheet: Sheet, column: int, full_labels: Sequence[str]) -> Series:
    """An empty series with what the header says of a column."""
    if column < len(full_labels):
        for status in _console_row(source, "StatusCode")[column : column + 1]:
            if status.lower() != "complete":
                sheet.note(repr(status), "a partial result", "check that no page or series is missing")
        # Expressions state neither a statistic nor a period.
        found = re.search(r"(?i) (sum|samplecount|average|minimum|maximum) ([1-9]\d*)$", f" {full_labels[column]}")
        meaning = "count" if found and found[1].lower() == "sum" else None
        return Series(full_labels[column], [], meaning=meaning, period=int(found[2]) * SECOND if found else None)
    name = sheet.table.names[column]
    unit = Unit.parse(name.text)
    is_count = unit is not None and folded(unit.subject) in map(folded, (*_COUNTS, "count"))
    lists_changes = named(*_RATES, *_VAGUE_RATES)([name]) is not None
    return Series(name.text, [], meaning="count" if is_count else None, lists_changes=lists_changes)


def _meaning(sheet: Sheet, numbers: pl.Series, of_rows: Sequence[Unit], of_name: str | None) -> str | None:
    """What the values are, as `--values` would say. Raises AnalysisError if an option denies that they are rates."""
    options = sheet.options
    rate = next((unit for unit in of_rows if unit.seconds), None)
    stated = options.values or ("count" if (options.stated_name or "").endswith("requests") else None)
    if rate is None:
        return stated or of_name
    if stated not in (None, "rate"):
        problem = sheet.error(f"found the unit {rate.text!r}, expected --values rate, and no option for a {stated}")
        raise AmbiguityError(problem, [Choice("--values", "rate")] if options.values else [])
    return "rate" if all(unit.seconds or not number for number, unit in zip(numbers, of_rows, strict=True)) else None


def _series(
    sheet: Sheet, column: int, headings: Sequence[str], labels: Sequence[int], times: clock.Times, template: Series
) -> list[Series]:
    numbers, suffixes = sheet.cells(column, times.mark, _EXPECTED)
    is_missing = numbers.is_null()
    sheet.require(numbers.is_between(0, 1e19) | is_missing, column, _EXPECTED)
    of_rows = units.of_rows(sheet, column, headings, suffixes)
    template = replace(template, meaning=_meaning(sheet, numbers, of_rows, template.meaning))
    if is_missing.any():
        template = replace(template, lists_changes=False)
        if not sheet.options.gaps:
            advice = "a series lasts from its first number to its last"
            sheet.note(f"times without a number for {sheet.names[column]}", "missing", advice)
    # Pivot tables state a label only where it changes.
    keys = [sheet.texts(label).replace("", None).forward_fill().fill_null("") for label in labels]
    samples: dict[tuple[str, ...], list[Point]] = defaultdict(list)
    blanks: dict[tuple[str, ...], list[Point]] = defaultdict(list)
    for at, number, unit, *key in zip(times.values, numbers, of_rows, *keys, strict=True):
        if number is None:
            blanks[tuple(key)].append((at, 0))
        else:
            number /= unit.seconds or 1
            samples[tuple(key)].append((at, number if unit.scale in (None, 1) else rounded(number * unit.scale)))
    names = [sheet.names[label] for label in labels]
    template = replace(template, is_dated=times.is_dated)
    return [
        _with_period(replace(template, samples=own, labels=dict(zip(names, key, strict=True))), blanks[key])
        for key, own in sorted(samples.items())
    ]


def _with_period(series: Series, blanks: Sequence[Point]) -> Series:
    """A row without a value still shows the period. Otherwise the count before it would cover two."""
    if series.period or not blanks:
        return series
    period = usual_spacing(sorted([*series.samples, *blanks]))
    return series if period == usual_spacing(sorted(series.samples)) else replace(series, period=period)
