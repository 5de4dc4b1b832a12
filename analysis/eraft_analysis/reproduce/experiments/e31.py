"""E31: the highest load with which each design passes the test of E30."""

from __future__ import annotations

from functools import partial

from eraft_analysis.reproduce.experiment import Experiment
from eraft_analysis.reproduce.headline import figures, loads, tables

EXPERIMENT = Experiment(
    id="E31",
    title="The highest load of each design",
    claims=(),
    search=loads.search,
    columns=loads.COLUMNS,
    draw=partial(figures.recovery, "E31"),
    table=tables.of_designs,
    is_slow=True,
)
