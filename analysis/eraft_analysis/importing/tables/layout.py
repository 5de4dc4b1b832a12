"""Finds a table's separator, header and first row in the first lines of a file."""

from __future__ import annotations

import io
import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain, islice, repeat

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.tables import records
from eraft_analysis.importing.tables.header import Name, unit_in
from eraft_analysis.importing.tables.tally import Skip
from eraft_analysis.importing.tables.text import TextFile

#: Those that are rarely part of a cell come first.
_SEPARATORS = (";", "\t", "|", ",", " ")
#: Titles and notes may come before the header.
_MOST_TITLES = 50
_MOST_RECORDS = 200
#: A number, perhaps with a unit, or a time.
VALUE = re.compile(r"[-+−]?[.,]?\d[\d.,'’\s]*([eE][-+]?\d+)?\s*([nuµμm]?s)?|(\d|[A-Z][a-z]{2} \d).*\d:\d\d.*")
_RATE = re.compile(r"[(\[]?[\w$€]* ?/ ?(s|min|h)[)\]]?")
_RULE = re.compile(r"[-=+:|\s]*(--|==)[-=+:|\s]*")
_SPREADSHEET_ERROR = re.compile(r"#(N/A|NV|[A-Z/0]+[!?])|#{3,}")


@dataclass(frozen=True)
class Wanted:
    """What the caller knows of the table that it looks for."""

    #: Whether these are its names. A title can look like a header too.
    is_header: Callable[[Sequence[Name]], bool]
    #: Whether a column is often empty, so that rows may end before it.
    is_optional: Callable[[Name], bool] = lambda _: False


@dataclass(frozen=True)
class _Record:
    #: Counted from 1.
    line: int
    text: str
    fields: list[str]
    #: Why it is neither a row nor a title, if it is not.
    skip: Skip | None

    @property
    def width(self) -> int:
        """Without empty fields at the end."""
        return max((index + 1 for index, field in enumerate(self.fields) if field), default=0)

    @property
    def values(self) -> set[int]:
        """The indices of its numbers and times."""
        return {index for index, field in enumerate(self.fields) if VALUE.fullmatch(field)}

    @property
    def unquoted(self) -> str:
        return re.sub(r'"[^"]*("|$)', "", self.text)

    @property
    def is_row(self) -> bool:
        return self.skip is None and len(self.fields) > 1 and bool(self.values)

    @property
    def is_units(self) -> bool:
        """Whether it is like `s,ms,`, `[s],[ms],[-]` or `,req/s`."""
        has_digit = any(re.search(r"\d", field.replace("1/", "/")) for field in self.fields)
        has_rate = not has_digit and any(map(_RATE.fullmatch, self.fields))
        has_none = set(self.fields) <= {"", "-", "[-]"}
        return not self.values and (has_rate or has_none or any(map(unit_in, self.fields)))


@dataclass(frozen=True)
class Layout:
    """Where a table is in its file."""

    separator: str
    #: The numbers of the columns if there is no header.
    names: Sequence[Name]
    #: The header as it is written, since joined files repeat it.
    header: str | None
    #: What the lines above the first row are.
    above: Counter[Skip]
    #: The most fields of the first rows, empty ones included.
    fields: int
    #: The fields that every row needs. With spaces, an empty cell would shift the following ones unseen.
    least: int
    #: The titles and comments above the first row.
    titles: Sequence[str]
    #: Whether the first column has numbers or times, and so no labels such as `#1`.
    starts_with_value: bool


def skip_of(fields: Sequence[str], starts_with_value: bool = False) -> Skip | None:
    """Why a record is no row, if it is not."""
    if not any(fields):
        return Skip.BLANK
    first, *rest = fields
    if first.startswith("```") and not any(rest):
        return Skip.FENCE
    if not first.startswith("#") or (_SPREADSHEET_ERROR.fullmatch(first) and any(rest)):
        return None
    # A label such as `#1` starts no comment.
    is_label = not starts_with_value and first[1:2].strip("# ") and any(map(VALUE.fullmatch, rest))
    return None if is_label else Skip.COMMENT


