"""E10: by how many nodes a system grows at a time."""

from __future__ import annotations

from itertools import pairwise
from statistics import fmean

from matplotlib.figure import Figure

from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, mean_of, reduction
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, PAPER, Claim, Experiment, Headline
from eraft_analysis.reproduce.verdicts import NotComparableError, claimed
from eraft_analysis.results.study import Member, Study


def _step(row: Member) -> float:
    """The mean number of nodes that were added, over the epochs in which the system grew."""
    sizes = [sum(epoch) for epoch in row.run.trace("epochs", ["voters", "learners", "secretaries", "observers"]).rows()]
    growth = [after - before for before, after in pairwise(sizes) if after > before]
    if not growth:
        raise NotComparableError(f"{row.name} never grows")
    return fmean(growth)


def _steps(ours: str, baseline: str, ratio: float) -> Comparison:
    return Comparison(
        mean_of(_step, design=ours),
        mean_of(_step, design=baseline),
        reduction,
        claimed(ratio),
        "nodes",
        control=mean_of(_step, design="learners"),
    )


def _draw(results: Study) -> Figure:
    panel = figures.bar_panel(
        results, "design", "Design", "Nodes added by a step", figures.bars(results, "design", _step)
    )
    return figures.figure("E10: scaling steps", results, [panel])


_MULTI = "nodes per scaling step, Multi-Raft / geo-raft"
EXPERIMENT = Experiment(
    id="E10",
    title="Scaling steps",
    claims=(
        Claim(_MULTI, "5 to 7", _steps("geo-raft", "multi-raft", 5), FAIR, ABSTRACT),
        Claim(_MULTI, "5 to 7", _steps("geo-raft-paper", "multi-raft-paper", 5), PAPER, ABSTRACT),
        # No policy adds voters, so this claim has no mode paper. Two voters at a time would be 2 by definition.
        Claim("nodes per scaling step, Raft / geo-raft", "2", _steps("geo-raft", "learners", 2), FAIR, ABSTRACT),
    ),
    draw=_draw,
    headline=Headline(
        "5 to 7 times smaller scaling steps",
        "The ratio follows from the group size: Multi-Raft adds a group on machines of their own, and geo-raft "
        "adds single nodes. Raft can also add single nodes, as learners.",
    ),
)
