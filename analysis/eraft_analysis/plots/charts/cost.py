"""What each series cost: instances by role and market, disks, and data transfer."""

from __future__ import annotations

from dataclasses import dataclass, replace

import polars as pl

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots import palette, theme
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.plots.charts.view import View
from eraft_analysis.results import wording
from eraft_analysis.results.statistics import NON_NEGATIVE, interval
from eraft_analysis.traces.run import Run


@dataclass(frozen=True, order=True)
class Part:
    """A part of a bill or of a fleet. Voters sort first, and on-demand before spot."""

    #: Selects the hatch.
    number: int
    is_hatched: bool
    name: str
    colour: str


#: The name and the number of each role.
_ROLES = {
    "voter": ("voters", 0),
    "learner": ("learners", 1),
    "secretary": ("secretaries", 2),
    "observer": ("observers", 3),
}
_OTHER_KINDS = {
    "disk": Part(7, False, "disks", theme.GREY),
    "credits": Part(8, True, "CPU credits", "#FFFFFF"),
    "transfer": Part(9, False, "data transfer", "#FFFFFF"),
}


def part(role: str | None, market: str | None) -> Part:
    """The part that an instance belongs to; every member that is not named otherwise is a voter."""
    role = role if role is not None and role in _ROLES else "voter"
    name, number = _ROLES[role]
    return Part(number, market == "spot", f"{name}, {market or 'on-demand'}", palette.ROLES[role])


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
    for one in sorted({one for same in bills for bill in same for one, amount in bill.items() if amount}):
        means = [interval([bill.get(one, 0.0) for bill in same], NON_NEGATIVE) if same else None for same in bills]
        made = Series.of(one.name, "stack", places, means, one.number)
        series.append(replace(made, is_hatched=one.is_hatched, colour=one.colour))
    series.append(Series.of("total", "total", places, [group.study.mean("cost_usd") for group in groups]))
    panel = Panel(
        "cost", view.legend_title, f"{wording.COST} (USD)", series, categories=[group.name for group in groups]
    )
    chart = view.chart("Cost", f"{wording.COST_PERIOD} Minimum charges count too.", [panel])
    return replace(chart, legend_title="billed for")


def _bill(run: Run) -> dict[Part, float]:
    rows = run.trace("cost", ["kind", "role", "market", "cost_usd"])
    bill: dict[Part, float] = {}
    sums = rows.group_by("kind", "role", "market", maintain_order=True).agg(pl.col("cost_usd").sum())
    for kind, role, market, amount in sums.iter_rows():
        one = _OTHER_KINDS.get(kind) or part(role, market)
        bill[one] = bill.get(one, 0.0) + amount
    return bill
