"""The report of a search: one HTML file with the frontier and the bills, and no scripts."""

from __future__ import annotations

import base64
from collections.abc import Sequence
from pathlib import Path

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch

from eraft_analysis.design import tables
from eraft_analysis.design.design import FAMILIES
from eraft_analysis.design.outcome import ITEMS
from eraft_analysis.design.question import Question
from eraft_analysis.design.search import Answer
from eraft_analysis.design.trial import Trial
from eraft_analysis.plots import frame, theme

_ASSETS = Path(__file__).parent / "assets"
_SHARED = _ASSETS.parents[1] / "report" / "assets"


def write(question: Question, answers: Sequence[Answer], remarks: Sequence[str], out: Path) -> None:
    """Write `report.html` and its figures."""
    trials, winners = tables.ranked(answers), [answer.best for answer in answers if answer.best]
    images = {}
    with theme.applied():
        figures = {"frontier": _frontier(question, trials), "bills": _bills(question, winners)} if winners else {}
        for name, figure in figures.items():
            images[name] = base64.b64encode(theme.save(figure, out / name, ["svg", "png"])[0].read_bytes()).decode()
    environment = Environment(
        loader=FileSystemLoader([_ASSETS, _SHARED]), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    page = environment.get_template("design.html").render(
        style=Markup((_SHARED / "page.css").read_text(encoding="utf-8")),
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
    front: list[tuple[float, float]] = []
    for point in sorted(points):
        if not front or point[1] < front[-1][1]:
            front.append(point)
    return front


def _frontier(question: Question, trials: Sequence[Trial]) -> Figure:
    made = frame.titled("Cost against latency", "filled: confirmed; hollow: faster, but unconfirmed", height=3)
    passing = [trial for trial in trials if not trial.problem]
    kinds = [kind for kind in ("read", "write") if any(trial.p99_ms(kind) for trial in passing if trial.is_confirmed)]
    styles = {
        family: {"color": theme.colour(number), "marker": theme.marker(number), "linestyle": ""}
        for number, family in enumerate(FAMILIES)
    }
    handles = [
        Line2D([], [], label=family, **style)
        for family, style in styles.items()
        if any(trial.design.family == family for trial in passing)
    ]
    highest = max(trial.cost for trial in passing if trial.is_confirmed)
    panels = made.subplots(1, len(kinds), sharey=True, squeeze=False)[0]
    for axes, kind in zip(panels, kinds, strict=True):
        points = {trial: (p99, trial.cost) for trial in passing if (p99 := trial.p99_ms(kind))}
        # Projections run low, so a design that is no faster than its family's answer would only promise a false saving.
        answers = {trial.design.family: p99 for trial, (p99, _) in reversed(points.items()) if trial.is_confirmed}
        points = {
            trial: point
            for trial, point in points.items()
            if trial.is_confirmed or point[0] < 0.9 * answers.get(trial.design.family, 0)
        }
        front = pareto(list(points.values()))
        highest = max(highest, front[0][1])
        steps = zip(*front, (max(points.values())[0], front[-1][1]), strict=True)
        handles += axes.step(*steps, where="post", color=theme.GREY, linewidth=0.9, label="frontier")
        for trial, point in reversed(points.items()):
            own = pareto([each for other, each in points.items() if other.design.family == trial.design.family])
            if trial.is_confirmed or point in own:
                fill = "full" if trial.is_confirmed else "none"
                axes.plot(*point, **styles[trial.design.family], markersize=5, fillstyle=fill)
        if question.resolved["slo"][kind] != "none":
            handles.append(
                axes.axvline(1000 * question.slo[kind], color=theme.BLACK, linewidth=0.8, linestyle="--", label="SLO")
            )
        axes.set(xlabel=f"{kind.capitalize()} p99 at the slowest site (ms)", xlim=(0, 1.03 * axes.get_xlim()[1]))
    panels[0].set(ylabel="USD per day", ylim=(0, 1.3 * highest or 1))
    frame.legend(made, handles)
    return made


def _bills(question: Question, winners: Sequence[Trial]) -> Figure:
    made = frame.titled(
        "Each family's bill", f"mean of {len(question.goal.seeds)} seeds", height=1.3 + 0.3 * len(winners)
    )
    axes, handles = made.subplots(), []
    for number, item in enumerate(ITEMS):
        if any(costs := [trial.bill[item] for trial in winners]):
            starts = [sum(trial.bill[earlier] for earlier in ITEMS[:number]) for trial in winners]
            axes.barh([trial.design.family for trial in winners], costs, 0.7, starts, color=theme.colour(number))
            handles.append(Patch(color=theme.colour(number), label=item))
    axes.bar_label(
        axes.barh(range(len(winners)), 0, left=[trial.cost for trial in winners]),
        [f"{trial.cost:.2f}" for trial in winners],
        padding=3,
        fontsize=7,
    )
    axes.invert_yaxis()
    axes.set(xlabel="USD per day", xlim=(0, 1.1 * max(trial.cost for trial in winners) or 1))
    axes.grid(axis="y", visible=False)
    frame.legend(made, handles)
    return made
