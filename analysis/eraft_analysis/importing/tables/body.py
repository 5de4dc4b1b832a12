"""The rows of a table in a file, which polars reads, and the lines among them that are no rows."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from itertools import chain
from pathlib import Path

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.tables import records
from eraft_analysis.importing.tables.layout import VALUE, Layout, Wanted, is_other_header, skip_of
from eraft_analysis.importing.tables.tally import Skip
from eraft_analysis.importing.tables.text import TextFile, blocks

#: The column with a row's line in a file, or its position in a data frame.
ROW = "row"
_QUOTE, _LINE_END = b'"\n'


@dataclass(frozen=True)
class Body:
    """A file in which each record is one line, so that a row's index gives its line."""

    path: Path
    separator: str
    layout: Layout
    #: The number of lines in the file, and of those that are no rows.
    lines: int
    skipped: Counter[Skip]
    #: The latter's numbers, from the first row on.
    gaps: pl.Series
    #: The distinct comments among them, except rows that are commented out.
    comments: list[str]

    @staticmethod
    def of(file: TextFile, layout: Layout, wanted: Wanted, copy: Path) -> Body:
        """Writes the copy if polars would split the file in another way; raises TraceError for a stray quote."""
        if layout.separator != " " and (body := _survey(file.name, file.path, layout.separator, layout, wanted)):
            return body
        separator = layout.separator.replace(" ", "\t")
        continued = _rewrite(file, layout, copy, separator)
        body = _survey(file.name, copy, separator, layout, wanted)
        assert body is not None
        body.skipped.update({Skip.BLANK: -continued, Skip.CONTINUED: continued})
        return body

    def scan(self, most: int | None = None, last: int | None = None) -> pl.LazyFrame:
        """`ROW` and the columns `0`, `1` and so on as text, with at least one more than the header names.

        `most` keeps only the first lines, and `last` only the last ones.
        """
        above = max(self.layout.above.total(), self.lines - last if last else 0)
        rows = pl.scan_csv(
            self.path,
            glob=False,
            has_header=False,
            skip_lines=above,
            n_rows=most,
            separator=self.separator,
            schema=dict.fromkeys(map(str, range(self.layout.fields + 1)), pl.String),
            missing_columns="insert",
            truncate_ragged_lines=True,
            raise_if_empty=False,
        ).with_row_index(ROW, above + 1)
        return rows.filter(~pl.col(ROW).is_in(self.gaps.implode())) if len(self.gaps) else rows


def _rewrite(file: TextFile, layout: Layout, copy: Path, separator: str) -> int:
    """Returns how many lines continued a record; they are left blank."""
    number, continued = layout.above.total(), 0

    def unquoted(lines: list[str]) -> str:
        return "\n".join(map("\t".join, map(str.split, lines))) + "\n" if layout.separator == " " else "".join(lines)

    with file.path.open(encoding="utf-8") as source, copy.open("w", encoding="utf-8") as output:
        output.writelines("\n" for _ in zip(range(number), source, strict=False))
        while batch := source.readlines(1 << 16):
            if '"' not in "".join(batch):
                output.write(unquoted(batch))
                number += len(batch)
                continue
            for line in (lines := iter(batch)):
                try:
                    fields, taken = records.split(line, chain(lines, source), layout.separator)
                except records.QuoteError as error:
                    raise TraceError(file.name, str(error), line=number + 1) from None
                output.write(records.joined(fields, separator) + "\n" * taken if '"' in line else unquoted([line]))
                number, continued = number + 1 + taken, continued + taken
    return continued


def _survey(name: Path, path: Path, separator: str, layout: Layout, wanted: Wanted) -> Body | None:
    """Counts the lines; None if the quotes are irregular. Splitting every line would take minutes."""
    header = records.split(layout.header or "", iter(()), layout.separator)[0] if layout.header else []
    # A file that was appended to another keeps its byte order mark.
    blanks = f' \t\r"\u00a0\ufeff{separator}'.encode()
    named = next((field for field in header if field), "#").encode()
    suspect = re.compile(b"\n(?=([%s]*+(?:(?=\n)|(?:[#`]|%s).*)))" % (re.escape(blanks), re.escape(named)))
    may_be_suspect = _one_of(b"\n#`" + blanks + named[:1])
    lines, gaps, skipped = layout.above.total(), [], layout.above.copy()
    comments: dict[str, None] = {}
    with path.open("rb") as file:
        for _ in range(lines):
            file.readline()
        for block in blocks(file):
            block = b"\n" + block + b"\n" * (not block.endswith(b"\n"))
            text = np.frombuffer(block, np.uint8)
            ends = np.flatnonzero(text == _LINE_END)
            if _QUOTE in block and not _has_regular_quotes(text, ends, separator):
                return None
            for found in suspect.finditer(block) if may_be_suspect[text[ends[:-1] + 1]].any() else ():
                fields = records.split(found[1].decode().lstrip("\ufeff"), iter(()), separator)[0]
                is_header = any(header) and [*filter(None, fields)] == [*filter(None, header)]
                if skip := Skip.HEADER if is_header else skip_of(fields, layout.starts_with_value):
                    gaps.append(lines + 1 + int(ends.searchsorted(found.start())))
                    skipped[skip] += 1
                if skip == Skip.COMMENT and is_other_header(fields, layout, wanted):
                    reason = "found a header with other columns or units in a comment, expected a file for each table"
                    raise TraceError(name, reason, line=gaps[-1])
                if skip == Skip.COMMENT and not (any(fields[1:]) and VALUE.fullmatch(fields[0].lstrip("# "))):
                    comments[found[1].decode().strip("\ufeff \t\r")] = None
            lines += len(ends) - 1
    return Body(path, separator, layout, lines, skipped, pl.Series(gaps, dtype=pl.UInt32), list(comments))


def _has_regular_quotes(text: np.ndarray, ends: np.ndarray, separator: str) -> bool:
    """Whether quotes enclose whole fields within a line. A doubled one counts as a closing and an opening quote."""
    quotes, is_edge = np.flatnonzero(text == _QUOTE), _one_of(f'\r\n"{separator}'.encode())
    is_closed = not (quotes.searchsorted(ends) % 2).any()
    return is_closed and bool(is_edge[text[quotes[::2] - 1]].all() and is_edge[text[quotes[1::2] + 1]].all())


def _one_of(characters: bytes) -> np.ndarray:
    """A flag for each byte."""
    return np.isin(np.arange(256), list(characters))
