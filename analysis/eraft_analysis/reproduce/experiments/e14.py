"""E14: closed-loop throughput with the YCSB mixes. The paper's mixes and results were not available."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, gain, mean_of
from eraft_analysis.reproduce.experiment import FAIR, PAPER, Claim, Experiment
from eraft_analysis.reproduce.runs import throughput
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.study import Study


def _draw(results: Study) -> Figure:
    bars = [
        figures.bars(runs, "mix", throughput, design, figures.numbers(results, "design")[design])
        for (design,), runs in results.split(["design"]).items()
    ]
    return figures.figure(
        "E14: YCSB", results, [figures.bar_panel(results, "mix", "Mix", "Operations/s", *bars)], "Design"
    )


EXPERIMENT = Experiment(
    id="E14",
    title="YCSB",
    claims=tuple(
        Claim(
            f"throughput with mix {mix}, geo-raft / Raft",
            "≥ 1.05",
            Comparison(
                mean_of(throughput, design=ours, mix=mix),
                mean_of(throughput, design=raft, mix=mix),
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
