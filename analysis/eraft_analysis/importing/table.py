"""A table with a header, from a file as people save it or from a data frame."""

from __future__ import annotations

import csv
import re
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import polars as pl
from polars.exceptions import PolarsError

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.names import Name, matching
from eraft_analysis.importing.recording import listed
from eraft_analysis.importing.text import TextFile

#: The column with a row's line in a file, or its position in a data frame.
ROW = "row"
_SEPARATORS = (",", ";", "\t", "|", " ")
#: Titles and notes may come before the header.
_MOST_TITLES = 50
_SAMPLE = 1000
_NUMBER = re.compile(r"[+-]?[\d.,]+([eE][+-]?\d+)?")
_MISSING = ["NA", "N/A", "n/a", "NaN", "nan", "null", "NULL", "None", "-"]


@dataclass(frozen=True)
class Table:
    """Columns go by their index, since their names are the user's and may be anything."""

    #: The file, or a name for the data frame.
    source: Path
    names: Sequence[Name]
    #: `ROW`, and the columns `0`, `1` and so on. Those of a file are text.
    rows: pl.LazyFrame
    #: The first of them, which are quick to read.
    head: pl.LazyFrame
    #: None for a data frame.
    separator: str | None

    @staticmethod
    def of_file(file: TextFile, scratch: Path, is_header: Callable[[Sequence[Name]], bool]) -> Table:
        """The table below the first line that `is_header`; if none is, that of the first line with the most fields."""
        lines = file.head.split("\n")[:_MOST_TITLES]
        candidates = [
            (number, separator, fields)
            for number, line in enumerate(lines)
            for separator in _SEPARATORS
            if len(fields := _fields(line.removeprefix("#"), separator)) > 1
            and (separator != " " or not re.search(r"[,;\t|]", line))
        ]
        if not candidates:
            raise TraceError(file.name, "found no table, expected a header and rows with at least two columns")
        named = next((one for one in candidates if is_header([Name.parse(field) for field in one[2]])), None)
        uncommented = [one for one in candidates if lines[one[0]][0] != "#"] or candidates
        number, separator, fields = named or max(uncommented, key=lambda one: len(one[2]))
        has_header = named is not None or not any(map(_NUMBER.fullmatch, fields))
        path = _with_tabs(file.path, scratch / "tabs") if separator == " " else file.path
        names = [Name.parse(field if has_header else str(index + 1)) for index, field in enumerate(fields)]
        rows, head = (_scan(path, number + has_header, separator, len(fields), most) for most in (None, _SAMPLE))
        return Table(file.name, names, rows, head, separator)

    @staticmethod
    def of_frame(frame: Any, name: str) -> Table:
        """The table of a data frame of polars or pandas."""
        if isinstance(frame, pl.LazyFrame):
            frame = frame.collect()
        if isinstance(frame, pl.DataFrame):
            columns = [(column.name, column) for column in frame]
        elif hasattr(frame, "reset_index") and hasattr(frame, "columns"):
            if frame.index.dtype.kind == "M" and frame.index.name is None:
                frame = frame.rename_axis("timestamp")
            frame = frame.reset_index(drop=not any(frame.index.names), allow_duplicates=True)
            columns = [(str(name), _from_pandas(column)) for name, column in frame.items()]
        else:
            raise AnalysisError(f"found a {type(frame).__name__}, expected a path or a data frame of polars or pandas")
        rows = pl.DataFrame([column.alias(str(index)) for index, (_, column) in enumerate(columns)])
        numbered = rows.lazy().with_row_index(ROW)
        return Table(Path(name), [Name.parse(text) for text, _ in columns], numbered, numbered.head(_SAMPLE), None)

    def column(self, groups: Sequence[Collection[str]], chosen: str | None, option: str) -> int | None:
        """The column that an option names or numbers, or else the one with a name of the groups, if any."""
        if chosen is None:
            return self.only(matching(self.names, groups), option)
        texts = [name.text for name in self.names]
        for same in ([text == chosen for text in texts], [text.lower() == chosen.lower() for text in texts]):
            if any(same):
                return self.only([index for index, is_same in enumerate(same) if is_same], option)
        if chosen.isdecimal() and 1 <= int(chosen) <= len(texts):
            return int(chosen) - 1
        if chosen == "none":
            return None
        raise TraceError(self.source, f"{option}: found no column {chosen}, expected one of {listed(texts, 20)}")

    def only(self, indices: Sequence[int], option: str) -> int | None:
        """The one candidate, if any; raises TraceError if there are several."""
        if len(indices) > 1:
            found = " and ".join(f"{self.names[index].text} ({index + 1})" for index in indices)
            raise TraceError(self.source, f"found the columns {found}, expected {option} to choose one")
        return indices[0] if indices else None

    def where(self, column: int, values: Sequence[str]) -> Table:
        """Only the rows with one of these values in a column."""
        rows = self.rows.filter(self.text(column).fill_null("").is_in(values))
        return replace(self, rows=rows, head=rows.head(_SAMPLE))

    def dtype(self, column: int) -> pl.DataType:
        """A column's type."""
        return self.rows.collect_schema()[str(column)]

    def text(self, column: int) -> pl.Expr:
        """A column's cells as text; null where one is empty."""
        cells = pl.col(str(column))
        text = (
            cells.dt.to_string("polars") if self.dtype(column) == pl.Duration else cells.cast(pl.String)
        ).str.strip_chars()
        return pl.when(text != "").then(text)

    def value(self, column: int) -> pl.Expr:
        """The same, and null also where a word stands for a missing value."""
        return pl.when(~self.text(column).is_in(_MISSING)).then(self.text(column))

    def sample(self, column: int) -> pl.Series:
        """The values in a column's first rows."""
        return self.collect(self.head.select(self.value(column))).to_series().drop_nulls()

    def categories(self, column: int) -> pl.Expr:
        """A column's cells as they are, in four bytes each."""
        text = pl.col(str(column)).cast(pl.String)
        # pandas turns a column of whole numbers into floats if one is missing.
        return (text.str.strip_suffix(".0") if self.dtype(column).is_float() else text).cast(pl.Categorical)

    def is_missing(self, column: int) -> pl.Expr:
        """Whether a cell has no value."""
        return (self.value(column) if self.dtype(column) == pl.String else pl.col(str(column))).is_null()

    def collect(self, query: pl.LazyFrame) -> pl.DataFrame:
        """Run a query on the rows; raises TraceError if the file is no CSV."""
        try:
            return query.collect(engine="streaming")
        except PolarsError as error:
            raise TraceError(self.source, f"does not read as CSV: {str(error).splitlines()[0]}") from error

    def error(self, row: int, column: int, expected: str) -> TraceError:
        """The error for a cell."""
        cell = self.collect(self.rows.filter(pl.col(ROW) == row).select(self.text(column))).item()
        reason = f"found {'nothing' if cell is None else repr(cell[:60])}, expected {expected}"
        if self.separator is None:
            return TraceError(self.source, f"row {row}: {reason}", column=self.names[column].text)
        return TraceError(self.source, reason, line=row, column=self.names[column].text)

    def select(self, **columns: pl.Expr) -> pl.DataFrame:
        """`ROW` and these columns; raises TraceError for a row that is too long, as with unquoted decimal commas."""
        is_long = pl.lit(False) if self.separator is None else self.text(len(self.names)).is_not_null()
        rows = self.collect(self.rows.select(ROW, is_long=is_long, **columns))
        if len(long := rows[ROW].filter(rows["is_long"])):
            raise TraceError(self.source, f"found more than the {len(self.names)} fields of the header", line=long[0])
        return rows.drop("is_long")


