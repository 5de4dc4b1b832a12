"""E16: writes whose quorum is far away."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import FAIR, PAPER, Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.rows import Results, RunRow

# The scripts of a prototype (Geo-Raft) compare groups of 3 to 9 with simulated delays of 0, 10 and 50 ms and up to 25
# ms more; no figure is published. There the delay came before calls to followers and not before those to a secretary. A
# relay cannot shorten the way to a quorum: with the same delays for all there is nothing to gain for a single write.
_FAR = "50"


def _latency(system: str) -> Measure:
    def median(row: RunRow) -> float:
        check_fleet(row, "secretary", "secretaries")
        return row.number("write_p50_ms")

    return mean_of(median, system=system, delay=_FAR)


def _draw(results: Results) -> Figure:
    delays = results.values("delay")
    made, panels = canvas.figure("E16: writes over a distance", results, columns=len(delays))
    handles = []
    for axes, delay in zip(panels, delays, strict=True):
        for number, system in enumerate(results.values("system")):
            voters = results.values("voters")
            ys = [results.where(system=system, delay=delay, voters=count).mean("write_p50_ms") for count in voters]
            label = system.replace("geo-raft-paper", "geo-raft, no delay on the secretary's way")
            handles.append(canvas.points(axes, [int(count) for count in voters], ys, label, number))
        axes.set_ylim(bottom=0)
        axes.set_xticks([int(count) for count in results.values("voters")])
        axes.set_xlabel("Voters")
        frame.panel_title(axes, f"{delay} ms one way")
    panels[0].set_ylabel("Write latency, median (ms)")
    frame.legend(made, handles)
    return made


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
