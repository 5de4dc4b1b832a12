"""The number of nodes in each role and state over time, summed over all groups."""

from __future__ import annotations

import numpy as np
import polars as pl

from eraft_analysis.traces.run import Run

ROLES = ("voters", "learners", "secretaries", "observers")
#: The states in which a new node does not serve.
STATES = ("starting", "catching up", "draining")
SERVING = "serving"
_FLEET_ROLES = {"secretary": "secretaries", "observer": "observers"}


def phases(run: Run) -> pl.DataFrame:
    """The rows of `instances.csv`, once for each `state` that the instance was in from `from_s` to `until_s`.

    A state that lasts to the end of the run has no end. Rejected requests are left out.
    """
    rows = run.trace("instances").filter(pl.col("ended_by") != "rejection")
    end = pl.when(pl.col("ended_by") == "end-of-run").then(np.inf).otherwise("end_s")
    spans = {
        "starting": ("requested_s", pl.min_horizontal("started_s", end)),
        "catching up": ("started_s", pl.min_horizontal("ready_s", "draining_s", end)),
        SERVING: ("ready_s", pl.min_horizontal("draining_s", end)),
        "draining": ("draining_s", end),
    }
    parts = [
        rows.with_columns(state=pl.lit(state), from_s=pl.col(start), until_s=until)
        for state, (start, until) in spans.items()
    ]
    return pl.concat(parts).filter(pl.col("from_s") < pl.col("until_s"))


def fleet_sizes(run: Run) -> pl.DataFrame:
    """A row for each time at which a count changed: `at_s`, and a column for each role and state that occurs.

    A role counts the nodes that serve. Without `instances.csv` there are no states, and a node counts from its start.
    """
    rows = run.trace("membership", ["at_s", "group", *ROLES]).sort("at_s", maintain_order=True)
    counts = pl.col(ROLES).cast(pl.Int64)
    changes = rows.select("at_s", (counts - counts.shift(fill_value=0)).over("group"))
    if not run.trace("instances").is_empty():
        changes = pl.concat([changes.drop(_FLEET_ROLES.values()), _life_cycle_changes(run)], how="diagonal")
    names = [name for name in (*ROLES, *STATES) if name in changes.columns]
    sizes = changes.group_by("at_s").sum().sort("at_s").select("at_s", pl.col(names).cum_sum())
    # An excerpt starts with the last earlier row.
    sizes = sizes.with_columns(pl.col("at_s").clip(lower_bound=run.start)).unique(
        "at_s", keep="last", maintain_order=True
    )
    sizes = sizes.filter(pl.col("at_s") < run.duration) if run.is_excerpt else sizes
    return sizes.select("at_s", *(name for name in names if sizes[name].sum()))


def _life_cycle_changes(run: Run) -> pl.DataFrame:
    """The steps of the fleet's roles and of the states, and those that keep a member out of its role until ready."""
    role = pl.col("role").replace_strict(_FLEET_ROLES, default=None, return_dtype=pl.String)
    name = pl.when(pl.col("state") == SERVING).then(role).otherwise("state")
    added = phases(run).select("from_s", "until_s", name=name, step=1).drop_nulls("name")
    members = run.trace("membership", ["at_s", "node", "change"]).sort("at_s", maintain_order=True)
    early = (
        members.with_columns(next_s=pl.col("at_s").shift(-1, fill_value=np.inf).over("node"))
        .filter(pl.col("change").is_in(["add-voter", "add-learner"]))
        .join(run.trace("instances").select("node", "ready_s"), on="node")
        .select(
            from_s="at_s",
            until_s=pl.min_horizontal("next_s", "ready_s"),
            name=pl.col("change").str.strip_prefix("add-") + "s",
            step=-1,
        )
    )
    spans = pl.concat([added, early]).filter(pl.col("from_s") < pl.col("until_s"))
    ends = spans.select("name", at_s="until_s", step=-pl.col("step"))
    steps = pl.concat([spans.select("name", at_s="from_s", step="step"), ends]).filter(pl.col("at_s").is_finite())
    columns = [((pl.col("name") == one) * pl.col("step")).cast(pl.Int64).alias(one) for one in (*ROLES, *STATES)]
    return steps.select("at_s", *columns)


def time_averages(edges: np.ndarray, values: np.ndarray, even: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """The edges `even`, and between them the mean of each row of values that step at `edges`."""
    areas = [np.interp(even, edges, np.append(0, np.cumsum(row * np.diff(edges)))) for row in values]
    return even, np.diff(areas, axis=1) / np.diff(even)
