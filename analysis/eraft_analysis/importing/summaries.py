"""Recognises summaries and time series, whose rows are no operations."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import NoReturn

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.names import SUCCESSES, Name, matching, words_of
from eraft_analysis.importing.recording import listed
from eraft_analysis.importing.table import Table
from eraft_analysis.importing.text import TextFile
from eraft_analysis.traces.load import Warn

_LOCUST = "the log of locust.contrib.csv_request_logger.CsvRequestLogger, since --csv writes only statistics"
_JMETER = "the CSV file of jmeter -l FILE"
_K6 = "the file of k6 run --out csv=FILE"
_AB = "the file of ab -g FILE, with --time-column seconds --latency-column ttime --latency-unit ms"
_NONE = "a row for each operation, which {} cannot write"
#: A pattern in the file's first lines, the kind of file, and what to import instead. The first match counts.
_REPORTS = (
    (r"\[OVERALL\], RunTime\(ms\)", "YCSB's summary", "its output with -p measurementtype=raw"),
    (r"\t:invoke\t", "a history without times", "the history.edn next to it"),
    (r"Distribution \(HdrHistogram|Thread calibration:", "wrk2's summary", _NONE.format("wrk2")),
    (r"Thread Stats +Avg +Stdev", "wrk's summary", _NONE.format("wrk")),
    (r"Value\W+Percentile\W+TotalCount", "an HdrHistogram's percentiles", "a row for each operation"),
    (r"User Count\W+Type\W+Name", "Locust's time series", _LOCUST),
    (r"Name\W+(Request Count|# reqs|# requests)", "Locust's summary", _LOCUST),
    (r"UNIX-SECOND.*(LATENCY-MS|THROUGHPUT)", "dbtester's time series", _NONE.format("dbtester")),
    (r"LATENCY-PERCENTILE|LATENCY-MS\W+COUNT|SLOWEST-LATENCY-MS", "dbtester's summary", _NONE.format("dbtester")),
    (r"Label\W+# ?Samples|^summary [+=] +\d+ in ", "JMeter's summary", _JMETER),
    (r"^<testResults", "JMeter's XML", f"{_JMETER} -Jjmeter.save.saveservice.output_format=csv"),
    (r'http_req_duration\.*: +avg=|"http_req_duration": *\{', "k6's summary", _K6),
    (r'^\{.*"type": ?"(Metric|Point)"', "k6's JSON", _K6),
    (r"Details \(average, fastest, slowest\)", "hey's summary", "hey -o csv, with --unit s --latency-unit s"),
    (r"^Response time histogram:", "the summary of etcd's benchmark", _NONE.format("that tool")),
    (r"This is ApacheBench", "ApacheBench's summary", _AB),
    (r'^"test","rps"|requests completed in [\d.]+ seconds', "redis-benchmark's summary", _NONE.format("that tool")),
    (r'\A\{".*\}\r?$', "JSON lines", "a table such as CSV"),
)
_STATISTIC = re.compile(r"avg|average|mean|median|min|max|minimum|maximum|std|stdev|stddev|percentile|p\d\d+|\d\d+th")
#: The stems of columns that count operations, per second or per row.
_OPERATION_RATE = re.compile(r"(total|avg|mean)?([rqt]ps|iops|(ops|operations|req|reqs|requests)(per)?(s|sec|second))")
_OPERATIONS = re.compile(
    r"(total|num|n)?(ops|operations|reqs|requests|samples|completed|commits|transactions|successes)"
    r"|(op|ops|request|sample)count"
)
#: These can also belong to one operation: the length of a scan, and the bytes per second of a download.
_COUNT = re.compile(r"(total)?(count|cnt|n|num|calls|hits|tx)")
_RATE = re.compile(r"(total|avg|mean)?(throughput|goodput|tput|rate)")
#: The words of columns that a log of operations is more likely to have than a summary.
_DETAIL = re.compile(r"key|bytes|size|length|url|path")
#: The words of columns that describe one operation, although their numbers look like counts.
_ATTRIBUTE = re.compile(
    r"(id|seq|sequence|index|key|value|byte|size|len|length|[kmg]i?b|status|code|thread|client|worker|conn|connection"
    r"|process|pid|vu|user|port|node|server|shard|group|term|revision|version|attempt|trie|retrie|ttl|seed|run)s?"
)
_TITLE = re.compile(
    r"(?i)\b(mean|average|avg|median|p\d\d)\b.*(latenc|response|\bper\b)|latenc.*\bper[ -](sec|min|interval)"
)
#: A time series has steps of at least this many microseconds, and usually at most this many rows for each.
_LEAST_STEP, _MOST_SERIES = 100_000, 20
#: At irregular times, it has at most this many rows per second.
_MOST_SPARSE = 100
#: A rate is far higher than that of the rows from this factor on.
_LEAST_EXCESS = 10
_SAMPLE = 1000
_STATE_IT = "state it with --rows operations"


class _Likeness(IntEnum):
    """How much the times of rows are like those of intervals."""

    NONE = 0
    SPARSE = 1
    #: Multiples of one step, as those of a coarse clock are too.
    GRID = 2
    #: Equal steps with a few rows each.
    REGULAR = 3


def reject_report(file: TextFile) -> None:
    """Raises TraceError if a file that does not read as operations is a known tool's other output."""
    head = file.head
    for pattern, kind, expected in _REPORTS:
        if re.search(pattern, head, re.MULTILINE):
            raise TraceError(file.name, f"found {kind}, expected {expected}")