def _fields(line: str, separator: str) -> list[str]:
    if separator == " ":
        return line.split()
    try:
        fields = [field.strip() for field in next(csv.reader([line.strip("\r")], delimiter=separator), [])]
    except csv.Error:
        return []
    while fields and not fields[-1]:
        fields.pop()
    return fields


def _with_tabs(path: Path, copy: Path) -> Path:
    with path.open(encoding="utf-8") as source, copy.open("w", encoding="utf-8") as output:
        output.writelines("\t".join(line.split()) + "\n" for line in source)
    return copy


def _scan(path: Path, skipped: int, separator: str, count: int, most: int | None) -> pl.LazyFrame:
    """The rows with one more column than the header, without blank ones and comments."""
    columns = [str(index) for index in range(count + 1)]
    rows = pl.scan_csv(
        path,
        glob=False,
        has_header=False,
        skip_lines=skipped,
        n_rows=most,
        separator=separator.replace(" ", "\t"),
        schema=dict.fromkeys(columns, pl.String),
        missing_columns="insert",
        truncate_ragged_lines=True,
        raise_if_empty=False,
    ).with_row_index(ROW, skipped + 1)
    first = pl.col("0").str.strip_chars_start().fill_null("")
    has_more = pl.any_horizontal(pl.col(columns[1:]).str.len_bytes() > 0).fill_null(False)
    # A label such as `#1` starts no comment.
    is_comment = first.str.starts_with("# ") | (first.str.starts_with("#") & ~has_more)
    return rows.filter(~is_comment & ((first != "") | has_more))


def _from_pandas(column: Any) -> pl.Series:
    """Without pyarrow, which `polars.from_pandas` would need."""
    if column.dtype.kind == "M" and column.dt.tz is not None:
        column = column.dt.tz_convert("UTC").dt.tz_localize(None)
    if column.dtype.kind in "Mm":
        return pl.Series(column.dt.as_unit("ns").to_numpy())
    if column.dtype.kind == "f" or (column.dtype.kind in "iu" and column.hasnans):
        return pl.Series(column.to_numpy(float, na_value=float("nan"))).fill_nan(None)
    if column.dtype.kind in "iu":
        return pl.Series(column.to_numpy("int64"))
    codes, names = column.factorize()
    return pl.Series([*map(str, names), None], dtype=pl.String).gather(codes)
