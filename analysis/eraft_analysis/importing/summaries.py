"""Recognises summaries and time series, whose rows are no operations."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import NoReturn

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.names import Name, words_of
from eraft_analysis.importing.recording import listed
from eraft_analysis.importing.table import Table
from eraft_analysis.importing.text import TextFile
from eraft_analysis.traces.load import Warn

_LOCUST = "the log of locust.contrib.csv_request_logger.CsvRequestLogger, since --csv writes only statistics"
_JMETER = "the CSV file of jmeter -l FILE"
_K6 = "the file of k6 run --out csv=FILE"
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
    (r"Details \(average, fastest, slowest\)", "hey's summary", "the output of hey -o csv"),
    (r"^Response time histogram:", "the summary of etcd's benchmark", _NONE.format("that tool")),
    (r"This is ApacheBench", "ApacheBench's summary", "the file of ab -g FILE"),
    (r'^"test","rps"|requests completed in [\d.]+ seconds', "redis-benchmark's summary", _NONE.format("that tool")),
)
_STATISTIC = re.compile(r"avg|average|mean|median|min|max|minimum|maximum|std|stdev|stddev|percentile|p\d\d+|\d\d+th")
#: The stems of columns that count operations, per second or per row.
_RATE = re.compile(
    r"(total|avg|mean)?(throughput|goodput|tput|[rqt]ps|iops|rate|(ops|operations|req|reqs|requests)(per)?(s|sec|second))"
)
_COUNT = re.compile(r"(total|num)?(count|n|ops|operations|reqs|requests|samples)|(op|ops|request|sample)count")
#: The words of columns that describe one operation, although their numbers look like counts.
_ATTRIBUTE = re.compile(
    r"(id|seq|sequence|index|key|value|byte|size|len|length|[kmg]i?b|status|code|thread|client|worker|conn|connection"
    r"|process|pid|vu|user|port|node|server|shard|group|term|revision|version|attempt|trie|retrie|ttl|seed|run)s?"
)
_TITLE = re.compile(
    r"(?i)\b(mean|average|avg|median|p\d\d)\b.*(latenc|response|\bper\b)|latenc.*\bper[ -](sec|min|interval)"
)
#: A time series has steps of at least this many microseconds, and at most this many rows for each.
_LEAST_STEP, _MOST_SERIES = 100_000, 20
#: At any times, a column of rates shows a summary if it is this many times the rate of the rows.
_LEAST_EXCESS = 10
_SAMPLE = 1000
_STATE_IT = "state it with --rows operations"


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


def check_series(table: Table, starts: pl.Series, used: set[int], has_outcomes: bool, warn: Warn) -> None:
    """Raises TraceError if the rows come at regular times, and a column or a title shows that each is many operations.

    Without such a sign, a time series looks like the operations of a probe, so it only warns.
    """
    first = starts.head(_SAMPLE)
    steps = first.unique().sort().diff().drop_nulls()
    step = steps.median()
    if not isinstance(step, float) or len(steps) < 2 or step < _LEAST_STEP:
        return
    if ((steps - step).abs() <= step / 10).sum() < 0.8 * len(steps):
        return
    rows = len(first) / (len(steps) + 1)
    unused = [index for index in range(len(table.names)) if index not in used]
    signs = [f"the column {table.names[index].text}" for index in unused if _is_aggregate(table, index, step, rows)]
    if rows <= _MOST_SERIES:
        titles = table.body.layout.titles if table.body else []
        signs += [f"the title {title[:60]!r}" for title in titles if _TITLE.search(title)]
        # A sampler's clock may jitter slightly.
        if ((steps - step).abs() <= step / 100).sum() >= 0.8 * len(steps):
            columns = [table.names[index].text for index in unused if _may_count(table, index)]
            signs += [f"counts or rates in the column {name}" for name in columns]
    pace = f"steps of {step / 1e6:.3g} s"
    if signs:
        _reject(table, f"a time series, with {pace} and {signs[0]}", f"; if each row is one, {_STATE_IT}")
    if rows <= _MOST_SERIES and not has_outcomes:
        warn(
            f"{table.source}: the times have regular {pace}, like a time series, but each row is read as one "
            f"operation; if the rows are means, all rates and percentiles are wrong; otherwise {_STATE_IT}"
        )


def check_rates(table: Table, starts: pl.Series, used: set[int]) -> None:
    """Raises TraceError if a column states a rate far above that of the rows, however they are spaced."""
    seconds = int(np.ptp(starts.to_numpy())) / 1e6
    if not seconds:
        return
    own = (len(starts) - 1) / seconds
    for index, name in enumerate(table.names):
        stated = _amounts(table.sample(index)).mean() if index not in used and _is_rate(name) else None
        if isinstance(stated, float) and stated >= _LEAST_EXCESS * own:
            found = f"a summary or a time series, with {own:.3g} rows per second but far more in the column {name.text}"
            _reject(table, found, f"; if each row is one, {_STATE_IT}")


def _is_rate(name: Name) -> bool:
    return bool(_RATE.fullmatch(name.stem) or (name.unit == 1e6 and _COUNT.fullmatch(name.stem)))


def _is_aggregate(table: Table, column: int, step: float, rows: float) -> bool:
    """Whether a column is named like a statistic, or like a rate or a count that exceeds the `rows` of each step."""
    name = table.names[column]
    is_rate = _is_rate(name)
    # A statistic of something else, such as `max_tries`, may belong to one operation.
    is_statistic = _is_statistic(name) and bool(name.is_latency or name.unit or len(words_of(name.text)) == 1)
    if not (is_rate or is_statistic or _COUNT.fullmatch(name.stem)):
        return False
    amount = _amounts(table.sample(column)).mean()
    if not isinstance(amount, float):
        return False
    is_many = amount * step / 1e6 >= 2 * rows if is_rate else amount >= 2
    return is_statistic or (is_many and rows <= _MOST_SERIES)


def _amounts(cells: pl.Series) -> pl.Series:
    """The whole part is enough, with any decimal mark; a mark between thousands only makes it larger."""
    return cells.str.replace(r"[.,](\d\d?|\d{4,})$", "").str.replace_all(r"\D", "").cast(pl.Float64, strict=False)


def _may_count(table: Table, column: int) -> bool:
    """Whether a column that is not known as a rate or a count has numbers that could be such."""
    name, cells = table.names[column], table.sample(column)
    is_rate = re.search(r"(?i)(/|per.?) ?(s|sec|second|min|minute)\b|throughput|\b[km]?(ops|[rqt]ps)\b", name.text)
    is_attribute = name.unit or name.is_latency or any(map(_ATTRIBUTE.fullmatch, words_of(name.text)))
    if not name.text or _RATE.fullmatch(name.stem) or (is_attribute and not is_rate):
        return False
    if len(cells) < 3 or not cells.str.contains(r"^\d[\d.,'’\s]*[kKM]?$").all():
        return False
    amounts = _amounts(cells)
    changes = amounts.diff().drop_nulls()
    # Rows may be numbered, and have further times.
    is_clock = (changes == 1).all() or (name.is_time and (changes > 0).all())
    return bool(is_rate) or (not is_clock and float(amounts.sum()) >= 2 * len(amounts))


def _is_statistic(name: Name) -> bool:
    words = words_of(name.text)
    # A last `min` that was read as the unit is no minimum.
    words = words[:-1] if name.unit else words
    return any(map(_STATISTIC.fullmatch, words)) or re.search(r"\d ?%", name.text) is not None


def _reject(table: Table, found: str, advice: str = "") -> NoReturn:
    raise TraceError(table.source, f"found {found}, expected a row for each operation{advice}")
