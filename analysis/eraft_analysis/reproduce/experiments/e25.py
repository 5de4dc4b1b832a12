"""E25: a map of the cheapest family that meets the SLO."""

from __future__ import annotations

from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Rectangle

from eraft_analysis.design.design import FAMILIES, GEO_RAFT
from eraft_analysis.design.search import winner
from eraft_analysis.design.tasks import Task
from eraft_analysis.plots import frame, theme
from eraft_analysis.reproduce import searches
from eraft_analysis.reproduce.experiment import Experiment
from eraft_analysis.reproduce.runs import column_mean
from eraft_analysis.reproduce.searches import EQUAL, Record, Source
from eraft_analysis.reproduce.verdicts import NotComparableError, number
from eraft_analysis.results.study import Study

#: A cell is named PANEL-ROW-COLUMN. Each panel has a title, and labels for its rows and columns.
_PANELS = {
    "writes": ("Workload", "Writes (%)", "Value size"),
    "replicas": ("Network", "Voters per site", "Bandwidth between sites"),
    "leases": ("Clients without voters; leases allowed", "Writes (%)", "Read SLO"),
}


def _search(source: Source) -> Task[list[Record]]:
    return searches.joined(
        [searches.costs(source, cell, EQUAL, is_steady=True, leases=cell.startswith("leases")) for cell in source.cases]
    )


def costs(results: Study, cell: str) -> dict[str, float]:
    """The mean cost in USD per day of each family that has a confirmed design, simplest first."""
    rows = {family: results.where(case=cell, family=family) for family in FAMILIES}
    return {
        family: column_mean(each, "usd_per_day").mean for family, each in rows.items() if each.members[0]["usd_per_day"]
    }


def _label(found: dict[str, float]) -> str:
    """The winner, and what geo-raft costs instead; or the runner-up, if geo-raft wins."""
    if (best := winner(found)) is None:
        return "no design\nfound"
    other = GEO_RAFT if best != GEO_RAFT else winner({name: cost for name, cost in found.items() if name != best})
    margin = f"{round(100 * (found[other] / found[best] - 1)):+} %" if other in found else "none"
    return f"{best} ${found[best]:.2f}\n({other or 'others'}: {margin})"


def _panel(axes: Axes, results: Study, name: str, cells: list[list[str]]) -> None:
    ys, xs = (list(dict.fromkeys(cell[part] for cell in cells)) for part in (1, 2))
    for cell in cells:
        found, column, line = costs(results, "-".join(cell)), xs.index(cell[2]), ys.index(cell[1])
        colour = "#C0C0C0" if (best := winner(found)) is None else theme.colour(theme.numbers(FAMILIES)[best])
        axes.add_patch(Rectangle((column - 0.48, line - 0.47), 0.96, 0.94, facecolor=colour, alpha=0.3))
        axes.text(column, line, _label(found), ha="center", va="center", fontsize=frame.scaled(theme.SMALLEST_TEXT))
    title, rows, columns = _PANELS[name]
    frame.panel_title(axes, title)
    axes.set_xticks(range(len(xs)), xs)
    axes.set_yticks(range(len(ys)), ys)
    axes.set(xlim=(-0.5, len(xs) - 0.5), ylim=(-0.5, len(ys) - 0.5), xlabel=columns, ylabel=rows)
    axes.grid(visible=False)


def _draw(results: Study) -> Figure:
    cells = [cell.split("-", 2) for cell in results.values("case")]
    if any(len(cell) < 3 or cell[0] not in _PANELS for cell in cells):
        raise NotComparableError(f"expected cells named PANEL-ROW-COLUMN, with the panels {', '.join(_PANELS)}")
    first, *others = dict.fromkeys(cell[0] for cell in cells)
    label = f"steady state, USD per day, {len(results.values('seed'))} seeds"
    made = frame.titled("E25: the cheapest family that meets the SLO", label, height=4.2 if others else 2.3)
    grid = made.add_gridspec(2 if others else 1, len(others) or 1)
    for index, name in enumerate((first, *others)):
        axes = made.add_subplot(grid[1, index - 1] if index else grid[0, :])
        _panel(axes, results, name, [cell for cell in cells if cell[0] == name])
    return made


def _table(results: Study) -> list[list[str]]:
    lines = [["usd_per_day", "cheapest", *FAMILIES]]
    for cell in results.values("case"):
        found = costs(results, cell)
        lines.append([cell, winner(found) or "", *(number(found.get(family)) for family in FAMILIES)])
    return lines


EXPERIMENT = Experiment(
    id="E25", title="Where each family wins", claims=(), search=_search, draw=_draw, table=_table, is_slow=True
)
