"""A table that is read as a trace: its columns by their names, and its numbers with their units."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, replace

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.inputs.options import Options
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.tables import numbers
from eraft_analysis.importing.tables.header import UNIT_COLUMNS, UNITS, Name, words_of
from eraft_analysis.importing.tables.layout import Wanted
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.importing.tables.values import listed

#: Finds a column among the names of a table.
Finder = Callable[[Sequence[Name]], int | None]
_SUMMARIES = "total totals grandtotal subtotal sum all overall average avg mean median min minimum max maximum"
#: Columns that name the series to which a row belongs.
_SERIES = (
    "region regionname site location zone az availabilityzone datacenter dc cluster provider cloud market pool host "
    "service tenant series metric instance instancetype machinetype product os operatingsystem platform"
)
#: What stands in place of a unit where numbers have none.
_NO_UNITS = "- # 1 n none count number requests request req ops instances nodes machines vms"
_AFFIXES = r"^(?:US\$|USD|\$)\s*|[^\d.,]+$"


def folded(name: str) -> str:
    """A name without case and punctuation, so that `Requests / s` is `requests_per_s`. A share is another quantity."""
    return re.sub(r"[^\w%‰]|_", "", name.lower().replace("/", "per"))


def named(*known: str) -> Finder:
    """Finds the column with the first of these names that a table has."""

    def find(names: Sequence[Name]) -> int | None:
        own = [folded(name.text) for name in names]
        return next((own.index(name) for name in map(folded, known) if name in own), None)

    return find


def is_summary(label: str) -> bool:
    """Whether a label is like `Total` or `Average`."""
    return folded(label) in _SUMMARIES.split()


def is_total(label: str) -> bool:
    """The same, or like `All regions`."""
    return is_summary(label) or (" " in label and words_of(label)[:1] in (["all"], ["total"]))


def site_name(text: str) -> str | None:
    """As specs write it: `São Paulo (1)` is `Sao-Paulo-1`. None if it is not in Latin letters, or too long."""
    if not re.fullmatch(r"[\w.-]*", text, re.ASCII):
        letters = unicodedata.normalize("NFD", text.translate(str.maketrans("øØłŁđĐ", "oOlLdD")))
        text = "-".join(re.findall(r"\w+", "".join(one for one in letters if not unicodedata.combining(one))))
    return text if text.isascii() and 1 <= len(text) <= 64 else None


@dataclass(frozen=True)
class Sheet:
    """All lists and series that it returns have one element for each row."""

    table: Table
    options: Options
    warn: Callable[[str], None]
    #: Whether its separator is written in every locale, and so implies no decimal mark.
    is_neutral: bool = False

    @staticmethod
    def open(source: Source, needed: Sequence[Finder], options: Options, warn: Callable[[str], None]) -> Sheet:
        """The table whose header has the needed columns, or else the first one."""
        if not source.file.head.strip():
            raise TraceError(source.name, "found nothing, expected a table")
        lines = (line.strip(' ",;\t') for line in source.file.head.splitlines() if line.strip() and line[0] != "#")
        first, second = next(lines, ""), next(lines, "")
        if len(needed) == 1 and needed[0]([Name.parse(first)]) is not None and second[:1].isdigit():
            return Sheet(_one_column(source, first), options, warn)
        table = Table.of_file(source.file, Wanted(lambda names: all(find(names) is not None for find in needed)))
        return Sheet(table, options, warn, table.separator in (";", "\t"))

    @property
    def names(self) -> list[str]:
        """Those of the columns, as the file has them."""
        return [name.text for name in self.table.names]

    @property
    def has_header(self) -> bool:
        """Whether the columns have names of their own."""
        return self.table.body is None or self.table.body.layout.header is not None

    @property
    def titles(self) -> Sequence[str]:
        """The lines above the header, and all comments. Those that an import wrote describe its sources."""
        titles = [*self.table.body.layout.titles, *self.table.body.comments] if self.table.body else []
        return [] if any(title.startswith("# eraft trace:") for title in titles) else titles

    @property
    def unit_column(self) -> int | None:
        """The one that has the unit of each row's value."""
        return self.find(named(*UNIT_COLUMNS))

    def find(self, finder: Finder, chosen: str | None = None, option: str = "") -> int | None:
        """The column that the user has chosen, or else the one that the finder knows."""
        if chosen is not None:
            column = named(chosen)(self.table.names) if chosen not in self.names and not chosen.isdecimal() else None
            return self.table.column((), chosen, option) if column is None else column
        if (column := finder(self.table.names)) is None:
            return None
        twins = [index for index, name in enumerate(self.names) if folded(name) == folded(self.names[column])]
        return self.table.only(twins, option or "one name for each")

    def missing(self, expected: str) -> AnalysisError:
        """The error for a table without the needed columns."""
        found = f"the columns {listed([name for name in self.names if name], 12)}" if self.has_header else "no header"
        return self.error(f"found {found}, expected {expected}")

    def error(self, reason: str) -> AnalysisError:
        """An error in the table as a whole."""
        return TraceError(self.table.source, reason)

    def cell_error(self, index: int, column: int, expected: str) -> AnalysisError:
        """An error in the row with this index."""
        return self.table.error(self.table.select()[ROW][index], column, expected)

    def require(self, is_valid: pl.Series, column: int, expected: str) -> None:
        """Raises AnalysisError at the first row that is not valid."""
        if len(invalid := is_valid.fill_null(False).not_().arg_true()):
            raise self.cell_error(invalid[0], column, expected)

    def note(self, found: str, read_as: str, advice: str) -> None:
        """Report an assumption."""
        self.warn(f"found {found} in {self.table.source}, read as {read_as}; {advice}")

    def others(self, used: Iterable[int | None]) -> list[int]:
        """The named columns besides these."""
        used = set(used)
        return [column for column, name in enumerate(self.names) if name and column not in used]

    def note_unused(self, used: Iterable[int | None]) -> None:
        """Report the named columns besides these."""
        if names := [self.names[column] for column in self.others(used)]:
            self.warn(f"found columns in {self.table.source} that are not used: {listed(names, 5)}")

    def labels(self, used: Iterable[int | None]) -> list[int]:
        """The other columns that name a series, such as `region`."""
        return [column for column in self.others(used) if folded(self.names[column]) in _SERIES.split()]

    def where(self, is_kept: pl.Expr) -> Sheet:
        """Only some rows."""
        return replace(self, table=self.table.where(is_kept, "left out"))

    def without_summaries(self, columns: Sequence[int], applies: pl.Expr | None = None) -> Sheet:
        """Without the rows that have a label such as `Total` in one of these columns."""
        is_labelled = pl.any_horizontal(
            self.table.text(column).str.to_lowercase().str.replace_all(r"[\W_]", "").is_in(_SUMMARIES.split())
            for column in columns
        )
        rows = self.table.rows if applies is None else self.table.rows.filter(applies)
        found = self.table.texts(rows.filter(is_labelled))
        if found.is_empty():
            return self
        labels = {label for column in columns for label in found[str(column)].drop_nulls() if is_summary(label)}
        self.note(", ".join(map(repr, sorted(labels))), "a summary and left out", "rename it if it is not one")
        return self.where(~pl.col(ROW).is_in(found[ROW].implode()))

    def texts(self, column: int | None) -> pl.Series:
        """A column's cells; empty where it has none, or if there is no such column."""
        cells = pl.lit("") if column is None else self.table.text(column).fill_null("")
        return self.table.select(text=cells)["text"]

    def has_numbers(self, column: int) -> bool:
        """Whether a cell of a column is a number, with or without a unit."""
        is_number = self._digits(column).str.contains(r"^[-+−]?[.,]?\d[\d.,'’\s]*([eE][-+]?\d+)?$")
        is_address = self.table.text(column).str.contains(r"^\d+(\.\d+){3}$")
        return len(self.table.collect(self.table.rows.filter(is_number & ~is_address).head(1))) > 0

    def decimal_mark(self, columns: Sequence[int]) -> str:
        """The one that the numbers in these columns share."""
        if self.options.decimal_mark:
            return numbers.MARKS[self.options.decimal_mark]
        has_comma = pl.any_horizontal(False, *(pl.col(str(column)).str.contains(",") for column in columns))
        if not columns or not (self.is_neutral or len(self.table.collect(self.table.rows.filter(has_comma).head(1)))):
            return "."
        table = replace(self.table, rows=self.table.rows.with_columns(self._digits(c).alias(str(c)) for c in columns))
        return numbers.decimal_mark(table, columns, None, self.is_neutral)

    def cells(self, column: int, mark: str, expected: str) -> pl.DataFrame:
        """Each cell's `number`, null if it is missing, and the `unit` that is written next to it, or else empty."""
        cells = self.table.value(column)
        cells = pl.when(cells != "undefined").then(cells)
        found = self.table.select(number=cells.cast(pl.Float64, strict=False), is_missing=cells.is_null())
        # Numbers as a program writes them are much faster to read.
        if mark == "." and (found["number"].is_finite().fill_null(False) | found["is_missing"]).all():
            return found.select("number", unit=pl.lit(""))
        unit = cells.str.extract_all(_AFFIXES).list.join("").fill_null("")
        found = self.table.select(
            number=numbers.parsed(self._digits(column), mark), unit=unit, is_missing=cells.is_null()
        )
        self.require(found["number"].is_not_null() | found["is_missing"], column, expected)
        return found.select("number", "unit")

    def numbers(
        self, column: int, mark: str, units: Collection[str], expected: str, unit_column: int | None = None
    ) -> pl.DataFrame:
        """The same, with a `unit` that is one of `units` in any case, or empty.

        The cell's own unit comes first, then that in `unit_column`, and then that in a row of units.
        """
        stated = pl.lit(self._unit_below(column, units))
        if unit_column is not None:
            texts = self.texts(unit_column)
            of_rows = texts.replace({text: _spelled(text) for text in texts.unique()})
            known = f"a unit of {self.names[column]}: {_known(units)}; rename the column if it has no units"
            self.require(of_rows.str.to_lowercase().is_in(["", *units]), unit_column, known)
            stated = pl.lit(of_rows).replace("", None).fill_null(stated)
        found = self.cells(column, mark, expected).with_columns(pl.col("unit").str.replace_all(r"\s", ""))
        self.require(found["unit"].str.to_lowercase().is_in(["", *units]), column, expected)
        return found.select("number", pl.col("unit").replace("", None).fill_null(stated))

    def _unit_below(self, column: int, units: Collection[str]) -> str:
        """The one in a row of units. An unknown one is an error, but a time may have a word such as `Unix`."""
        name = self.table.names[column]
        unit = _spelled(name.below)
        if unit.lower() in units:
            return unit
        if unit and (units is not UNITS or "/" in unit):
            raise self.error(f"found the unit {name.below} for {name.text}, expected one of {_known(units)}")
        return ""

    def _digits(self, column: int) -> pl.Expr:
        return self.table.value(column).str.replace_all(_AFFIXES, "")


def _spelled(unit: str) -> str:
    """As it would follow a number; empty for a word such as `count`."""
    unit = re.sub(r"\s", "", unit).replace("1/", "/")
    return "" if unit.lower() in _NO_UNITS.split() else unit


def _known(units: Collection[str]) -> str:
    return listed([*filter(None, units)] or ["none"])


def _one_column(source: Source, name: str) -> Table:
    """A list of times has no separator by which to find its table."""
    lines = pl.DataFrame({name: source.text().split("\n")}).with_row_index("line", 1)
    lines = lines.with_columns(pl.nth(1).str.strip_chars(' ",;\t')).filter(pl.nth(1).str.contains("^[^#]"))[1:]
    return replace(Table.of_frame(lines.drop("line"), str(source.name)), record_lines=lines["line"].to_list())
