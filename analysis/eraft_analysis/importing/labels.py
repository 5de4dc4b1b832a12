"""Which of eraft's operations the label in a recording stands for, and so whether it is a read."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.tables.header import words_of
from eraft_analysis.importing.tables.values import listed, mapped
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.schema import READS

#: Other names of eraft's operations, so that they share a panel with simulated ones.
_NAMES = {"put": "update", "set": "update", "write": "update", "w": "update", "cas": "compare-and-swap"}
_NAMES |= dict.fromkeys(("get", "head", "options", "r", "batch_read"), "read")
_WRITES = (
    "update",
    "insert",
    "read-modify-write",
    "delete",
    "compare-and-swap",
    "increment",
    "append",
    "post",
    "patch",
)
_REQUEST = re.compile(r"(get|head|options|put|post|patch|delete)[\s:_-]+(/|https?:).*", re.DOTALL)
#: A label that starts with one of the first is a read, unless it has one of the second: `get_user`, `get_and_set`.
_READING = {"get", "read", "select", "lookup", "mget", "hget", "hgetall", "exists", "range"}
_WRITING = {"and", "or", "then", "modify", "create", "add", "del", "lock", "put", "set", "write", "cas", *_WRITES}


def operations(labels: pl.Series, reads: Sequence[str], warn: Warn) -> pl.Series:
    """The operation of each label. `reads` has the patterns of `--read`, which replace all guesses."""
    found = {label: label.lower() for label in labels.unique()}
    stated: set[str] = set()
    for pattern in reads:
        matches = re.compile(".*".join(map(re.escape, pattern.lower().split("*"))), re.DOTALL).fullmatch
        if not (matched := {label for label, text in found.items() if matches(text)}):
            raise AnalysisError(f"--read: found {pattern}, expected one of the operations {listed(sorted(found), 20)}")
        stated |= matched
    names = {label: _name(text) for label, text in found.items()}
    unknown = {label for label, name in names.items() if name not in (*READS, *_WRITES)}
    posts = {label for label, text in found.items() if names[label] == "post" and text != "post"}
    guessed = set() if reads else {*filter(is_reading, unknown), *filter(_posts_a_read, posts)}
    if guessed:
        warn(f"these operations count as reads: {listed(sorted(guessed))}; if one is none, name the reads with --read")
    others = {names[label] for label in unknown - guessed}
    # A service may take all its requests as POST.
    if len(posts) > 1 and not guessed and set(READS).isdisjoint(names.values()):
        others |= posts
    if others and not reads:
        warn(f"these operations count as writes, for the SLO and for outages: {listed(sorted(others))}; see --read")
    names |= {label: "read" for label in stated | guessed if names[label] not in READS}
    return mapped(labels, lambda label: names[label or ""])


def is_known(label: str) -> bool:
    """Whether a label is a request, or the name of one of eraft's operations."""
    return _name(label.lower()) in (*READS, *_WRITES)


def _name(label: str) -> str:
    word = request[1] if (request := _REQUEST.fullmatch(label)) else label
    # Full-width letters spell the same names, but other labels stay as they are.
    return _NAMES.get(plain := unicodedata.normalize("NFKC", word), plain if plain in (*READS, *_WRITES) else word)


def is_reading(label: str) -> bool:
    """Whether a label is like `getUser`."""
    words = words_of(label)
    return bool(words) and words[0] in _READING and _WRITING.isdisjoint(words)


def _posts_a_read(request: str) -> bool:
    """Judges by the end of the path, as in `POST /v3/kv/range`."""
    return is_reading(request.partition("?")[0].rpartition("/")[2])
