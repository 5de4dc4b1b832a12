"""Whether each operation in a table succeeded."""

from __future__ import annotations

import re
from collections.abc import Mapping

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import names
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.recording import OUTCOME
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import Name, matching
from eraft_analysis.importing.tables.table import MISSING, ROW, Table
from eraft_analysis.importing.tables.values import listed, mapped
from eraft_analysis.traces.load import Warn

_OUTCOMES = {
    "ok": r"ok|success(ful)?|succeeded|pass(ed)?|[23]\d\d( [a-z].*)?",
    "failed": r"fail(ed|ure)?|err(or)?|[45]\d\d( [a-z].*)?",
    "unknown": r"unknown|info|time(d.?)?out",
}
#: go-ycsb has no column of outcomes, but operations such as READ_ERROR.
_FAILED = re.compile(r"[_-](ERROR|FAILED)$")
_EMPTY = ", such as --ok ''"
#: Spreadsheets translate true and false.
_YES = ("true", "yes", "1", "wahr", "vrai", "verdadero")
_NO = ("false", "no", "0", "falsch", "faux", "falso")
_NO_ERROR = {"", "nil", "<nil>", *map(str.lower, MISSING), *_NO}


def read(
    table: Table, column: int | None, errors: Mapping[str, int], rows: pl.DataFrame, options: Options, warn: Warn
) -> pl.DataFrame:
    """The rows with their `outcome`. `errors` names further columns, which can show a failure despite the status."""
    if column is None and "operation" in rows and any(map(_FAILED.search, rows["operation"].drop_nulls().unique())):
        found = mapped(rows["operation"], lambda name: "failed" if _FAILED.search(name or "") else "ok", OUTCOME)
        rows = rows.with_columns(mapped(rows["operation"], lambda name: name and _FAILED.sub("", name)))
    else:
        found = _of_columns(table, column, errors, rows, options, warn)
    if not (found == "ok").any():
        warn(f"{table.source}: no operation succeeded; if some did, name their outcomes with --ok")
    return rows.with_columns(outcome=found)


def _word(text: str | None) -> str:
    """pandas and numpy write whole numbers as `200.0` and `1.000000e+00`."""
    text = (text or "").lower()
    is_float = re.fullmatch(r"\d{1,9}\.\d*(e[-+]0\d)?", text)
    return str(int(float(text))) if is_float and float(text).is_integer() else text


def _known(word: str) -> str | None:
    return next((name for name, pattern in _OUTCOMES.items() if re.fullmatch(pattern, word)), None)


def _of_errors(name: Name, cells: pl.Series) -> pl.Series:
    """The outcomes that a column of errors stands for."""
    # Where success has no code, a number is an error, even if it would be none in HTTP.
    has_statuses = _NO_ERROR.isdisjoint(map(_word, cells.unique()))

    def outcome(text: str | None) -> str:
        word = _word(text)
        known = _known(word) if has_statuses or not word[:1].isdecimal() else None
        if word in _NO_ERROR or known == "ok":
            return "ok"
        return "unknown" if name.stem in names.TIMEOUTS else known or "failed"

    return mapped(cells, outcome, OUTCOME)


def _of_columns(
    table: Table, column: int | None, errors: Mapping[str, int], rows: pl.DataFrame, options: Options, warn: Warn
) -> pl.Series:
    if column is None:
        if options.ok:
            raise TraceError(table.source, "--ok: found no column of outcomes, expected --outcome-column")
        if options.outcome_column is None:
            warn(f"{table.source}: found no column of outcomes, so every operation counts as a success")
        return pl.repeat("ok", len(rows), dtype=OUTCOME, eager=True).alias("outcome")
    name, cells = table.names[column], rows["outcome"]
    others = {index: _of_errors(table.names[index], rows[key]) for key, index in errors.items()}
    present = set(map(_word, cells.unique()))
    if absent := [word for word in options.ok if _word(word) not in present]:
        warn(f"{table.source}: --ok: found no outcome {absent[0]}, only {listed(sorted(present))}")

    def outcome(text: str | None) -> str | None:
        word = _word(text)
        known = _known(word)
        if options.ok:
            return "ok" if word in map(_word, options.ok) else "unknown" if known == "unknown" else "failed"
        # Under another name, such as `status` or `aborted`, 1 and true may stand for a failure.
        if word in (*_YES, *_NO) and matching([name], names.SUCCESSES):
            return "ok" if word in _YES else "failed"
        return known

    found = _of_errors(name, cells) if names.is_error(name) and not options.ok else mapped(cells, outcome, OUTCOME)
    for index, other in others.items():
        # A failure that `--ok` accepts, such as 404, comes with its error.
        is_accepted = mapped(cells, lambda text: _known(_word(text)), OUTCOME).eq_missing("failed")
        is_hidden = (other != "ok") & found.eq_missing("ok") & ~is_accepted
        if count := is_hidden.sum():
            choice = f"--outcome-column {name.text}"
            if matching([name], names.VERDICTS):
                expected = f"no error where {name.text} is a success, or {choice} or {table.names[index].text}"
                raise table.error(rows[ROW][is_hidden.arg_true()[0]], index, expected)
            warn(
                f"{table.source}: operations with a value in {table.names[index].text} are no successes, "
                f"despite their {name.text}: {count:,}; {choice} ignores it"
            )
        found = other.zip_with(is_hidden | (found.is_null() & (other != "ok")), found).alias("outcome")
    if found.has_nulls():
        first = found.is_null().arg_true()[0]
        expected = f"ok, failed or unknown, or --ok with each value that is a success{'' if cells[first] else _EMPTY}"
        is_flag = len(present) <= 2 and not any(map(_known, present))
        values = sorted(text or "" for text in cells.unique()) if is_flag else []
        choices = [Choice("--ok", value, "if that is a success") for value in values]
        raise AmbiguityError(table.error(rows[ROW][first], column, expected), choices)
    return found
