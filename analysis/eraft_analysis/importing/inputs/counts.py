"""Instance counts: a table, or the JSON of skypilot-org/spot-traces."""

from __future__ import annotations

import re

from eraft_analysis.importing.inputs import clock
from eraft_analysis.importing.inputs.options import SECOND
from eraft_analysis.importing.inputs.sheet import Sheet, named
from eraft_analysis.importing.inputs.trace import Request, Trace, listing, stepped

_HEADER = "at_s,count"
_MOST = 1_000_000
_EXPECTED = f"a whole number in 0 ... {_MOST}"
_COUNT = named("count", "instances", "nodes")
#: The names of Bamboo's files. The group is that of those in seconds; the others count hours.
BAMBOO = re.compile(r"aws-spot-instances-(?:(g4dn-.*\d)|.*)\.csv")


def read(request: Request) -> Trace:
    """The last row is where a trace that repeats starts again."""
    steps = _probes(request) if request.sources[0].keys & {"gap_seconds", "data"} else _table(request)
    if request.is_for_spec:
        return listing(_HEADER, list(dict(steps).items()), str)
    return stepped(_HEADER, steps, steps[-1][0] or None, str, request.options)


def _probes(request: Request) -> list[tuple[int, int]]:
    """Reads `{"metadata": {"gap_seconds": 600}, "data": [4, 3, 0]}`: a count for each gap."""
    request.options.reject(("time_column", "value_column"), "JSON")
    if request.options.unit not in (None, "seconds"):
        request.warn(f"found gap_seconds in {request.name}, so the unit {request.options.unit} is not used")
    with request.sources[0].objects("metadata with gap_seconds, and data") as objects:
        trace, *others = objects
        gap, counts = trace["metadata"]["gap_seconds"], trace["data"]
        if others or not counts:
            raise ValueError("found no value in data, or several objects, expected one list of counts")
        if not 1 <= gap <= 86_400:
            raise ValueError(f"found gap_seconds {gap}, expected seconds in 1 ... 86400")
        for number, count in enumerate(counts, 1):
            if not (0 <= count <= _MOST and abs(count - round(count)) < 1e-9):
                raise ValueError(f"found {count} as value {number}, expected {_EXPECTED}")
    return [(number * round(gap * SECOND), round(count)) for number, count in enumerate([*counts, counts[-1]])]


def _table(request: Request) -> list[tuple[int, int]]:
    """Without a header, the columns are a time and a count, as Bamboo and Parcae publish them."""
    options = request.options
    sheet = Sheet.open(request.sources[0], clock.needed(options, _COUNT), options, request.warn)
    time = sheet.find(clock.find_time, options.time_column, "--time-column")
    value = sheet.find(_COUNT, options.value_column, "--value-column")
    unit = options.unit
    if not sheet.has_header and time is None and value is None and len(sheet.names) == 2:
        bamboo = BAMBOO.fullmatch(request.sources[0].name.name)
        time, value, unit = 0, 1, unit or ("seconds" if bamboo and bamboo[1] else None)
    if time is None or value is None:
        raise sheet.missing("at_s or timestamp, and count")
    sheet.note_unused([time, value, sheet.unit_column])
    times = clock.read(sheet, time, [value], unit)
    counts = sheet.numbers(value, times.mark, (), _EXPECTED, sheet.unit_column)["number"]
    # A computed count may have the rounding error of a float.
    sheet.require(counts.is_between(0, _MOST) & ((counts - counts.round()).abs() < 1e-9), value, _EXPECTED)
    return [(at, round(counts[index])) for at, index in clock.in_order(sheet, time, times, value, may_repeat=True)]
