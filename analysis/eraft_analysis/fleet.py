"""The number of members in each role over time, summed over all groups."""

from __future__ import annotations

import numpy as np
import polars as pl

from eraft_analysis.run import Run

ROLES = ("voters", "learners", "secretaries", "observers")


def fleet_sizes(run: Run) -> pl.DataFrame:
    """A row for each time at which the membership changed: `at_s`, and a column for each role that occurs."""
    rows = run.trace("membership", ["at_s", "group", *ROLES]).sort("at_s", maintain_order=True)
    roles = [role for role in ROLES if rows[role].sum()]
    counts = pl.col(roles).cast(pl.Int64)
    changes = (counts - counts.shift(fill_value=0)).over("group")
    return rows.select("at_s", changes.cum_sum()).unique("at_s", keep="last", maintain_order=True)


def time_averages(edges: np.ndarray, values: np.ndarray, even: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """The edges `even`, and between them the mean of each row of values that step at `edges`."""
    areas = [np.interp(even, edges, np.append(0, np.cumsum(row * np.diff(edges)))) for row in values]
    return even, np.diff(areas, axis=1) / np.diff(even)
