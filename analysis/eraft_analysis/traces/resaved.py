"""Traces that a spreadsheet saved again, brought back into the form in which eraft writes them."""

from __future__ import annotations

import codecs
import csv
import io
import mmap
import re
from collections.abc import Collection
from typing import BinaryIO

#: How a header looks that eraft wrote: names and keys with commas between them and a line feed behind them. pandas
#: puts an unnamed index before them.
_WRITTEN = re.compile(rb",?[\w.\[\]-]+(,[\w.\[\]-]+)*\n?\Z")
_BLANK_ROW = re.compile(rb"\n[,\s]*\n")
_DECIMAL_COMMA = re.compile(r"[+-]?\d*,\d+([eE][+-]?\d+)?")


def is_as_written(header: bytes) -> bool:
    """Tell whether the first line of a trace is as eraft writes it."""
    return _WRITTEN.match(header) is not None


def has_blank_rows(file: BinaryIO) -> bool:
    """Tell whether a file that is not empty has a row without any value."""
    with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return _BLANK_ROW.search(content) is not None


def as_written(data: bytes, numbers: Collection[str] | None = None) -> bytes:
    """Give a trace with commas, LF, UTF-8, and a decimal point in the columns that hold `numbers`, or in all.

    Raises UnicodeDecodeError and csv.Error where the file is no table.
    """
    text = _decoded(data)
    header = text.split("\n", 1)[0]
    separator = next((mark for mark in header if mark in ",;\t|"), ",")
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    names: list[str] = []
    for row in csv.reader(io.StringIO(text, newline=""), delimiter=separator, strict=True):
        fields = [field.strip() for field in row]
        # A spreadsheet puts separators behind the last column, and rows of them below the last row.
        while fields and not fields[-1] and len(fields) > len(names):
            fields.pop()
        if any(fields):
            names = names or fields
            writer.writerow(
                _with_point(field) if numbers is None or name in numbers else field
                for name, field in zip(names + [""] * len(fields), fields, strict=False)
            )
    return output.getvalue().encode()


def _decoded(data: bytes) -> str:
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        text = data.decode("utf-16")
    elif b"\0" in data[:2]:
        text = data.decode("utf-16-be" if data[0] == 0 else "utf-16-le")
    else:
        text = data.decode("utf-8-sig")
    return text.replace("\r\n", "\n").replace("\r", "\n")


def _with_point(field: str) -> str:
    return field.replace(",", ".") if _DECIMAL_COMMA.fullmatch(field) else field
