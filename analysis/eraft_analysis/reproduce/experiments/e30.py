"""E30: the claim on cost, with a leader's crash and revocations."""

from __future__ import annotations

from functools import partial

from eraft_analysis.reproduce.experiment import Experiment, Headline
from eraft_analysis.reproduce.headline import figures, loads, tables
from eraft_analysis.reproduce.headline.claims import SAVINGS

EXPERIMENT = Experiment(
    id="E30",
    title="Cost with faults",
    claims=tuple(claim for quantity in SAVINGS for claim in quantity.claims),
    spec="headline",
    refit=loads.search,
    columns=loads.COLUMNS,
    draw=partial(figures.recovery, "E30"),
    table=tables.of_designs,
    headline=Headline(
        "84.5 % lower cost: a large fleet",
        "Instances only, with 0.1 % writes and spot instances at a tenth of the price. The leader crashes, and spot "
        "instances are revoked.",
    ),
)
