"""The rows of a table in a file, which polars reads, and the lines among them that are no rows."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import records
from eraft_analysis.importing.layout import Layout, skip_of
from eraft_analysis.importing.recording import Skip
from eraft_analysis.importing.text import TextFile, blocks

#: The column with a row's line in a file, or its position in a data frame.
ROW = "row"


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

    @staticmethod
    def of(file: TextFile, layout: Layout, copy: Path) -> Body:
        """Writes the copy if polars would split the file in another way; raises TraceError for a stray quote."""
        if layout.separator != " " and not (file.has_quotes and _is_irregular(file.path, layout)):
            return _survey(file.path, layout.separator, layout)
        separator = layout.separator.replace(" ", "\t")
        continued = _rewrite(file, layout, copy, separator)
        body = _survey(copy, separator, layout)
        body.skipped.update({Skip.BLANK: -continued, Skip.CONTINUED: continued})
        return body

    def scan(self, most: int | None = None) -> pl.LazyFrame:
        """`ROW` and the columns `0`, `1` and so on as text, with at least one more than the header names."""
        above = self.layout.above.total()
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


def _is_irregular(path: Path, layout: Layout) -> bool:
    lines = pl.scan_csv(
        path,
        glob=False,
        has_header=False,
        skip_lines=layout.above.total(),
        separator="\0",
        quote_char=None,
        schema={"line": pl.String},
        truncate_ragged_lines=True,
        raise_if_empty=False,
    )
    is_regular = pl.col("line").str.contains(records.regular(layout.separator))
    return not lines.select(is_regular.all()).collect(engine="streaming").item()


def _rewrite(file: TextFile, layout: Layout, copy: Path, separator: str) -> int:
    """Returns how many lines continued a record; they are left blank."""
    continued, above = 0, layout.above.total()
    with file.path.open(encoding="utf-8") as source, copy.open("w", encoding="utf-8") as output:
        for number, line in enumerate(source, 1):
            if number <= above:
                output.write("\n")
            elif '"' not in line:
                output.write("\t".join(line.split()) + "\n" if layout.separator == " " else line)
            else:
                try:
                    fields, taken = records.split(line, source, layout.separator)
                except records.QuoteError as error:
                    raise TraceError(file.name, str(error), line=number + continued) from None
                output.write(records.joined(fields, separator) + "\n" * taken)
                continued += taken
    return continued


def _survey(path: Path, separator: str, layout: Layout) -> Body:
    """Counts the lines. A pattern finds those that may be no rows, since splitting all would take minutes."""
    header = records.split(layout.header or "", iter(()), layout.separator)[0] if layout.header else []
    # A file that was appended to another keeps its byte order mark.
    named = next((field for field in header if field), "#")
    blank = rb'[ \t\r"\xc2\xa0\xef\xbb\xbf' + re.escape(separator.encode()) + rb"]*+"
    suspect = re.compile(rb"\n(?=(" + blank + rb"(?:(?=\n)|(?:[#`]|" + re.escape(named.encode()) + rb").*)))")
    above, lines, gaps, skipped = layout.above.total(), 0, [], layout.above.copy()
    with path.open("rb") as file:
        for block in blocks(file):
            block = b"\n" + block + b"\n" * (not block.endswith(b"\n"))
            number, place = lines + 1, 0
            for found in suspect.finditer(block):
                number, place = number + block.count(b"\n", place, found.start()), found.start()
                if number > above and place + 1 < len(block):
                    fields = records.split(found[1].decode().lstrip("\ufeff"), iter(()), separator)[0]
                    is_header = any(header) and [*filter(None, fields)] == [*filter(None, header)]
                    if skip := Skip.HEADER if is_header else skip_of(fields, layout.names[0].is_time):
                        gaps.append(number)
                        skipped[skip] += 1
            lines += block.count(b"\n") - 1
    return Body(path, separator, layout, lines, skipped, pl.Series(gaps, dtype=pl.UInt32))