def reject_statistics(table: Table, latencies: Sequence[int]) -> None:
    """Raises TraceError if all columns that could hold the latencies, or else some others, hold statistics."""
    names = [table.names[index] for index in latencies] or list(filter(_is_statistic, table.names))
    if names and all(map(_is_statistic, names)):
        _reject(table, f"a summary or a time series, with the statistics {listed([name.text for name in names])}")


@dataclass(frozen=True)
class _Pace:
    """How a table's rows are spaced in time."""

    per_second: float
    #: The usual step between its first distinct times, in microseconds.
    step: float
    likeness: _Likeness

    @staticmethod
    def of(times: pl.Series) -> _Pace | None:
        """None if all rows have one time."""
        times = times.filter(times.is_finite())
        if times.is_empty() or not (span := float(np.ptp(times.to_numpy()))):
            return None
        per_second, first = (len(times) - 1) / span * 1e6, times.head(_SAMPLE).round()
        steps = np.diff(first.unique().sort().to_numpy())
        step = float(np.median(steps)) if len(steps) > 1 else 0
        if step >= _LEAST_STEP:
            if (abs(steps / step - 1) <= 0.1).mean() >= 0.8:
                is_few = len(first) <= _MOST_SERIES * (len(steps) + 1)
                return _Pace(per_second, step, _Likeness.REGULAR if is_few else _Likeness.GRID)
            # Idle intervals are often left out.
            unit = np.quantile(steps, 0.2, method="lower")
            if unit >= _LEAST_STEP and (abs(steps / unit - (steps / unit).round()) <= 0.1).mean() >= 0.8:
                return _Pace(per_second, step, _Likeness.GRID)
        return _Pace(per_second, step, _Likeness.SPARSE if per_second <= _MOST_SPARSE else _Likeness.NONE)


def check_intervals(table: Table, times: pl.Series, used: set[int], has_outcomes: bool, warn: Warn) -> None:
    """Raises TraceError if each row stands for many operations, and warns if it may. Times are in microseconds.

    A column or a title must say so. The less clearly it does, the more the times must be like those of intervals.
    """
    if (pace := _Pace.of(times)) is None:
        return
    signs = dict(_signs(table, used, pace.per_second, has_outcomes))
    is_regular = pace.likeness == _Likeness.REGULAR
    spacing = f"steps of {pace.step / 1e6:.3g} s" if is_regular else f"{pace.per_second:,.4g} rows per second"
    clearest = min(signs, key=signs.__getitem__, default=None)
    if clearest and signs[clearest] <= pace.likeness:
        kind = "a time series" if is_regular else "a summary or a time series"
        _reject(table, f"{kind}, with {spacing} and {clearest}", f"; if each row is one, {_STATE_IT}")
    # Without a sign, a time series looks like the operations of a probe.
    if (is_regular and not has_outcomes) or (clearest and signs[clearest] == pace.likeness + 1):
        found = f"the times have regular {spacing}" if is_regular else f"found {spacing} and {clearest}"
        warn(
            f"{table.source}: {found}, like a time series, but each row is read as one operation; "
            f"if the rows are means, all rates and percentiles are wrong; otherwise {_STATE_IT}"
        )


