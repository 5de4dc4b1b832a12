"""Finds the maps in an EDN file, and their values as text.

Histories hold JVM objects and stack traces under tags of any name, which EDN libraries reject. Here only their
extent matters.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

_STRING = r'"(?:[^"\\]|\\.)*"'
#: A tag belongs to the value that follows it.
_TOKEN = re.compile(
    rf"(?:[\s,]+|;.*|#[A-Za-z:][^\s,\[\](){{}}\"]*)*+({_STRING}|#?\{{|[\[\]()}}]|\\.\w*|[^\s,\[\](){{}}\"]+|\")"
)
_BRACKET = re.compile(rf'{_STRING}|\\.|;.*|[\[\](){{}}"]')
_OPENING, _CLOSING = ("{", "#{", "[", "("), ("}", "]", ")")


class UnfinishedError(Exception):
    """The text ends within the map that starts at `offset`."""

    def __init__(self, offset: int) -> None:
        """Keep the offset."""
        super().__init__(offset)
        self.offset = offset


def maps(text: str) -> Iterator[tuple[int, dict[str, str]]]:
    """The offset and the entries of each outermost map, whether or not they are in a list."""
    position = 0
    while token := _TOKEN.match(text, position):
        position = token.end()
        if token[1] != "{":
            continue
        offset, items = token.start(1), []
        while (token := _TOKEN.match(text, position)) and token[1] not in ("}", '"'):
            position = _end_of_collection(text, token.end()) if token[1] in _OPENING else token.end()
            items.append(text[token.start(1) : position])
        if token is None or token[1] != "}":
            raise UnfinishedError(offset)
        position = token.end()
        yield offset, dict(zip(items[::2], items[1::2], strict=False))


def _end_of_collection(text: str, position: int) -> int:
    depth = 1
    for mark in _BRACKET.finditer(text, position):
        depth += (mark[0] in _OPENING) - (mark[0] in _CLOSING)
        if depth == 0:
            return mark.end()
    return len(text)
