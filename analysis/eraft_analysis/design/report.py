"""The report of a search: one HTML file with the frontier and the bills, and no scripts."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from eraft_analysis.design import tables
from eraft_analysis.design.design import FAMILIES
from eraft_analysis.design.outcome import ITEMS, ROLES
from eraft_analysis.design.question import Question
from eraft_analysis.design.search import Answer
from eraft_analysis.design.trial import Trial
from eraft_analysis.plots import palette, theme
from eraft_analysis.plots.charts import references
from eraft_analysis.plots.charts.model import Chart, Panel, Series, extent
from eraft_analysis.report import static
from eraft_analysis.results.statistics import frontier

_TEMPLATE = Path(__file__).parent / "assets" / "design.html"
#: A family that is also a system has that system's look.
_NUMBERS = theme.numbers(FAMILIES)


def write(
    question: Question, answers: Sequence[Answer], remarks: Sequence[str], out: Path, style: theme.Style = theme.SCREEN
) -> None:
    """Write `report.html` and its figures."""
    trials, winners = tables.ranked(answers), [answer.best for answer in answers if answer.best]
    charts = [_frontier(question, trials), _bills(question, winners)] if winners else []
    images = {chart.name: (chart, static.save(chart, style, out / chart.name).read_bytes()) for chart in charts}
    page = static.page(
        _TEMPLATE,
        name=question.resolved["name"],
        assumptions=tables.assumptions(question),
        conclusion=tables.conclusion(question, answers),
        remarks=remarks,
        families=tables.families(answers),
        images=images,
        items=["family", *ITEMS, "total"],
        bills=[[each.design.family, *(f"{cost:.2f}" for cost in (*each.bill.values(), each.cost))] for each in winners],
        rejected=[
            [each.design.family, each.design.describe(question.sites), each.stage, each.problem]
            for each in trials
            if each.problem
        ],
    )
    (out / "report.html").write_text(page, encoding="utf-8")


def pareto(points: Sequence[tuple[float, float]]) -> list[tuple[float, float]]:
    """The points that no other beats in both coordinates, from left to right."""
    return [points[index] for index in frontier(points)]


def _frontier(question: Question, trials: Sequence[Trial]) -> Chart:
    passing = [trial for trial in trials if not trial.problem]
    highest = max(trial.cost for trial in passing if trial.is_confirmed)
    panels = []
    for kind in ("read", "write"):
        series = [one for family in FAMILIES if (one := _family(family, passing, kind))]
        if not series:
            continue
        series.append(Series.frontier([point for one in series for point in zip(one.x, one.y, strict=True)]))
        highest = max(highest, series[-1].y[0])
        if question.resolved["slo"][kind] != "none":
            series.append(references.slo_rule("SLO", x=1000 * question.slo[kind]))
        label, slowest = f"{kind.capitalize()} p99 at the slowest site (ms)", extent([one.x for one in series])[1]
        panels.append(Panel("", label, "USD per day", series, x_limits=(0, 1.08 * slowest)))
    return Chart(
        "Cost against latency",
        "The best designs of each family; designs.csv has the numbers.",
        [replace(panel, y_limits=(0, 1.3 * highest or 1)) for panel in panels],
        name="frontier",
        legend_title="Family",
        hollow_label="faster, but unconfirmed",
    )


def _family(family: str, ranked: Sequence[Trial], kind: str) -> Series | None:
    """A family's confirmed designs, and the faster ones on its own frontier; None if none is confirmed."""
    own = [(trial, p99) for trial in ranked if trial.design.family == family and (p99 := trial.p99_ms(kind))]
    confirmed = [(p99, trial.cost) for trial, p99 in own if trial.is_confirmed]
    if not confirmed:
        return None
    # Projections run low, so a design that is no faster than its family's answer would only promise a false saving.
    faster = [(p99, trial.cost) for trial, p99 in own if p99 < 0.9 * confirmed[0][0]]
    points = list(dict.fromkeys(confirmed + pareto(confirmed + faster)))
    x, y = np.array(points).T
    return Series(family, "scatter", x, y, _NUMBERS[family], hollow=[point not in confirmed for point in points])


def _bills(question: Question, winners: Sequence[Trial]) -> Chart:
    rows, totals = np.arange(len(winners)), np.array([trial.cost for trial in winners])
    roles = {item: palette.ROLES[role] for role, item in ROLES.items()}
    series = [
        Series(item, "stack", rows, np.array(costs), number, is_hatched=number > 0, colour=roles.get(item, "#FFFFFF"))
        for number, item in enumerate(ITEMS)
        if any(costs := [trial.bill[item] for trial in winners])
    ]
    series.append(Series("total", "total", rows, totals, notes=[f"{total:.2f}" for total in totals]))
    panel = Panel("", "Family", "USD per day", series, categories=[trial.design.family for trial in winners])
    seeds = len(question.goal.seeds)
    caption = f"Means of {seeds} seeds." if seeds > 1 else "One seed."
    return Chart("Each family's bill", caption, [panel], name="bills", legend_title="Item")
