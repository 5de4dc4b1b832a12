"""Reads one trace file under its schema.

The quick way is polars' reader. Only when that fails, or when a value is not what the schema allows, is the file
gone through row by row, to say which line and which column is wrong.
"""

from __future__ import annotations

import csv
import io
import math
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TextIO

import polars as pl
from polars.exceptions import PolarsError

from eraft_analysis.errors import TraceError
from eraft_analysis.traces.resaved import as_written, has_blank_rows, is_as_written
from eraft_analysis.traces.schema import COUNT, NUMBER, TEXT, Column, Schema

Warn = Callable[[str], None]


def read_trace(
    path: Path, schema: Schema, warn: Warn, columns: list[str] | None = None, is_compact: bool = False
) -> pl.DataFrame:
    """Read the named columns (all when None) of a trace; no rows when the file is absent or ends before its first row.

    A file that a spreadsheet saved again, with a byte order mark, UTF-16, semicolons, tabs, decimal commas, quotes or
    CRLF, reads as well, and so does one that pandas saved. One of an earlier version has no values in columns that
    were added later. A compact frame has categories in place of texts.

    A last line without its line feed was cut off while being written: it is left out, and `warn` is told.
    Raises TraceError when the file cannot be read or a field is not what the schema says.
    """
    wanted = schema.select(columns)
    types = {column.name: pl.Categorical if is_compact and column.type is TEXT else column.type for column in wanted}
    source = _source(path, schema, warn)
    if source is None:
        return pl.DataFrame(schema=types)
    header = _header(path, source, schema)
    every = {name: types.get(name, pl.String) for name in header}
    present = tuple(column for column in wanted if column.name in every)
    names = [column.name for column in present]
    try:
        # Without any column polars would read all of them.
        frame = _parsed(source, every, names or header[:1])
    except PolarsError as error:
        reason = _locate(path, source, [column for column in schema.columns if column.name in every])
        raise reason or TraceError(path, f"does not read as CSV: {error}") from error
    if not _acceptable(frame, present):
        raise _locate(path, source, present) or TraceError(path, "holds a value that its schema does not allow")
    missing = [pl.lit(None, column.type).alias(column.name) for column in wanted if column not in present]
    return frame.with_columns(missing).select(list(types))


def _parsed(source: Path | bytes, types: Mapping[str, type[pl.DataType]], names: list[str]) -> pl.DataFrame:
    # A path is no pattern, and its `~` no home directory.
    source = source.absolute() if isinstance(source, Path) else source
    try:
        return pl.read_csv(source, schema=types, columns=names, glob=False)
    except PolarsError:
        # pandas writes the counts of a column with empty fields as `7.0`.
        counts = [name for name in names if types[name] is COUNT]
        rows = pl.read_csv(source, schema={**types, **dict.fromkeys(counts, TEXT)}, columns=names, glob=False)
        return rows.with_columns(pl.col(name).str.strip_suffix(".0").cast(COUNT) for name in counts)


def _source(path: Path, schema: Schema, warn: Warn) -> Path | bytes | None:
    """Give what polars can read: the file itself, or its complete lines; None when there is not even a header."""
    try:
        with path.open("rb") as file:
            size = file.seek(0, io.SEEK_END)
            if size == 0:
                warn(f"{path.name} is empty: it was cut off before its header")
                return None
            file.seek(0)
            is_written = is_as_written(file.readline()) and not has_blank_rows(file)
            file.seek(size - 1)
            if is_written and file.read(1) == b"\n":
                return path
            file.seek(0)
            data = file.read()
    except FileNotFoundError:
        return None
    except OSError as error:
        raise TraceError(path, f"cannot be read: {error.strerror}") from error
    if not is_written:
        data = _restored(path, data, schema)
    end = data.rfind(b"\n") + 1
    if end == 0:
        warn(f"{path.name} was cut off in its header")
        return None
    if end < len(data):
        last = data.count(b"\n") + 1
        warn(f"{path.name} was cut off: its last line, {last}, is incomplete and left out")
    return data[:end]


def _restored(path: Path, data: bytes, schema: Schema) -> bytes:
    """Bring what a spreadsheet saved back into the form in which it was written."""
    try:
        return as_written(data, {column.name for column in schema.columns if column.type is NUMBER})
    except UnicodeDecodeError as error:
        line = data[: error.start].count(b"\n") + 1
        raise TraceError(path, f"is neither UTF-8 nor UTF-16: {error.reason}", line=line) from error
    except csv.Error as error:
        raise TraceError(path, str(error)) from error


def _open(source: Path | bytes) -> TextIO:
    if isinstance(source, bytes):
        return io.TextIOWrapper(io.BytesIO(source), encoding="utf-8", newline="")
    return source.open(encoding="utf-8", newline="")


def _header(path: Path, source: Path | bytes, schema: Schema) -> list[str]:
    """Read the names in the header and check them against the schema."""
    with io.BytesIO(source) if isinstance(source, bytes) else source.open("rb") as file:
        header = next(csv.reader([file.readline().decode().rstrip("\n")]), [])
    for column in schema.columns:
        if column.name not in header and not column.added:
            raise TraceError(path, "is missing from the header", line=1, column=column.name)
    for name in header:
        if header.count(name) > 1:
            raise TraceError(path, "appears twice in the header", line=1, column=name)
    return header


def _acceptable(frame: pl.DataFrame, columns: Sequence[Column]) -> bool:
    """Tell whether every value is one that the schema allows."""
    checks = []
    for column in columns:
        cell = pl.col(column.name)
        if not column.optional:
            checks.append(cell.is_not_null().all())
        if column.type is NUMBER:
            checks.append(cell.is_finite().all())
        if column.values:
            checks.append(cell.is_in(column.values).all())
    return not checks or all(frame.select(check.alias(str(number)) for number, check in enumerate(checks)).row(0))


def _locate(path: Path, source: Path | bytes, columns: Sequence[Column]) -> TraceError | None:
    """Find the first field that is wrong, going through the file row by row."""
    try:
        with _open(source) as file:
            rows = csv.reader(file, strict=True)
            header = next(rows)
            places = [(header.index(column.name), column) for column in columns]
            for row in rows:
                if len(row) != len(header):
                    reason = f"{len(row)} fields where the header names {len(header)}"
                    return TraceError(path, reason, line=rows.line_num)
                for place, column in places:
                    fault = _fault(row[place], column)
                    if fault:
                        return TraceError(path, fault, line=rows.line_num, column=column.name)
    except UnicodeDecodeError as error:
        return TraceError(path, f"is not UTF-8 after line {rows.line_num}: {error.reason}")
    except csv.Error as error:
        return TraceError(path, str(error), line=rows.line_num)
    return None


def _fault(field: str, column: Column) -> str | None:
    """Say what is wrong with a field; None when it is as the schema says."""
    if field == "":
        return None if column.optional else "is empty"
    if column.values and field not in column.values:
        return f"{field!r} is none of {', '.join(column.values)}"
    if column.type is NUMBER:
        try:
            finite = math.isfinite(float(field))
        except ValueError:
            finite = False
        return None if finite else f"{field!r} is not a number"
    if column.type is COUNT and not (field.isascii() and field.removesuffix(".0").isdigit()):
        return f"{field!r} is not a count"
    return None
