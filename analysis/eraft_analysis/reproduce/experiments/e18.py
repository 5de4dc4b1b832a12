"""E18: the leader dies while secretaries go on relaying what it said."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet, failed_checks
from eraft_analysis.reproduce.runs import mean_ratio, passed
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, at_most
from eraft_analysis.results.study import Study

# Nothing may diverge, and no secretary may keep a dead leader's followers quiet, as no election would follow. That
# known-bad secretaries are caught is shown by `make mutants`.


def _slower(results: Study) -> Finding:
    with_fleet = passed(results.where(fleet="with"))
    for row in with_fleet:
        check_fleet(row, "secretary", "secretaries")
    without = passed(results.where(fleet="without"))
    for row in (*with_fleet, *without):
        if row.number("leaderless_ms") == 0:
            raise NotComparableError(f"{row.name} was never without a leader: nothing died that led")
    return at_most(mean_ratio(with_fleet, without, "leaderless_ms"), 2.0, "the ratio of times without a leader")


def _draw(results: Study) -> Figure:
    bars = figures.bars(results, "fleet", figures.column("leaderless_ms"))
    panel = figures.bar_panel(results, "fleet", "Secretaries", "Time without a leader (ms)", bars)
    return figures.figure("E18: leader change with live secretaries", results, [panel])


EXPERIMENT = Experiment(
    id="E18",
    title="Leader change with live secretaries",
    claims=(
        Claim("runs that diverged or broke a check", "0", failed_checks),
        Claim("time without a leader, with secretaries / without", "≤ 2 (no zombie keeps followers quiet)", _slower),
    ),
    draw=_draw,
)