def is_other_header(comment: list[str], layout: Layout, wanted: Wanted) -> bool:
    """Whether a comment's fields name the columns anew, in other places or units."""
    header = _as_header(_Record(0, "", comment, Skip.COMMENT), layout.separator)
    names = [Name.parse(field) for field in header.fields if field]
    found = [(name.stem, name.unit) for name in names]
    expected = [(name.stem, name.unit) for name in layout.names if name.text]
    if layout.header is None or header.values or len(found) != len(expected) or found == expected:
        return False
    return not dict(found).keys().isdisjoint(dict(expected)) and wanted.is_header(names)


def detect(file: TextFile, wanted: Wanted) -> Layout:
    """The table that is wanted, or else the first one; raises TraceError if there is none."""
    head = file.head
    by_separator = {separator: list(islice(records_of(head, separator), _MOST_RECORDS)) for separator in _SEPARATORS}
    candidates = [
        (_rank(header, found, separator), separator, header)
        for separator, found in by_separator.items()
        for header in _headers(found, separator, wanted)
    ]
    header: _Record | None
    if candidates:
        _, separator, header = min(candidates, key=lambda candidate: candidate[0])
    else:
        separator = _separator(file, by_separator)
        header = _any_header(by_separator[separator])
    return _layout(file, separator, header, by_separator[separator], wanted)


def records_of(head: str, separator: str) -> Iterator[_Record]:
    """All but the blank ones."""
    lines, number = io.StringIO(head, newline=None), 0
    for text in lines:
        number, place = number + 1, lines.tell()
        try:
            fields, taken = records.split(text, lines, separator)
        except records.QuoteError:
            # It may be a title, or the separator a wrong one. A row's quotes are checked when all rows are read.
            fields, taken = records.split(text.replace('"', ""), lines, separator)
            lines.seek(place)
        if (skip := Skip.RULE if _RULE.fullmatch(text) else skip_of(fields)) != Skip.BLANK:
            yield _Record(number, text.rstrip("\n"), fields, skip)
        number += taken


def _as_header(record: _Record, separator: str) -> _Record:
    """Without the mark of a comment, and with each unit in the field of its name."""
    fields = [record.fields[0].lstrip("# "), *record.fields[1:]]
    if separator == " ":
        words, fields = [field for index, field in enumerate(fields) if field or index], []
        for word in words:
            if fields and word.startswith(("(", "[")):
                fields[-1] += f" {word}"
            else:
                fields.append(word)
    return replace(record, fields=fields)


def _below(header: _Record, found: Sequence[_Record]) -> list[_Record]:
    return [one for one in found if one.line > header.line and one.skip is None and one.text != header.text]


def _headers(found: Sequence[_Record], separator: str, wanted: Wanted) -> Iterator[_Record]:
    titles = 0
    for record in found:
        if (titles := titles + (record.skip is None)) > _MOST_TITLES + 1:
            return
        header = _as_header(record, separator)
        if header.width < 2 or (separator == " " and re.search(r"[,;|]", record.text)):
            continue
        # The labels of a row can be names too, such as `start` and `end`.
        is_row = header.values and any(header.values == one.values for one in _below(header, found)[:1])
        if not is_row and wanted.is_header([Name.parse(field) for field in header.fields]):
            yield header


def _rank(header: _Record, found: Sequence[_Record], separator: str) -> tuple[int, ...]:
    """A title can have the words of a header, but no rows follow it."""
    below = [one for one in _below(header, found) if not one.is_units][:2]
    strays = sum(2 - place for place, one in enumerate(below) if not one.is_row) if below else 3
    return strays, header.skip is not None, separator == " ", header.line, -header.width


