"""The numbers in a table's cells, with either decimal mark, marks between thousands, and units of time."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import NoReturn

import polars as pl

from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import UNITS
from eraft_analysis.importing.tables.table import ROW, Table

MARKS = {"point": ".", "comma": ","}
_OTHER = {".": ",", ",": "."}
_SUFFIX = r"\s*([nuµμm]?s)$"
_BLANK = r"['’ \u{a0}\u{202f}\u{2009}]"
#: These separators imply no decimal mark, since they are written in every locale.
_NEUTRAL = (";", "\t")


@dataclass(frozen=True)
class _Evidence:
    """What the cells of a column show; rows are the first of their kind, or None."""

    column: int
    #: By mark: a row that only this decimal mark explains, and one such as `1.234`, which both do.
    proofs: Mapping[str, int | None]
    doubts: Mapping[str, int | None]
    #: Whether a number such as `1.234,5` shows that thousands are marked.
    has_thousands: bool
    has_whole: bool


def quick(table: Table, columns: Sequence[int], stated: str | None, has_comma_times: bool) -> dict[int, pl.Expr] | None:
    """Conversions of numbers as plain as those of the first rows, null for others; None if those are not plain."""
    if any(table.first_values(column).str.contains(r"[^-+\d.,eE]").any() for column in columns):
        return None
    found = _evidence(table, table.head, columns)
    proven = {mark for one in found for mark, row in one.proofs.items() if row is not None} | {stated} - {None}
    if len(proven) > 1:
        return None
    mark = next(iter(proven), None) or _implied(table, has_comma_times)
    values = {}
    for one in found:
        cells = pl.col(str(one.column))
        number = (cells.str.replace(",", ".", literal=True) if mark == "," else cells).cast(pl.Float64, strict=False)
        if proven:
            values[one.column] = pl.when(~cells.str.contains(".", literal=True)).then(number) if mark == "," else number
        elif mark is None or one.has_whole:
            values[one.column] = cells.cast(pl.Int64, strict=False).cast(pl.Float64)
        else:
            values[one.column] = pl.when(cells.str.contains(mark, literal=True)).then(number)
    return values


def decimal_mark(table: Table, columns: Sequence[int], stated: str | None, has_comma_times: bool) -> str:
    """The one mark of these columns; raises AnalysisError if they have both, or if `1.234` could be either number."""
    found = _evidence(table, table.rows, columns)
    proofs = sorted((row, one.column, mark) for one in found for mark, row in one.proofs.items() if row is not None)
    mark = stated or (proofs[0][2] if proofs else _implied(table, has_comma_times))
    for row, column, proven in proofs:
        if proven != mark:
            source = "--decimal-mark" if stated else f"{table.cell(*proofs[0][:2])!r} in {table.place(proofs[0][0])}"
            raise table.error(row, column, f"the decimal mark of {source}")
    if stated:
        return stated
    for one in found:
        for doubted, first in sorted(one.doubts.items()):
            if proofs:
                is_clear = doubted == mark or any(other.has_thousands for other in found)
            else:
                # A program writes three decimals in every row, and a spreadsheet marks only numbers from 1,000.
                is_clear = doubted == mark and not one.has_whole
            if first is not None and not is_clear:
                _reject(table, first, one.column, doubted)
    return mark or "."


def value(table: Table, column: int, mark: str) -> tuple[pl.Expr, float | None]:
    """A column's numbers, null where a cell is none, and the microseconds of their unit if the cells have units."""
    text = table.value(column)
    number = parsed(_digits(text), mark)
    if table.first_values(column).str.contains(rf"\d{_SUFFIX}").any():
        return number * text.str.extract(_SUFFIX).str.replace("[µμ]", "u").replace_strict(UNITS, default=None), 1
    return pl.when(~text.str.contains(_SUFFIX)).then(number), None


def parsed(digits: pl.Expr, mark: str) -> pl.Expr:
    """The numbers that have this decimal mark and no unit; null for other texts."""
    plain = digits.str.replace_all(f"[{_OTHER[mark]}]|{_BLANK}", "").str.replace(",", ".", literal=True)
    return pl.when(digits.str.contains(_number(mark))).then(plain.cast(pl.Float64, strict=False))


def _reject(table: Table, row: int, column: int, mark: str) -> NoReturn:
    expected = f"a number that shows whether '{mark}' marks thousands or decimals, or --decimal-mark point or comma"
    choices = [Choice("--decimal-mark", word, f"if 1{MARKS[word]}5 is one and a half") for word in MARKS]
    raise AmbiguityError(table.error(row, column, expected), choices)


def _implied(table: Table, has_comma_times: bool) -> str | None:
    """The decimal mark if no number shows it. Some loggers write a comma into times whatever their numbers have."""
    return None if table.separator in _NEUTRAL or has_comma_times else "."


def _digits(text: pl.Expr) -> pl.Expr:
    return text.str.replace(_SUFFIX, "").str.replace("−", "-", literal=True)


def _number(mark: str) -> str:
    """With this decimal mark, and perhaps the other one or blanks between thousands."""
    groups = rf"[1-9]\d{{0,2}}(([{_OTHER[mark]}]\d{{3}})+|({_BLANK}\d{{3}})+)"
    return rf"^[+-]?(({groups}|\d+)([{mark}]\d*)?|[{mark}]\d+|\d*[{mark}]?\d+[eE][+-]?\d+)$"


def _evidence(table: Table, rows: pl.LazyFrame, columns: Sequence[int]) -> list[_Evidence]:
    rows = rows.select(ROW, *(_digits(table.value(column)).alias(str(column)) for column in columns))
    rows = rows.with_columns(
        pl.col(str(column)).str.contains(_number(mark)).alias(f"{column}{mark}")
        for column in columns
        for mark in _OTHER
    )
    facts = {}
    for column in columns:
        cells, is_either = pl.col(str(column)), pl.col(f"{column}.") & pl.col(f"{column},")
        has = {mark: cells.str.contains(mark, literal=True) for mark in _OTHER}
        for mark in _OTHER:
            facts[f"proof{column}{mark}"] = pl.when(pl.col(f"{column}{mark}") & ~is_either).then(ROW).min()
            facts[f"doubt{column}{mark}"] = pl.when(is_either & has[mark]).then(ROW).min()
        facts[f"thousands{column}"] = cells.str.contains(r"[.,]\d{3}[.,]").any()
        facts[f"whole{column}"] = (is_either & ~has["."] & ~has[","]).any()
    found = table.collect(rows.select(**facts)).row(0, named=True)
    return [
        _Evidence(
            column,
            {mark: found[f"proof{column}{mark}"] for mark in _OTHER},
            {mark: found[f"doubt{column}{mark}"] for mark in _OTHER},
            found[f"thousands{column}"],
            found[f"whole{column}"],
        )
        for column in columns
    ]
