"""JSON objects as the rows of a table, whether they follow each other or are in a list, which an object may wrap."""

from __future__ import annotations

import json
import re
from array import array
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.tables.header import UNIT_COLUMNS, Name
from eraft_analysis.importing.tables.text import TextFile
from eraft_analysis.importing.tables.values import listed

_BETWEEN = re.compile(r"[\s,\[\]]*")
#: Only this many records are Python objects at a time.
_BATCH = 50_000
#: Numbers stay text, like the cells of other files.
_DECODER = json.JSONDecoder(parse_float=str, parse_int=str, parse_constant=str)


def is_json(head: str) -> bool:
    """Whether a file starts with an object, or with a list of them."""
    return re.match(r'\s*(\[\s*)?\{\s*"', head) is not None


def read(file: TextFile) -> tuple[pl.DataFrame, Sequence[int]]:
    """A column of text for each key, and the line of each record. Raises TraceError."""
    lines = array("Q")
    parts = []
    records = _records(file)
    while batch := list(islice(records, _BATCH)):
        lines.extend(line for line, _ in batch)
        keys = dict.fromkeys((key for _, cells in batch for key in cells), pl.String)
        parts.append(pl.from_dicts([cells for _, cells in batch], keys))
    return pl.concat(parts, how="diagonal"), lines


def _records(file: TextFile) -> Iterator[tuple[int, dict[str, str | None]]]:
    """Python's decoder names the line of an error, which that of polars does not."""
    text = file.path.read_text(encoding="utf-8")
    line, start, end = 1, 0, 0
    is_first = True
    while (between := _BETWEEN.match(text, end)) and between.end() < len(text):
        line += text.count("\n", start, between.end())
        start = between.end()
        try:
            record, end = _DECODER.raw_decode(text, start)
        except json.JSONDecodeError as error:
            raise TraceError(file.name, f"does not read as JSON: {error.msg}", line=error.lineno) from None
        if not isinstance(record, dict):
            raise TraceError(file.name, f"found {text[start:end][:60]}, expected a JSON object", line=line)
        is_whole = is_first and _BETWEEN.fullmatch(text, end)
        is_first = False
        for one in _unwrapped(file, record) if is_whole else [record]:
            yield line, dict(_cells(one))


def _unwrapped(file: TextFile, whole: Mapping[str, Any]) -> Iterable[Mapping[str, Any]]:
    """The records of a file such as `{"results": [...]}`. Of its other keys, only a unit applies to each."""
    lists = [key for key, value in whole.items() if isinstance(value, list) and set(map(type, value)) == {dict}]
    if len(lists) > 1:
        raise TraceError(file.name, f"found records in {listed(lists)}, expected one list of them")
    units = {key: value for key, value in whole.items() if Name.parse(key).stem in UNIT_COLUMNS}
    return (units | record for record in whole[lists[0]]) if lists else [whole]


def _cells(record: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, str | None]]:
    """The keys of an inner object are columns too, such as `timing.start`."""
    for key, value in record.items():
        if value is None or isinstance(value, str):
            yield prefix + key, value
        elif isinstance(value, dict):
            # An `error` that is an object must not look like none.
            yield prefix + key, "object" if value else None
            yield from _cells(value, f"{prefix}{key}.")
        else:
            yield prefix + key, None if value == [] else json.dumps(value)
