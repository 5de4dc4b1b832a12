"""E26: maps of saving and goodput in steady state, by load and share of writes."""

from __future__ import annotations

from eraft_analysis.reproduce.experiment import Experiment
from eraft_analysis.reproduce.regimes import answers, maps

EXPERIMENT = Experiment(
    id="E26",
    title="Where the claims on cost and goodput can hold",
    claims=(),
    search=answers.search,
    columns=answers.COLUMNS,
    draw=maps.draw,
    table=maps.table,
)
