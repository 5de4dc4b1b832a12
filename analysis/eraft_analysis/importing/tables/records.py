"""Splits the lines of a table into fields."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache

#: The most characters of a record with a quoted line break.
_LONGEST = 64 << 10
_BARE = re.compile(r"[-+.\d]+")


class QuoteError(ValueError):
    """Quotes that do not enclose a field; the text says what was found and expected."""


def split(line: str, more: Iterator[str], separator: str) -> tuple[list[str], int]:
    """The fields of the record that starts with a line, and how many of `more` lines it took. Raises QuoteError.

    A quote within an unquoted field is an ordinary character, and consecutive spaces are one separator.
    """
    if '"' not in line:
        return line.split() if separator == " " else [field.strip() for field in line.split(separator)], 0
    if line.startswith("#"):
        # A comment's quotes need not match.
        try:
            return _quoted(line, separator) or ["#"], 0
        except QuoteError:
            return ["#"], 0
    taken = 0
    while (fields := _quoted(line, separator)) is None:
        if (following := next(more, None)) is None or len(line) > _LONGEST:
            raise QuoteError("found an unterminated quote, expected a closing quote")
        line, taken = line + following, taken + 1
    return fields, taken


def joined(fields: list[str], separator: str) -> str:
    """One line that every reader of CSV splits into these fields. Numbers stay bare, so that `spills` sees them."""
    quoted = (one if _BARE.fullmatch(one) else '"' + one.replace('"', '""').replace("\n", " ") + '"' for one in fields)
    return separator.join(quoted) + "\n"


@cache
def _field(separator: str) -> re.Pattern[str]:
    end = r"\s" if separator == " " else separator
    before, after = (r"\s*+", "") if separator == " " else (rf"[^\S{separator}]*+",) * 2
    return re.compile(rf'{before}(?:"((?:[^"]|"")*+)"{after}|(?!")([^{end}]*))')


def _quoted(text: str, separator: str) -> list[str] | None:
    """None if a quote is still open at the end."""
    text = text.rstrip() if separator == " " else text.rstrip("\r\n")
    fields, place = [], 0
    while found := _field(separator).match(text, place):
        fields.append((found[2] if found[1] is None else found[1].replace('""', '"')).strip())
        if found.end() == len(text):
            return fields
        if (following := text[found.end()]) != separator and not (separator == " " and following.isspace()):
            raise QuoteError(f"found {following!r} after a closing quote, expected a separator")
        place = found.end() + 1
    return None
