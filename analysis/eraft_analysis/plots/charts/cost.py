"""What each series cost: instances by role and market, disks, and data transfer."""

from __future__ import annotations

from dataclasses import replace

import polars as pl

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.plots.charts.view import View
from eraft_analysis.results.statistics import NON_NEGATIVE, interval
from eraft_analysis.traces.run import Run

#: The name and the series number of each role.
_ROLES = {
    "voter": ("voters", 0),
    "learner": ("learners", 4),
    "secretary": ("secretaries", 3),
    "observer": ("observers", 5),
}
_OTHER_KINDS = {
    "disk": ("disks", 2, False),
    "transfer": ("data transfer", 6, False),
    "credits": ("CPU credits", 1, False),
}

#: A part of the bill: its name, its series number and whether it is spot.
Part = tuple[str, int, bool]


def part(role: str | None, market: str | None) -> Part:
    """The part that an instance belongs to; every member that is not named otherwise is a voter."""
    name, number = _ROLES.get(role or "", _ROLES["voter"])
    return f"{name}, {market or 'on-demand'}", number, market == "spot"


def ordered(parts: set[Part]) -> list[Part]:
    """Voters first, and on-demand before spot."""
    return sorted(parts, key=lambda one: one[1:])


def cost(view: View) -> Chart:
    """A stacked bar for each series, with the interval of its total."""
    if any(run.is_excerpt for run in view.study.runs):
        raise NothingToDrawError("a bill is for the whole run, not for a part of its time", is_expected=True)
    groups = view.groups
    bills = [[bill for run in group.study.runs if (bill := _bill(run))] for group in groups]
    if not any(bills):
        raise NothingToDrawError("no run was billed", is_expected=True)
    places = range(len(groups))
    series = []
    for one in ordered({one for same in bills for bill in same for one, amount in bill.items() if amount}):
        means = [interval([bill.get(one, 0.0) for bill in same], NON_NEGATIVE) if same else None for same in bills]
        made = Series.of(one[0], "stack", places, means, one[1])
        series.append(replace(made, is_hatched=one[2]))
    series.append(Series.of("total", "total", places, [group.study.mean("cost_usd") for group in groups]))
    panel = Panel("cost", view.by or "", "Cost of the run (USD)", series, categories=[group.name for group in groups])
    chart = view.chart("Cost", "The bill of the whole run, minimum charges included.", [panel])
    return replace(chart, legend_title="billed for")


def _bill(run: Run) -> dict[Part, float]:
    rows = run.trace("cost", ["kind", "role", "market", "cost_usd"])
    bill: dict[Part, float] = {}
    sums = rows.group_by("kind", "role", "market", maintain_order=True).agg(pl.col("cost_usd").sum())
    for kind, role, market, amount in sums.iter_rows():
        one = _OTHER_KINDS.get(kind) or part(role, market)
        bill[one] = bill.get(one, 0.0) + amount
    return bill