def _separator(file: TextFile, by_separator: dict[str, list[_Record]]) -> str:
    """The first one that most of the lines have."""
    for separator, found in by_separator.items():
        lines = [one for one in found if one.skip is None]
        rows = sum(one.is_row and separator in one.unquoted for one in lines)
        if rows and 2 * rows >= len(lines) - 1 and not (separator == "," and _has_decimal_commas(by_separator[" "])):
            return separator
    # A header alone, or rows without any number.
    for separator, found in by_separator.items():
        if any(one.width > 1 for one in found if one.skip is None):
            return separator
    raise TraceError(file.name, "found no table, expected a header and rows with at least two columns")


def _has_decimal_commas(spaced: Sequence[_Record]) -> bool:
    """Whether spaces separate the values, and commas stand only within them."""
    rows = [one for one in spaced if one.is_row]
    return bool(rows) and all(
        len(one.values) > 1 and not re.search(r"(?<!\d),|,(?!\d)|,\d*[.,]|\.\d*,", one.unquoted) for one in rows
    )


def _any_header(found: Sequence[_Record]) -> _Record | None:
    """The line above the first row, if it has a name for each column."""
    lines = [one for one in found if one.skip is None]
    lines = [one for place, one in enumerate(lines) if place == 0 or not one.is_units]
    first = next((place for place, one in enumerate(lines) if one.is_row), None)
    if first is None:
        return max(lines, key=lambda one: one.width)
    return lines[first - 1] if first and lines[first - 1].width > max(lines[first].values) else None


def _layout(file: TextFile, separator: str, header: _Record | None, found: Sequence[_Record], wanted: Wanted) -> Layout:
    units = None
    if header is None:
        first = next(one for one in found if one.is_row)
        rows = [one for one in found if one.line >= first.line and one.skip is None]
        # Text may follow in some rows, such as an error. A further number may be the decimals after a comma.
        width = max(len(one.fields) for one in rows if one is first or len(one.fields) - 1 not in one.values)
        texts = [str(index + 1) for index in range(width)]
    else:
        rows, texts = _below(header, found), header.fields[: header.width]
        # Between spaces, an empty cell would move a unit to another column.
        if rows and rows[0].is_units and (separator != " " or rows[0].width == len(texts)):
            units = rows.pop(0)
        if rows and rows[0].width == len(texts) + 1 and re.match(r'"\d+"', rows[0].text) and '""' not in rows[0].text:
            # R writes quoted row numbers without a name.
            texts = ["", *texts] if rows[0].text.count('"') < 2 * len(rows[0].fields) else texts
        for one in found:
            if rows and one.line < header.line and one.is_row and len(one.values) > 1 and one.values == rows[0].values:
                reason = f"found a row above the header on line {header.line}, expected the header first"
                raise TraceError(file.name, reason, line=one.line)
    names = [Name.parse(text) for text in texts]
    if header and units:
        # Neither line has a cell above R's row numbers.
        names[len(names) - header.width :] = _with_units(file, names[len(names) - header.width :], units)
    start = rows[0].line if rows else max(one.line for one in found) + 1
    above = Counter(
        Skip.HEADER if header and one.text == header.text else Skip.UNITS if one is units else one.skip or Skip.TITLE
        for one in found
        if one.line < start
    )
    above[Skip.BLANK] += start - 1 - above.total()
    last = [len(names) - 1 in one.values for one in rows if one.width == len(names)]
    is_optional = wanted.is_optional(names[-1]) or (bool(last) and not any(last))
    least = len(names) - is_optional if separator == " " else 0
    fields = max([len(names), *(len(one.fields) for one in rows)])
    headers = [one.text for one in (header, units) if one]
    titles = [one.text for one in found if one.line < start and one.text not in headers]
    starts_with_value = any(0 in one.values for one in rows)
    return Layout(separator, names, header.text if header else None, +above, fields, least, titles, starts_with_value)


def _with_units(file: TextFile, names: Sequence[Name], units: _Record) -> Iterator[Name]:
    for name, cell in zip(names, chain(units.fields, repeat("")), strict=False):
        unit = unit_in(cell)
        if unit and name.unit and unit != name.unit:
            raise TraceError(file.name, f"found {cell!r}, expected the unit of the name", units.line, name.text)
        yield replace(name, unit=unit or name.unit, below=cell.strip("()[] "))
