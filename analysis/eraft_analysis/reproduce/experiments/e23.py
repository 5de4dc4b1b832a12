"""E23: what eraft's own demonstrations showed."""

from __future__ import annotations

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import failed_checks
from eraft_analysis.reproduce.verdicts import Finding
from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.results.statistics import interval, proportion

# The README of eraft-io/eraft shows two recordings: an election with the replication of its log, and a fourth member
# that joins a group of three. Both either work or do not.


def _share(done: list[bool], what: str) -> Finding:
    share = proportion(sum(done), len(done))
    return Finding(share, None if all(done) else f"{what} in {sum(done)} of {len(done)} runs")


def _took_over(row: RunRow) -> bool:
    return any(election.trigger == "crash" and election.won > election.lost for election in row.traces.elections)


def _voters(row: RunRow) -> int:
    return int(row.traces.trace("membership", ["voters"])["voters"].cast(pl.Int64).max() or 0)


def _election(results: Results) -> Finding:
    return _share([_took_over(row) for row in results.where(demonstration="election").sound()], "another leader")


def _membership(results: Results) -> Finding:
    return _share([_voters(row) == 4 for row in results.where(demonstration="membership").sound()], "a fourth voter")


def _draw(results: Results) -> Figure:
    made, (axes,) = canvas.figure("E23: demonstrations", results)
    names = results.values("demonstration")
    groups = [results.where(demonstration=name) for name in names]
    handles = canvas.bars(
        axes,
        names,
        [("time without a leader", [interval([row.number("leaderless_ms") for row in rows]) for rows in groups])],
    )
    axes.set_ylabel("Time without a leader (ms)")
    frame.legend(made, handles)
    return made


EXPERIMENT = Experiment(
    id="E23",
    title="Demonstrations of eraft",
    claims=(
        Claim("share of runs in which another leader takes over", "shown; 1", _election),
        Claim("share of runs in which a fourth voter joins", "shown; 1", _membership),
        Claim("runs that lost a write or broke a check", "0", failed_checks),
    ),
    draw=_draw,
)
