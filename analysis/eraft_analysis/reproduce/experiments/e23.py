"""E23: what eraft's own demonstrations showed."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import failed_checks
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import Finding
from eraft_analysis.results.statistics import proportion
from eraft_analysis.results.study import Member, Study

# The README of eraft-io/eraft shows two recordings: an election with the replication of its log, and a fourth member
# that joins a group of three. Both either work or do not.


def _share(done: list[bool], what: str) -> Finding:
    share = proportion(sum(done), len(done))
    return Finding(share, None if all(done) else f"{what} in {sum(done)} of {len(done)} runs")


def _took_over(row: Member) -> bool:
    return any(election.trigger == "crash" and election.won > election.lost for election in row.run.elections)


def _voters(row: Member) -> int:
    return max(map(int, row.run.trace("membership", ["voters"])["voters"].drop_nulls()), default=0)


def _election(results: Study) -> Finding:
    return _share([_took_over(row) for row in passed(results.where(demonstration="election"))], "another leader")


def _membership(results: Study) -> Finding:
    return _share([_voters(row) == 4 for row in passed(results.where(demonstration="membership"))], "a fourth voter")


def _draw(results: Study) -> Figure:
    bars = figures.bars(results, "demonstration", figures.column("leaderless_ms"))
    panel = figures.bar_panel(results, "demonstration", "Demonstration", "Time without a leader (ms)", bars)
    return figures.figure("E23: demonstrations", results, [panel])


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
