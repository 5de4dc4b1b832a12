"""The maps of saving and goodput, as a figure and as a table."""

from __future__ import annotations

from itertools import product

from matplotlib import colormaps
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Rectangle

from eraft_analysis.design.design import GEO_RAFT
from eraft_analysis.plots import frame, theme
from eraft_analysis.reproduce.regimes import answers, rules
from eraft_analysis.reproduce.regimes.answers import CLOSED_FORM, MAPS, MEASURED
from eraft_analysis.reproduce.regimes.curves import Curve, Pricing
from eraft_analysis.reproduce.verdicts import number
from eraft_analysis.results.study import Study

BILLS = {"instances": False, "whole bill": True}
#: Each map's title, the format of a cell, and the values at the ends of its colours, of which dark is worse.
_LOOKS = {"saving": ("Saving (%)", ".0f", 0, 100), "goodput": ("Goodput ratio", ".1f", 1, 11)}
_CONTOURS: dict[str, theme.LineLook] = {
    MEASURED: {"color": theme.BLACK, "linestyle": "-", "linewidth": 1.8},
    CLOSED_FORM: {"color": theme.VERMILLION, "linestyle": ":", "linewidth": 1.8},
}
#: Hatched, since a light grey would pass for a good result in print.
_NO_FLEET: theme.FillLook = {"facecolor": "white", "edgecolor": theme.GREY, "linewidth": 0, "hatch": "////"}
#: A value by column and row.
Cells = dict[tuple[int, int], float]


def draw(results: Study) -> Figure:
    """A column for each service, and a row for each map and bill."""
    services = services_of(results)
    label = f"spot price {answers.spot_ratio(results):g}; one seed, without faults; * extrapolated"
    made = frame.titled("E26: geo-raft against Multi-Raft", label, height=7.2)
    grid = made.subplots(len(MAPS) * len(BILLS), len(services), sharex=True, sharey="row", squeeze=False)
    for line, (name, bill) in zip(grid, product(MAPS, BILLS), strict=True):
        for axes, (service, cases) in zip(line, services.items(), strict=True):
            frame.panel_title(axes, f"{_LOOKS[name][0]}, {bill}: {service}")
            _panel(axes, results, cases, name, bill)
        line[0].set_ylabel("Writes (%)")
    for axes in grid[-1]:
        axes.set_xlabel("Load (machines' worth)")
    lines = [Line2D([], [], **look) for look in _CONTOURS.values()]
    made.legend(
        [*lines, Rectangle((0, 0), 1, 1, **_NO_FLEET)],
        [f"{rules.SAVING:g} % or {rules.GOODPUT:g} times, simulated", "by the closed form", "no fleet was found"],
        loc="outside lower center",
        ncols=3,
    )
    return made


def table(results: Study) -> list[list[str]]:
    """Every cell of the figure, next to its closed form."""
    lines = [["map", "bill", "service", "writes_percent", "load", "measured", "closed_form"]]
    for name, bill, (service, cases) in product(MAPS, BILLS, services_of(results).items()):
        found = [_cells(results, list(cases), name, bill, variant) for variant in _CONTOURS]
        for (y, writes), (x, load) in product(enumerate(cases.values()), enumerate(rules.LOADS)):
            lines.append([name, bill, service, writes, str(load), *(number(cells.get((x, y))) for cells in found)])
    return lines


def services_of(results: Study) -> dict[str, dict[str, str]]:
    """Each service's cases with their percentage of writes, in the order of that."""
    found: dict[str, dict[str, str]] = {answers.service_of(each["case"]): {} for each in results}
    for each in sorted(results, key=lambda each: each.number("write_share")):
        found[answers.service_of(each["case"])][each["case"]] = f"{100 * each.number('write_share'):.4g}"
    return found


def _cells(results: Study, cases: list[str], name: str, bill: str, variant: str) -> Cells:
    pricing = Pricing(answers.spot_ratio(results), BILLS[bill])
    return {
        (rules.LOADS.index(load), y): value
        for y, case in enumerate(cases)
        for load, value in answers.row(answers.rivals(results, case, variant), MAPS[name][0], pricing).items()
    }


def _panel(axes: Axes, results: Study, cases: dict[str, str], name: str, bill: str) -> None:
    _, digits, least, most = _LOOKS[name]
    found = {variant: _cells(results, list(cases), name, bill, variant) for variant in _CONTOURS}
    fleets = [answers.rivals(results, case).geo for case in cases]
    for x, y in product(range(len(rules.LOADS)), range(len(cases))):
        value = found[MEASURED].get((x, y))
        cell = Rectangle((x - 0.5, y - 0.5), 1, 1, **_NO_FLEET)
        axes.add_patch(cell)
        if value is not None:
            colour = colormaps["Blues"](0.6 * (most - value) / (most - least))
            cell.set(facecolor=colour, edgecolor="white", linewidth=0.5, hatch="")
            is_starred = is_extrapolated(fleets[y], rules.LOADS[x])
            text, size = f"{value:{digits}}{'*' * is_starred}", frame.scaled(theme.SMALLEST_TEXT)
            axes.text(x, y, text, ha="center", va="center", fontsize=size)
    for variant, look in _CONTOURS.items():
        edges = _outline({cell for cell, value in found[variant].items() if value >= MAPS[name][1]})
        axes.add_collection(LineCollection(edges, clip_on=False, **look))
    axes.set_xticks(range(len(rules.LOADS)), [str(load) for load in rules.LOADS])
    axes.set_yticks(range(len(cases)), list(cases.values()))
    axes.set(xlim=(-0.5, len(rules.LOADS) - 0.5), ylim=(-0.5, len(cases) - 0.5))
    axes.grid(visible=False)


def is_extrapolated(fleet: Curve, load: int) -> bool:
    """Whether a load needs a larger fleet than any that was run."""
    point = fleet.serving(load)
    return point is not None and point.size > rules.SIZES[GEO_RAFT][-1]


def _outline(cells: set[tuple[int, int]]) -> list[list[tuple[float, float]]]:
    """The edges between these cells and all others."""
    return [
        [(x + (dx - dy) / 2, y + (dy - dx) / 2), (x + (dx + dy) / 2, y + (dy + dx) / 2)]
        for x, y in sorted(cells)
        for dx, dy in ((1, 0), (-1, 0), (0, 1), (0, -1))
        if (x + dx, y + dy) not in cells
    ]
