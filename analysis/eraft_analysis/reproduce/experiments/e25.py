"""E25: a map of the cheapest design that meets the SLO."""

from __future__ import annotations

from statistics import fmean

from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Rectangle

from eraft_analysis import frame, theme
from eraft_analysis.reproduce.capacity import REFERENCE, bill, meets_slo
from eraft_analysis.reproduce.comparison import per_seed
from eraft_analysis.reproduce.experiment import Experiment
from eraft_analysis.reproduce.results import Results
from eraft_analysis.reproduce.verdicts import number

#: The designs, simplest first. A design wins only if it is more than 2 % cheaper than every simpler one.
_DESIGNS = ("raft", "follower-reads", "learners", "secretaries", "observers", "geo-raft", "multi-raft")
_TIE = 1.02


def costs(results: Results, cell: str) -> dict[str, float]:
    """The mean cost in USD per day of each design that meets the SLO with every seed."""
    found = {}
    for design in _DESIGNS:
        rows = results.where(cell=cell, design=design)
        if all(per_seed(rows, lambda run: meets_slo(run.rows[0])).values()):
            found[design] = 24 * fmean(REFERENCE.total(bill(row)) for row in rows)
    return found


def winner(found: dict[str, float]) -> str | None:
    """The simplest design among the cheapest; None if no design meets the SLO."""
    return next((design for design, cost in found.items() if cost <= _TIE * min(found.values())), None)


def _panel(axes: Axes, results: Results, prefix: str) -> None:
    cells = [cell.split("-")[1:] for cell in results.values("cell") if cell.startswith(prefix)]
    ys, xs = (list(dict.fromkeys(cell[part] for cell in cells)) for part in (0, 1))
    for y, x in cells:
        found = costs(results, f"{prefix}-{y}-{x}")
        best, text, colour = winner(found), "none meets\nthe SLO", "#E3E3E3"
        if best is not None:
            plain = [found[design] for design in _DESIGNS[:3] if design in found]
            versus = f"Raft ${min(plain):.2f}" if plain else "Raft fails"
            text = f"{best}\n${found[best]:.2f}" + ("" if best in _DESIGNS[:3] else f"\n({versus})")
            colour = theme.colour(_DESIGNS.index(best))
        column, line = xs.index(x), ys.index(y)
        axes.add_patch(Rectangle((column - 0.48, line - 0.48), 0.96, 0.96, facecolor=colour, alpha=0.3))
        axes.text(column, line, text, ha="center", va="center", fontsize=6.5, parse_math=False)
    axes.set_xticks(range(len(xs)), xs)
    axes.set_yticks(range(len(ys)), ys)
    axes.set(xlim=(-0.5, len(xs) - 0.5), ylim=(-0.5, len(ys) - 0.5))
    axes.grid(visible=False)


def _draw(results: Results) -> Figure:
    label = f"500 operations/s, {len(results.values('seed'))} seeds, USD per day"
    made = frame.titled("E25: the cheapest design that meets the SLO", label, height=2.9)
    left, right = made.subplots(1, 2, width_ratios=(4, 3))
    _panel(left, results, "writes")
    _panel(right, results, "replicas")
    left.set(xlabel="Value size", ylabel="Writes (%)")
    right.set(xlabel="Bandwidth between sites", ylabel="Voters per site")
    return made


def _table(results: Results) -> list[list[str]]:
    lines = [["usd_per_day", "cheapest", *_DESIGNS]]
    for cell in results.values("cell"):
        found = costs(results, cell)
        lines.append([cell, winner(found) or "", *(number(found.get(design)) for design in _DESIGNS)])
    return lines


EXPERIMENT = Experiment(id="E25", title="Where each design wins", claims=(), draw=_draw, table=_table)
