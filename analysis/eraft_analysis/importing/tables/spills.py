"""Finds numbers that the separator has split, such as an unquoted `2,165`, in rows that still fit under the header."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice, Conventions
from eraft_analysis.importing.tables.body import Body
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.importing.tables.text import blocks

#: By separator: the two parts of a number or a time that it splits.
_PARTS = {
    ",": (r"^\s*([-+]?\d+|[1-9]\d{0,2}(\.\d{3})+|.*:\d\d)$", r"^\d+([.eE][-+]?\d+)?\s*([nuµμm]?s|Z)?\s*$"),
    " ": (r"^[-+]?\d{1,3}$", r"^\d{3}([.,]\d+)?([nuµμm]?s)?$"),
}
_NUMBER = r"^\s*[-+−]?[.,]?\d"
_QUOTE, _LINE_END = b'"\n'


def check(table: Table, rows: pl.Series, numbers: Collection[int], used: Collection[int], stated: Conventions) -> None:
    """Raises AnalysisError for a row that may have a split number.

    `rows` are those that were read, `numbers` their columns of times and latencies, and `used` all that count.
    """
    if table.body is None or table.separator not in _PARTS or rows.is_empty():
        return
    if not _is_uniform(table.body):
        separators = _per_line(table.body, lambda _, places: places)
        if separators.max() > separators[rows.to_numpy() - 1].min():
            _reject_wider(table, table.body, rows, separators, max(numbers), max(used))
    if max(numbers) + 1 not in used and table.separator == "," and stated.decimal_mark != "point":
        _reject_decimals(table, max(numbers))


def _is_uniform(body: Body) -> bool:
    """Whether all lines have the same separators and quotes, which is much quicker to tell than to count them."""
    others, shape = bytes(set(range(256)) - {ord(body.separator), _QUOTE, _LINE_END}), b""
    for block in _blocks(body):
        shapes = block.translate(None, others)
        shape = shape or shapes[: shapes.index(_LINE_END) + 1]
        if shapes != shape * (len(shapes) // len(shape)):
            return False
    return True


def _reject_wider(table: Table, body: Body, rows: pl.Series, separators: np.ndarray, number: int, last: int) -> None:
    """A split gives a row more fields and more numbers than one that leaves out an optional last column."""
    cells = [pl.col(str(column)) for column in range(body.layout.fields + 1)]
    is_number = [cell.str.contains(_NUMBER).fill_null(False) for cell in cells]
    left, right = _PARTS[body.layout.separator]
    # Joining two cells moves the next ones to the left, and the last column of numbers must still get one.
    is_split = {
        at: cells[at].str.contains(left) & cells[at + 1].str.contains(right) & is_number[max(at, number) + 1]
        for at in reversed(range(last + 1))
    }
    # The message quotes the likeliest split.
    split = pl.coalesce(
        pl.when(is_one, cells[at + 1].str.contains(digits)).then(at)
        for digits in (r"^\d{3}\b", r"^\d")
        for at, is_one in is_split.items()
    )
    # A split can also move a row out of those that `--where` keeps.
    facts = table.unfiltered.select(ROW, numbers=pl.sum_horizontal(is_number), split=split)
    found = table.collect(facts)
    lines = found[ROW].to_numpy() - 1
    found = found.with_columns(fields=separators[lines] + 1, is_bare=_per_line(body, _unquoted)[lines] > 0)
    narrow = found.filter(pl.col(ROW).is_in(rows.implode())).unique(["fields", "numbers"], keep="first")
    wide = found.filter("is_bare").drop_nulls("split").unique(["fields", "numbers"], keep="first")
    for one in wide.sort(ROW).iter_rows(named=True):
        others = narrow.filter(pl.col("fields") < one["fields"], pl.col("numbers") < one["numbers"]).sort(ROW)
        if not others.is_empty():
            row, at, (other, fields) = one[ROW], one["split"], others.select(ROW, "fields").row(0)
            text = f"{table.cell(row, at)}{body.layout.separator}{table.cell(row, at + 1)}"
            reason = (
                f"found {text!r}, which is one number or two cells, since line {other} has only {fields} fields; "
                "expected quotes around such a number, or the same number of fields in every row"
            )
            raise TraceError(table.source, reason, line=row, column=table.names[at].text)


def _reject_decimals(table: Table, column: int) -> None:
    """If every row is split, only the leading zeros of its decimals suggest it, and an ID can have those too."""
    whole, rest = table.sample(column), table.sample(column + 1)
    is_whole = whole.str.contains(r"^\d+$").all() and rest.str.contains(r"^\d+$").all()
    if is_whole and len(whole) == len(rest) and rest.str.contains(r"^0\d").any():
        first = rest.str.contains(r"^0\d").arg_true()[0]
        reason = (
            f"found {whole[first]},{rest[first]}, which is one number or two cells; "
            "expected quotes around a number with a decimal comma, or --decimal-mark point"
        )
        problem = TraceError(table.source, reason, column=table.names[column].text)
        raise AmbiguityError(problem, [Choice("--decimal-mark", "point", "if they are two cells")])


def _unquoted(text: np.ndarray, places: np.ndarray) -> np.ndarray:
    """The separators between two digits. Quotes around either cell show that they are two."""
    is_digit = (text >= ord("0")) & (text <= ord("9"))
    return np.asarray(places[is_digit[places - 1] & is_digit[places + 1]])


def _per_line(body: Body, chosen: Callable[[np.ndarray, np.ndarray], np.ndarray]) -> np.ndarray:
    """For each line, how many of its separators are chosen, given the bytes and their places in them."""
    counts = [np.zeros(body.layout.above.total(), np.uint16)]
    for block in _blocks(body):
        text = np.frombuffer(block, np.uint8)
        places = np.flatnonzero(text == ord(body.separator))
        if _QUOTE in block:
            places = places[np.flatnonzero(text == _QUOTE).searchsorted(places) % 2 == 0]
        before = chosen(text, places).searchsorted(np.flatnonzero(text == _LINE_END))
        counts.append(np.diff(before, prepend=0).astype(np.uint16))
    return np.concatenate(counts)


def _blocks(body: Body) -> Iterator[bytes]:
    """Whole lines, from the first row on."""
    with body.path.open("rb") as file:
        for _ in range(body.layout.above.total()):
            file.readline()
        yield from (block + b"\n" * (not block.endswith(b"\n")) for block in blocks(file))
