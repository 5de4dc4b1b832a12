"""E11: goodput at equal cost, and how the ratio depends on the SLO and the budget."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.capacity import goodput
from eraft_analysis.reproduce.comparison import Comparison, gain
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, PAPER, Claim, Experiment, Headline
from eraft_analysis.reproduce.reference import BUDGET_USD_PER_HOUR, SLO_MS
from eraft_analysis.reproduce.results import Results
from eraft_analysis.reproduce.statistics import Interval
from eraft_analysis.reproduce.verdicts import claimed

_PUBLISHED = 9
GEO_RAFT = {FAIR: ("follower-reads", "secretaries", "observers", "geo-raft"), PAPER: ("geo-raft-paper",)}
#: The abstracts do not name the baseline of this claim. Multi-Raft with one group is plain Raft.
_BASELINES = {
    ("Multi-Raft", FAIR): ("follower-reads", "multi-raft"),
    ("Multi-Raft", PAPER): ("raft", "multi-raft-paper"),
    ("Raft", FAIR): ("raft", "follower-reads", "learners"),
    ("Raft", PAPER): ("raft",),
}
BUDGETS = (0.1, 0.15, 0.2, 0.25, 0.35, 0.5, 0.7, 1)


def _ratio(baseline: str, mode: str, slo_ms: float = SLO_MS, budget: float = BUDGET_USD_PER_HOUR) -> Comparison:
    ours, theirs = (goodput(names, slo_ms, budget) for names in (GEO_RAFT[mode], _BASELINES[baseline, mode]))
    return Comparison(ours, theirs, gain, claimed(_PUBLISHED), "operations/s")


def _draw(results: Results) -> Figure:
    made, (left, right) = canvas.figure("E11: goodput at equal cost", results, columns=2)
    handles = []
    for number, (baseline, mode) in enumerate(_BASELINES):

        def by_slo(slo_ms: float, baseline: str = baseline, mode: str = mode) -> Interval:
            return _ratio(baseline, mode, slo_ms=slo_ms).measure(results)

        def by_budget(budget: float, baseline: str = baseline, mode: str = mode) -> Interval:
            return _ratio(baseline, mode, budget=budget).measure(results)

        label = f"over {baseline}, {mode}"
        handles.append(canvas.curve(left, (200, 250, 300, 400, 600, 1000), by_slo, label, number))
        canvas.curve(right, BUDGETS, by_budget, label, number)
    for axes, label in ((left, "SLO (ms)"), (right, "Budget (USD/h)")):
        line = canvas.bound(axes, _PUBLISHED, "published")
        axes.set(xlabel=label, ylabel="geo-raft's goodput / baseline's", ylim=(0, 1.05 * axes.get_ylim()[1]))
    frame.legend(made, [*handles, line])
    return made


EXPERIMENT = Experiment(
    id="E11",
    title="Goodput",
    claims=tuple(
        Claim(f"goodput at equal cost, geo-raft / {baseline}", "9", _ratio(baseline, mode), mode, ABSTRACT)
        for baseline, mode in _BASELINES
    ),
    draw=_draw,
    headline=Headline(
        "9 times the goodput",
        "The highest offered rate with a p95 of at most 400 ms, for 0.25 USD/h including data transfer. "
        "The figure of E11 shows other SLOs and budgets.",
    ),
)
