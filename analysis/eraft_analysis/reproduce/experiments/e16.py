"""E16: writes whose quorum is far away."""

from __future__ import annotations

from dataclasses import replace

from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import FAIR, PAPER, Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.study import Member, Study

# The scripts of a prototype (Geo-Raft) compare groups of 3 to 9 with simulated delays of 0, 10 and 50 ms and up to 25
# ms more; no figure is published. There the delay came before RPCs to followers, but not before those to a secretary. A
# relay cannot shorten the path to a quorum, so with equal delays a single write gains nothing.
_FAR = "50"


def _latency(system: str) -> Measure:
    def median(row: Member) -> float:
        check_fleet(row, "secretary", "secretaries")
        return row.number("write_p50_ms")

    return mean_of(median, system=system, delay=_FAR)


def _draw(results: Study) -> Figure:
    names = {"geo-raft-paper": "geo-raft, no delay to the secretary"}
    voters = [int(count) for count in results.values("voters")]
    panels = []
    for (delay,), runs in results.split(["delay"]).items():
        curves = figures.curves(runs, "system", "voters", figures.column("write_p50_ms"))
        curves = [replace(one, name=names.get(one.name, one.name)) for one in curves]
        # With a label of its own, each panel has its own scale.
        panels.append(Panel(f"{delay} ms one way", "Voters", f"Write p50 at {delay} ms (ms)", curves, x_ticks=voters))
    return figures.figure("E16: writes over a distance", results, panels, "System")


EXPERIMENT = Experiment(
    id="E16",
    title="Writes over a distance",
    claims=tuple(
        Claim(
            "median write latency at 50 ms, Raft / geo-raft",
            "≥ 1.05",
            Comparison(_latency(system), _latency("raft"), reduction, HELPS, "ms"),
            mode,
        )
        for mode, system in ((FAIR, "geo-raft"), (PAPER, "geo-raft-paper"))
    ),
    draw=_draw,
)
