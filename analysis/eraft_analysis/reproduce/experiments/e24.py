"""E24: an ablation at equal cost, and plain Raft configured to beat geo-raft."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.capacity import INSTANCES_ONLY, REFERENCE, Prices, goodput
from eraft_analysis.reproduce.comparison import Comparison, gain
from eraft_analysis.reproduce.experiment import FAIR, Claim, Experiment
from eraft_analysis.reproduce.experiments.e11 import BUDGETS, GEO_RAFT
from eraft_analysis.reproduce.results import Results
from eraft_analysis.reproduce.statistics import Interval, interval
from eraft_analysis.reproduce.verdicts import HELPS, NotComparableError, number

_ABLATION = ("raft", "follower-reads", "learners", "secretaries", "observers", "geo-raft", "multi-raft")
#: Plain Raft on other machines, and then with other voters, which tolerate fewer faults.
_CHALLENGERS = ("larger-machines", "local-quorum", "local-quorum-larger", "three-voters")


def _goodput(results: Results, design: str, budget: float, prices: Prices = REFERENCE) -> Interval:
    return interval(list(goodput((design,), budget=budget, prices=prices)(results).values()))


def _draw(results: Results) -> Figure:
    made, panels = canvas.figure("E24: ablation at equal cost", results, columns=2, height=3.3)
    handles = []
    bills = (
        (REFERENCE, BUDGETS, "whole bill; no points from 5,000/s on"),
        (INSTANCES_ONLY, (0.06, 0.12, 0.18, 0.24), "instances only"),
    )
    for axes, (prices, budgets, title) in zip(panels, bills, strict=True):
        for position, design in enumerate(_ABLATION + _CHALLENGERS):

            def value(budget: float, design: str = design, prices: Prices = prices) -> Interval:
                return _goodput(results, design, budget, prices)

            handles.append(canvas.curve(axes, budgets, value, design, position))
        frame.panel_title(axes, title)
        axes.set(xlabel="Budget (USD/h)", ylabel="Goodput (operations/s)", ylim=(0, None))
    frame.legend(made, handles)
    return made


def _table(results: Results) -> list[list[str]]:
    def cell(design: str, budget: float) -> str:
        try:
            return number(_goodput(results, design, budget).mean)
        except NotComparableError:
            return ""

    lines = [[design, *(cell(design, budget) for budget in BUDGETS)] for design in _ABLATION + _CHALLENGERS]
    return [["goodput_per_s at USD/h", *map(number, BUDGETS)], *lines]


def _claim(text: str, treatment: tuple[str, ...], baseline: tuple[str, ...]) -> Claim:
    comparison = Comparison(goodput(treatment), goodput(baseline), gain, HELPS, "operations/s")
    return Claim(f"goodput at equal cost, {text}", "≥ 1.05", comparison)


EXPERIMENT = Experiment(
    id="E24",
    title="Ablation at equal cost",
    claims=(
        _claim("follower reads / leader reads", ("follower-reads",), ("raft",)),
        *(_claim(f"{name} / follower reads", (name,), ("follower-reads",)) for name in _ABLATION[2:]),
        _claim("geo-raft / the best Raft with the same voters", GEO_RAFT[FAIR], _ABLATION[:3] + _CHALLENGERS[:1]),
        _claim("geo-raft / the best Raft with fewer or other voters", GEO_RAFT[FAIR], _CHALLENGERS[1:]),
    ),
    draw=_draw,
    shares="E11",
    table=_table,
)
