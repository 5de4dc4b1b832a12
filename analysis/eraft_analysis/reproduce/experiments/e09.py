"""E9: the cost of a day, with each load level billed at a system's cheapest configuration that meets the SLO."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from matplotlib.figure import Figure

from eraft_analysis import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.capacity import INSTANCES_ONLY, REFERENCE, Prices, cheapest, designs
from eraft_analysis.reproduce.comparison import Comparison, Measure, per_seed, saving
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, PAPER, Claim, Experiment, Headline
from eraft_analysis.reproduce.reference import DAY
from eraft_analysis.reproduce.results import Results
from eraft_analysis.reproduce.statistics import Interval
from eraft_analysis.reproduce.verdicts import HELPS, claimed, number

_PUBLISHED = 84.5
#: The configurations of geo-raft and of Multi-Raft. Without a fleet, or with one group, both are plain Raft.
_SYSTEMS = {
    FAIR: (("follower-reads", "secretaries", "geo-raft"), ("follower-reads", "multi-raft")),
    PAPER: (("follower-reads-paper", "secretaries-paper", "geo-raft-paper"), ("raft", "multi-raft-paper")),
}


def _day(names: Sequence[str], prices: Prices = REFERENCE, day: Mapping[int, int] = DAY) -> Measure:
    def cost(rows: Results) -> float:
        return sum(hours * cheapest(rows.where(rate=str(rate)), prices) for rate, hours in day.items())

    return lambda results: per_seed(designs(results, names), cost)


def _saving(mode: str, prices: Prices = REFERENCE, day: Mapping[int, int] = DAY) -> Comparison:
    ours, multi = (_day(names, prices, day) for names in _SYSTEMS[mode])
    least, _ = claimed(100 / (100 - _PUBLISHED))
    return Comparison(ours, multi, saving, (saving(1, least), 100), "USD per day")


def _over_raft(voters: str, names: Sequence[str]) -> Claim:
    comparison = Comparison(_day(_SYSTEMS[FAIR][0]), _day(names), saving, (saving(1, HELPS[0]), 100), "USD per day")
    return Claim(f"saving over the best Raft with {voters}, %", "≥ 4.8", comparison)


_CURVES = [
    (mode, prices, f"{mode}, {label}")
    for mode in _SYSTEMS
    for prices, label in ((REFERENCE, "whole bill"), (INSTANCES_ONLY, "instances only"))
]


def _draw(results: Results) -> Figure:
    made, (left, right) = canvas.figure("E9: saving over Multi-Raft", results, columns=2)
    handles = []
    for position, (mode, prices, label) in enumerate(_CURVES):

        def by_load(rate: float, mode: str = mode, prices: Prices = prices) -> Interval:
            return _saving(mode, prices, {int(rate): 24}).measure(results)

        def by_price(ratio: float, mode: str = mode, prices: Prices = prices) -> Interval:
            return _saving(mode, replace(prices, spot_ratio=ratio)).measure(results)

        handles.append(canvas.curve(left, list(DAY), by_load, label, position))
        canvas.curve(right, (0.1, 0.3, 0.5, 0.75, 1), by_price, label, position)
    for axes, label in ((left, "Constant load (operations/s)"), (right, "Spot price / on-demand price")):
        line = canvas.bound(axes, _PUBLISHED, "published")
        axes.set(xlabel=label, ylabel="Saving (%)", ylim=(min(axes.get_ylim()[0], 0), 100))
    frame.legend(made, [*handles, line])
    return made


def _table(results: Results) -> list[list[str]]:
    lines = [["bill", "saving_percent", "low", "high"]]
    for mode, prices, label in _CURVES:
        found = _saving(mode, prices).measure(results)
        lines.append([label, *map(number, (found.mean, found.low, found.high))])
    return lines


EXPERIMENT = Experiment(
    id="E9",
    title="Cost",
    claims=(
        *(Claim("saving over Multi-Raft, %", f"{_PUBLISHED}", _saving(mode), mode, ABSTRACT) for mode in _SYSTEMS),
        _over_raft("the same voters", ("follower-reads", "learners", "larger-machines")),
        _over_raft("fewer or other voters", ("local-quorum", "three-voters")),
    ),
    draw=_draw,
    headline=Headline(
        "84.5 % lower cost",
        "One day at 500 to 2,500 operations/s, with data transfer. Every system has an ideal autoscaler. "
        "The figure of E9 shows other loads, other spot prices, and instances alone.",
    ),
    table=_table,
)
