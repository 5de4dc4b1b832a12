"""Matches a value that a user asks for with the values of a column."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence

from eraft_analysis.traces.quantity import scale


def as_text(value: object) -> str:
    """A value as a spec or a CSV file spells it; a policy class by its name."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{key}: {as_text(member)}" for key, member in value.items()) + "}"
    if isinstance(value, type):
        return value.__name__
    return "" if value is None else str(value).lower() if isinstance(value, bool) else str(value)


def matching(wanted: str, texts: Sequence[str], values: Sequence[object]) -> set[int]:
    """The indices of the rows with a value, given the text and the typed value of each row."""
    if exact := {index for index, value in enumerate(values) if as_text(value) == wanted}:
        return exact
    return {index for index, row in enumerate(zip(texts, values, strict=True)) if _is_same(wanted, *row)}


def _is_same(wanted: str, text: str, value: object) -> bool:
    if isinstance(value, bool):
        return wanted.lower() == text
    # Integers must match exactly: a float cannot tell large seeds apart.
    if value is None or (isinstance(value, int) and wanted.isdecimal()) or (quantity := scale([wanted])) is None:
        return False
    number = quantity.values[wanted]
    if quantity.unit or not isinstance(value, int | float):
        both = scale([wanted, text])
        return both is not None and math.isclose(both.values[wanted], both.values[text])
    if isinstance(value, int):
        return value == number
    # polars prints six decimals, and sweep.csv rounds too.
    return math.isclose(value, number) or round(value, 6) == number != 0 or wanted == text
