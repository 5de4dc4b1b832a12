"""E14: closed-loop throughput with the YCSB mixes. The paper's mixes and results were not available."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.comparison import Comparison, gain, mean_of
from eraft_analysis.reproduce.experiment import FAIR, PAPER, Claim, Experiment
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.results.statistics import interval


def _throughput(row: RunRow) -> float:
    return row.number("ok") / row.positive("measured_s")


def _draw(results: Results) -> Figure:
    made, (axes,) = canvas.figure("E14: YCSB", results)
    mixes = results.values("mix")
    series = [
        (design, [interval([_throughput(row) for row in results.where(design=design, mix=mix)]) for mix in mixes])
        for design in results.values("design")
    ]
    frame.legend(made, canvas.bars(axes, mixes, series))
    axes.set(xlabel="Mix", ylabel="Operations/s")
    return made


EXPERIMENT = Experiment(
    id="E14",
    title="YCSB",
    claims=tuple(
        Claim(
            f"throughput with mix {mix}, geo-raft / Raft",
            "≥ 1.05",
            Comparison(
                mean_of(_throughput, design=ours, mix=mix),
                mean_of(_throughput, design=raft, mix=mix),
                gain,
                HELPS,
                "operations/s",
            ),
            mode,
        )
        for mix in "AB"
        for mode, ours, raft in ((FAIR, "geo-raft", "learners"), (PAPER, "geo-raft-paper", "raft-paper"))
    ),
    draw=_draw,
)
