"""Recognises summaries and time series, whose rows are no operations, by their titles and the names of columns."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.names import is_latency
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import Name, words_of
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.text import TextFile
from eraft_analysis.importing.tables.values import listed

_LOCUST = "the log of locust.contrib.csv_request_logger.CsvRequestLogger, since --csv writes only statistics"
_JMETER = "the CSV file of jmeter -l FILE"
_K6 = "the file of k6 run --out csv=FILE"
_AB = (
    "the file of ab -g FILE, with --time-column seconds --times start --latency-column ttime --latency-unit ms "
    "--outcome-column none"
)
_HEY = "hey -o csv, which omits failed connections, with --unit s --times start --latency-unit s"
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
    (r"Details \(average, fastest, slowest\)", "hey's summary", _HEY),
    (r"^Response time histogram:", "the summary of etcd's benchmark", _NONE.format("that tool")),
    (r"This is ApacheBench", "ApacheBench's summary", _AB),
    (r'^"test","rps"|requests completed in [\d.]+ seconds', "redis-benchmark's summary", _NONE.format("that tool")),
)
_STATISTIC = re.compile(r"avg|average|mean|median|min|max|minimum|maximum|std|stdev|stddev|percentile|p\d\d+|\d\d+th")
#: The stems of columns that count operations, per second or per row.
_COUNT = re.compile(
    r"(total|avg|mean|num|n)?"
    r"([rqt]ps|iops|throughput|goodput|tput|count|cnt|(op|ops|request|sample)count|req(per)?(s|sec|second)"
    r"|(ops|operations|reqs|requests|samples|commits|transactions|successes|reads|writes)((per)?(s|sec|second))?)"
)
_TITLE = re.compile(
    r"(?i)\b(mean|average|avg|median|p\d\d)\b.*(latenc|response|\bper\b)|latenc.*\bper[ -](sec|min|interval)"
)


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
        raise _error(table, f"the statistics {listed([name.text for name in names])}")


def reject_intervals(table: Table, used: Collection[int]) -> None:
    """Raises AmbiguityError if a title or another column says that a row may stand for many operations."""
    titles = table.body.layout.titles if table.body else []
    unused = [name for index, name in enumerate(table.names) if index not in used]
    signs = [f"the title {title[:60]!r}" for title in titles if _TITLE.search(title)]
    signs += [f"the column {name.text}" for name in unused if _counts_operations(name) or _is_of_latencies(name)]
    if signs:
        raise AmbiguityError(_error(table, signs[0]), [Choice("--rows", "operations", "if each row is one operation")])


def _counts_operations(name: Name) -> bool:
    # With a unit, `completed` is a time.
    is_count = _COUNT.fullmatch(name.stem) or (name.stem == "completed" and name.unit is None)
    return bool(is_count or re.search(r"(?i)\b[km]?(ops|req)/s", name.text))


def _is_of_latencies(name: Name) -> bool:
    """A statistic of something else, such as `max_tries`, may belong to one operation."""
    return _is_statistic(name) and bool(is_latency(name) or name.unit or len(words_of(name.text)) == 1)


def _is_statistic(name: Name) -> bool:
    words = words_of(name.text)
    # A last `min` that was read as the unit is no minimum.
    words = words[:-1] if name.unit else words
    return any(map(_STATISTIC.fullmatch, words)) or re.search(r"\d ?%", name.text) is not None


def _error(table: Table, sign: str) -> TraceError:
    return TraceError(table.source, f"found a summary or a time series, with {sign}, expected a row for each operation")
