"""A table with a header, from a file as people save it or from a data frame."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from pathlib import Path
from typing import Any

import polars as pl
from polars.exceptions import PolarsError

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.tables import json_records
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.body import ROW as ROW
from eraft_analysis.importing.tables.body import Body
from eraft_analysis.importing.tables.header import Name, matching
from eraft_analysis.importing.tables.layout import Layout, Wanted, detect
from eraft_analysis.importing.tables.tally import Tally
from eraft_analysis.importing.tables.text import TextFile
from eraft_analysis.importing.tables.values import listed

_SAMPLE = 1000
MISSING = ["NA", "N/A", "n/a", "NaN", "nan", "null", "NULL", "None", "-"]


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
    #: None for a data frame and for JSON.
    body: Body | None
    #: Why rows were left out, each time with the rows from before.
    filters: Sequence[tuple[str, pl.LazyFrame]] = ()
    #: Whether a file's last line has no line break.
    open_end: bool = False
    #: For JSON: the line on which each record starts.
    record_lines: Sequence[int] | None = None

    @staticmethod
    def of_file(file: TextFile, wanted: Wanted) -> Table:
        """The table that is wanted, or else the first one."""
        if json_records.is_json(file.head):
            frame, lines = json_records.read(file)
            return replace(Table.of_frame(frame, str(file.name)), record_lines=lines)
        body = Body.of(file, detect(file, wanted), wanted, file.path.with_name("regular"))
        table = Table(file.name, body.layout.names, body.scan(), body.scan(_SAMPLE), body, open_end=file.open_end)
        return replace(table, head=table.collect(table.head).lazy())

    @property
    def separator(self) -> str | None:
        """None for a data frame and for JSON."""
        return self.body.layout.separator if self.body else None

    @staticmethod
    def of_frame(frame: Any, name: str) -> Table:
        """The table of a data frame of polars or pandas."""
        if isinstance(frame, pl.LazyFrame):
            frame = frame.collect()
        if isinstance(frame, pl.DataFrame):
            columns = [(column.name, _from_polars(column)) for column in frame]
        elif hasattr(frame, "reset_index") and hasattr(frame, "columns"):
            if frame.index.dtype.kind == "M" and frame.index.name is None:
                frame = frame.rename_axis("timestamp")
            # `frame.loc["mean"] = frame.mean()` puts the label of a row of totals into the index.
            is_plain = not any(frame.index.names) and frame.index.dtype.kind != "O"
            frame = frame.reset_index(drop=is_plain, allow_duplicates=True)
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
        """The one candidate, if any; raises AmbiguityError if there are several."""
        if len(indices) > 1:
            found = " and ".join(f"{self.names[index].text} ({index + 1})" for index in indices)
            problem = TraceError(self.source, f"found the columns {found}, expected {option} to choose one")
            choices = [Choice(option, str(index + 1), self.names[index].text) for index in indices]
            raise AmbiguityError(problem, choices if option.startswith("--") else [])
        return indices[0] if indices else None

    def where(self, is_kept: pl.Expr, reason: str) -> Table:
        """Only some rows; `reason` says what the others are."""
        rows = self.rows.filter(is_kept)
        head = self.collect(rows.head(_SAMPLE)).lazy()
        return replace(self, rows=rows, head=head, filters=[*self.filters, (reason, self.rows)])

    def with_text(self, column: int, text: pl.Expr) -> Table:
        """With other cells in a column."""
        cells = text.alias(str(column))
        return replace(
            self, rows=self.rows.with_columns(cells), head=self.collect(self.head.with_columns(cells)).lazy()
        )

    @property
    def unfiltered(self) -> pl.LazyFrame:
        """The rows, with those that `where` has left out."""
        return self.filters[0][1] if self.filters else self.rows

    def tally(self, count: int, name: str) -> Tally:
        """What became of each line, given the number of rows that were read; raises TraceError if any is missing."""
        skipped: dict[str, int] = (
            {str(reason): lines for reason, lines in self.body.skipped.items()} if self.body else {}
        )
        total = self.body.lines if self.body else self._count(self.unfiltered) if self.filters else count
        left = total - sum(skipped.values())
        for place, (reason, _) in enumerate(self.filters, 1):
            kept = self._count(self.filters[place][1]) if place < len(self.filters) else count
            skipped[reason], left = skipped.get(reason, 0) + left - kept, kept
        if left != count:
            raise TraceError(self.source, f"does not read as CSV: found {count:,} rows in {left:,} lines")
        return Tally(total, {name: count}, skipped, "lines" if self.body else "records")

    def _count(self, rows: pl.LazyFrame) -> int:
        return int(self.collect(rows.select(pl.col(ROW).count())).item())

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
        return pl.when(~self.text(column).is_in(MISSING)).then(self.text(column))

    def texts(self, rows: pl.LazyFrame) -> pl.DataFrame:
        """`ROW` and the text of each column in some of the rows."""
        return self.collect(rows.select(ROW, *(self.text(at).alias(str(at)) for at in range(len(self.names)))))

    def sample(self, column: int) -> pl.Series:
        """The values in a column's first rows."""
        return self.collect(self.head.select(self.value(column))).to_series().drop_nulls()

    def first_values(self, column: int, besides: str = "") -> pl.Series:
        """A sample that reaches as far as it must, since a recording can begin with failures that have no value."""
        if ((found := self.sample(column)) != besides).any():
            return found
        values = self.rows.select(value=self.value(column)).filter(pl.col("value") != besides)
        return self.collect(values.head(_SAMPLE)).to_series()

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

    def cell(self, row: int, column: int) -> str | None:
        """The start of a cell's text, for a message."""
        text: str | None = self.collect(self.unfiltered.filter(pl.col(ROW) == row).select(self.text(column))).item()
        return text and text[:60]

    def error(self, row: int, column: int, expected: str) -> TraceError:
        """The error for a cell."""
        cell = self.cell(row, column)
        reason = f"found {'nothing' if cell is None else repr(cell)}, expected {expected}"
        name = self.names[column].text
        if self.record_lines is not None:
            # One line can hold all records.
            return TraceError(self.source, f"record {row + 1}: {reason}", self.record_lines[row], name)
        if self.body is None:
            return TraceError(self.source, f"row {row}: {reason}", column=name)
        if row == self.body.lines and self.open_end:
            reason += "; the line has no end, so delete it if the file was cut short"
        return TraceError(self.source, reason, row, name)

    def place(self, row: int) -> str:
        """A row, for a message."""
        if self.record_lines is not None:
            return f"record {row + 1}"
        return f"{'line' if self.body else 'row'} {row}"

    def select(self, **columns: pl.Expr) -> pl.DataFrame:
        """`ROW` and these columns; raises TraceError for a row whose fields do not line up with the header."""
        if self.body is None:
            return self.collect(self.rows.select(ROW, **columns))
        layout, count = self.body.layout, len(self.names)
        is_long = pl.any_horizontal(self.text(index).is_not_null() for index in range(count, layout.fields + 1))
        is_short = pl.col(str(layout.least - 1)).is_null() if layout.least else pl.lit(False)
        rows = self.collect(self.rows.select(ROW, is_long=is_long, is_short=is_short, **columns))
        fields = f"the {count} fields of the {'header' if layout.header else 'first row'}"
        if rows["is_long"].any():
            row = rows[ROW].filter(rows["is_long"])[0]
            raise TraceError(self.source, f"found more than {fields}{self._surplus(row, layout)}", line=row)
        if rows["is_short"].any():
            reason = f"found fewer than {fields}; between spaces, it is ambiguous which one is empty"
            raise TraceError(self.source, reason, line=rows[ROW].filter(rows["is_short"])[0])
        return rows.drop("is_long", "is_short")

    def _surplus(self, row: int, layout: Layout) -> str:
        """What a row has beyond the named columns, and the causes that its cells allow."""
        texts = (self.text(index).fill_null("").alias(str(index)) for index in range(layout.fields + 1))
        cells, count = self.collect(self.rows.filter(pl.col(ROW) == row).select(texts)).row(0), len(self.names)
        first = next(index for index in range(count, len(cells)) if cells[index])
        found = f": {cells[first][:60]!r} in field {first + 1}"
        # An empty field before it separates it from the table, so no separator within a cell has pushed it there.
        if first > count or layout.separator not in ", ":
            return f"{found}; name its column in a header, or delete it"
        cause = "a cell with a space" if layout.separator == " " else "a cell with a comma"
        is_number = any(re.fullmatch(r"[-+]?(\d+|[\d.]+\.\d{3}),\d+", ",".join(pair)) for pair in pairwise(cells))
        cause = "a number with a decimal comma" if is_number and layout.separator == "," else cause
        return f"{found}; {cause} needs quotes, and a further column needs a name"


def _from_polars(column: pl.Series) -> pl.Series:
    """Lists and other objects become text, like the cells of a file."""
    if column.dtype.is_nested() or column.dtype in (pl.Binary, pl.Object):
        return pl.Series([None if cell is None else str(cell) for cell in column.to_list()], dtype=pl.String)
    return column


def _from_pandas(column: Any) -> pl.Series:
    """Without pyarrow, which `polars.from_pandas` would need."""
    if column.dtype.kind == "M" and column.dt.tz is not None:
        return _from_pandas(column.dt.tz_convert(None)).dt.replace_time_zone("UTC")
    if column.dtype.kind in "Mm":
        return pl.Series(column.dt.as_unit("ns").to_numpy())
    if column.dtype.kind == "f" or (column.dtype.kind in "iu" and column.hasnans):
        return pl.Series(column.to_numpy(float, na_value=float("nan"))).fill_nan(None)
    if column.dtype.kind in "iu":
        return pl.Series(column.to_numpy("int64"))
    try:
        codes, names = column.factorize()
    except TypeError:
        # Lists and dicts have no hash.
        codes, names = column.map(str, na_action="ignore").factorize()
    return pl.Series([*map(str, names), None], dtype=pl.String).gather(codes)
