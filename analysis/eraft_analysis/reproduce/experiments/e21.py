"""E21: acknowledgements straight to the leader, or carried by the secretary."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet
from eraft_analysis.reproduce.runs import mean_ratio, paired, passed
from eraft_analysis.reproduce.verdicts import Finding, at_most, within
from eraft_analysis.results.statistics import interval
from eraft_analysis.results.study import Study

# The published prototypes implement one way of acknowledgements each, and no measurement compares them. Direct ones
# cost a commit the long way, a short one and the long way back. Carried ones add up to two ticks of 150 ms as the
# prototype codes them, and nothing where a secretary acts at once, as ours does.


def _of(results: Study, kind: str) -> Study:
    rows = passed(results.where(acknowledgements=kind))
    for row in rows:
        check_fleet(row, "secretary", "secretaries")
    return rows


def _delay(results: Study) -> Finding:
    ratio = mean_ratio(_of(results, "carried"), _of(results, "direct"), "write_p50_ms")
    return within(ratio, 0.9, 1.1, "the ratio of medians")


def _ticks(results: Study) -> Finding:
    pairs = paired(_of(results, "carried"), _of(results, "direct"))
    gains = [row.number("write_p50_ms") - twin.number("write_p50_ms") for row, twin in pairs]
    return at_most(interval(gains), 300, "the added delay in ms")


def _draw(results: Study) -> Figure:
    bars = [
        figures.bars(results, "acknowledgements", figures.column(f"write_{name}_ms"), name, number)
        for number, name in enumerate(("p50", "p95"))
    ]
    panel = figures.bar_panel(results, "acknowledgements", "Acknowledgement path", "Write latency (ms)", *bars)
    return figures.figure("E21: acknowledgement topologies", results, [panel], "Percentile")


EXPERIMENT = Experiment(
    id="E21",
    title="Acknowledgement topologies",
    claims=(
        Claim("median write latency, carried / direct", "≈ 1 (event-driven); 0.9 to 1.1", _delay),
        Claim("median write latency added by carrying, ms", "≤ 300 (two ticks of 150 ms, as coded)", _ticks),
    ),
    draw=_draw,
)
