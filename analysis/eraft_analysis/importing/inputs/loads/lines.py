"""The lines of a log that may be larger than memory."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import chain

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.sources import Source

_LONGEST_LINE = 1 << 20


def parsed(
    source: Source, parse: Callable[[pl.DataFrame], pl.DataFrame], expected: str, warn: Callable[[str], None]
) -> Iterator[pl.DataFrame]:
    """The valid rows of each batch of lines. `parse` adds columns to their `text`, and `is_valid` among them.

    Published logs have a few damaged lines, so up to one in a hundred is skipped, with a warning.
    """
    count, invalid = 0, 0
    first = None
    for batch in _batches(source):
        rows = parse(batch).with_columns(pl.col("is_valid").fill_null(False))
        damaged = rows.filter(~pl.col("is_valid"))
        count += len(batch)
        invalid += len(damaged)
        if first is None and len(damaged):
            first = TraceError(
                source.name, f"found {damaged['text'][0][:96]!r}, expected {expected}", damaged["line"][0]
            )
        yield rows.filter("is_valid")
    if first and invalid * 100 > count:
        raise first
    if first:
        warn(f"found {invalid} of {count} lines invalid in {source.name}, left out; the first is line {first.line}")


def _batches(source: Source) -> Iterator[pl.DataFrame]:
    """The `line` and `text` of those that are not empty."""
    rest, line = b"", 1
    for chunk in chain(source.chunks(), [b"\n"]):
        whole, end, rest = (rest + chunk).rpartition(b"\n")
        if len(rest) > _LONGEST_LINE:
            raise TraceError(source.name, "found a line of more than 1 MiB, expected a line break")
        if end:
            texts = pl.Series("text", whole.decode(errors="replace").split("\n")).str.strip_chars_end("\r")
            yield texts.to_frame().with_row_index("line", line).filter(pl.col("text") != "")
            line += len(texts)
