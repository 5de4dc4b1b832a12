"""Works on the distinct values of a column."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import numpy as np
import polars as pl


def mapped(column: pl.Series, value: Callable[[str | None], object], dtype: pl.DataType | None = None) -> pl.Series:
    """A column of categories in which each was replaced, with one call for each distinct value."""
    distinct = column.unique()
    new = pl.Series(column.name, [value(text) for text in distinct], dtype or pl.Categorical)
    if dtype is None and new.equals(distinct):
        return column
    # A null gets the code 0.
    codes, known = ((one.to_physical() + 1).fill_null(0).to_numpy() for one in (column, distinct))
    places = np.zeros(known.max() + 1, np.uint32)
    places[known] = np.arange(len(known))
    return new.gather(places[codes])


def listed(names: Sequence[object], most: int = 8) -> str:
    """The first names, for a message."""
    return ", ".join(str(name)[:40] for name in names[:most]) + ", …" * (len(names) > most)
