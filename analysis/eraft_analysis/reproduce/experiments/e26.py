"""E26: maps of saving and goodput by load and share of writes, and the claim on cost in its most favourable regime."""

from __future__ import annotations

from eraft_analysis.reproduce.experiment import Experiment, Headline
from eraft_analysis.reproduce.regimes import answers, maps
from eraft_analysis.reproduce.regimes.claims import claims

EXPERIMENT = Experiment(
    id="E26",
    title="Where the claims on cost and goodput hold",
    claims=claims("saving", "saving over Multi-Raft with a large fleet, %"),
    search=answers.search,
    columns=answers.COLUMNS,
    draw=maps.draw,
    table=maps.table,
    headline=Headline(
        "84.5 % lower cost: a large fleet",
        "Instances only, in the cell with the most writes that the map puts beyond the contour. "
        "It is confirmed with revocations, state transfer and a leader's crash.",
    ),
)
