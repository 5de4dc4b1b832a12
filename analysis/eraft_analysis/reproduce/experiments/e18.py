"""E18: the leader dies while secretaries go on relaying what it said."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet, failed_checks
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, at_most
from eraft_analysis.results.rows import Results

# Nothing may diverge, and no secretary may keep a dead leader's followers quiet, as no election would follow. That
# known-bad secretaries are caught is shown by `make mutants`.


def _slower(results: Results) -> Finding:
    with_fleet = results.where(fleet="with").sound()
    for row in with_fleet:
        check_fleet(row, "secretary", "secretaries")
    without = results.where(fleet="without").sound()
    for row in (*with_fleet, *without):
        if row.number("leaderless_ms") == 0:
            raise NotComparableError(f"{row['run']} was never without a leader: nothing died that led")
    return at_most(with_fleet.ratio(without, "leaderless_ms"), 2.0, "the ratio of times without a leader")


def _draw(results: Results) -> Figure:
    made, (axes,) = canvas.figure("E18: leader change with live secretaries", results)
    fleets = results.values("fleet")
    values = [results.where(fleet=fleet).mean("leaderless_ms") for fleet in fleets]
    handles = canvas.bars(axes, [f"{fleet} secretaries" for fleet in fleets], [("time without a leader", values)])
    axes.set_ylabel("Time without a leader (ms)")
    frame.legend(made, handles)
    return made


EXPERIMENT = Experiment(
    id="E18",
    title="Leader change with live secretaries",
    claims=(
        Claim("runs that diverged or broke a check", "0", failed_checks),
        Claim("time without a leader, with secretaries / without", "≤ 2 (no zombie keeps followers quiet)", _slower),
    ),
    draw=_draw,
)