def _signs(table: Table, used: set[int], per_second: float, has_outcomes: bool) -> Iterator[tuple[str, _Likeness]]:
    """What suggests that a row stands for many operations, each with the likeness that confirms it."""
    for title in filter(_TITLE.search, table.body.layout.titles if table.body else []):
        yield f"the title {title[:60]!r}", _Likeness.REGULAR
    half = table.collect(table.head.select(pl.len())).item() / 2
    has_details = has_outcomes or any(map(_is_detail, table.names))
    for column, name in enumerate(table.names):
        cells = table.sample(column)
        if cells.str.contains(f"(?i)^({_STATISTIC.pattern})$").sum() > half:
            yield f"names of statistics in the column {name.text}", _Likeness.REGULAR
        amounts = _amounts(cells).drop_nulls().to_numpy()
        is_row_number = len(amounts) > 2 and (np.diff(amounts) == 1).mean() > 0.9 and not _is_statistic(name)
        # In a summary, a column named `ok` holds no outcomes but their number.
        if matching([name], SUCCESSES) and len(np.unique(amounts)) > 10:
            yield f"counts in the column {name.text}", _Likeness.SPARSE
        # `completed` can name a time as well as a count.
        is_clock = name.is_time and not name.is_latency and (name.unit or not cells.str.contains(r"^\d{1,8}$").all())
        if column in used or len(amounts) <= half or is_row_number or is_clock:
            continue
        is_count = _OPERATIONS.fullmatch(name.stem) or _COUNT.fullmatch(name.stem)
        counts_operations = _OPERATION_RATE.fullmatch(name.stem) or (name.unit == 1e6 and is_count)
        if counts_operations or _RATE.fullmatch(name.stem):
            if amounts.mean() >= _LEAST_EXCESS * per_second:
                needed = _Likeness.NONE if counts_operations else _Likeness.GRID if has_details else _Likeness.SPARSE
                yield f"a far higher rate in the column {name.text}", needed
            elif amounts.mean() >= 2 * per_second:
                yield f"a higher rate in the column {name.text}", _Likeness.REGULAR
        elif _is_latency_statistic(name) or (is_count and amounts.mean() >= 2):
            # Spreadsheets often have a moving average next to the operations, but hardly a percentile.
            is_clear = _OPERATIONS.fullmatch(name.stem) or re.search(r"\d\d", name.text)
            needed = _Likeness.SPARSE if is_clear else _Likeness.GRID
            # A constant may be a setting, such as `num_requests`.
            yield f"the column {name.text}", _Likeness(needed + (cells.n_unique() == 1))
        elif _may_count(name, cells, has_outcomes):
            yield f"counts or rates in the column {name.text}", _Likeness.REGULAR


def _is_latency_statistic(name: Name) -> bool:
    """A statistic of something else, such as `max_tries`, may belong to one operation."""
    return _is_statistic(name) and bool(name.is_latency or name.unit or len(words_of(name.text)) == 1)


def _is_detail(name: Name) -> bool:
    return name.unit is None and any(map(_DETAIL.fullmatch, words_of(name.text)))


def _amounts(cells: pl.Series) -> pl.Series:
    """The whole part is enough, with any decimal mark; a mark between thousands only makes it larger."""
    return cells.str.replace(r"[.,](\d\d?|\d{4,})$", "").str.replace_all(r"\D", "").cast(pl.Float64, strict=False)


def _may_count(name: Name, cells: pl.Series, has_outcomes: bool) -> bool:
    """Whether a column that is not known as a rate or a count has numbers that could be such."""
    if not name.text or len(cells) < 3 or not cells.str.contains(r"^\d[\d.,'’\s]*[kKM]?$").all():
        return False
    if re.search(r"(?i)(/|per.?) ?(s|sec|second|min|minute)\b|throughput|\b[km]?(ops|[rqt]ps)\b", name.text):
        return True
    if has_outcomes or name.unit or name.is_latency or any(map(_ATTRIBUTE.fullmatch, words_of(name.text))):
        return False
    # A probe records settings, revisions and the numbers of nodes, which never fall or are small.
    amounts = _amounts(cells)
    return bool((amounts.diff() < 0).any()) and float(amounts.sum()) >= 10 * len(amounts)


def _is_statistic(name: Name) -> bool:
    words = words_of(name.text)
    # A last `min` that was read as the unit is no minimum.
    words = words[:-1] if name.unit else words
    return any(map(_STATISTIC.fullmatch, words)) or re.search(r"\d ?%", name.text) is not None


def _reject(table: Table, found: str, advice: str = "") -> NoReturn:
    raise TraceError(table.source, f"found {found}, expected a row for each operation{advice}")
