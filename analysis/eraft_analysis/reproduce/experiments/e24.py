"""E24: E9's day without each of geo-raft's ingredients. The design is searched again each time."""

from __future__ import annotations

from eraft_analysis.design.design import GEO_RAFT, LEARNERS, RAFT, RELAYS
from eraft_analysis.reproduce import panels
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.e09 import ABLATIONS, cost, saves
from eraft_analysis.reproduce.panels import Panel
from eraft_analysis.reproduce.searches import EQUAL, LEADER_READS, MULTI, STALE_READS

_WHOLE = cost(EQUAL, [GEO_RAFT])
_BILLS = {
    "geo-raft": _WHOLE,
    **{variant.name: cost(variant, [GEO_RAFT]) for variant in (STALE_READS, *ABLATIONS)},
    "Raft with learners": cost(EQUAL, [RAFT, LEARNERS]),
    "Raft with relays": cost(EQUAL, [RELAYS]),
}
_BASELINES = {"Multi-Raft": cost(EQUAL, MULTI), "Multi-Raft, mode paper": cost(LEADER_READS, MULTI)}
_PANELS = [
    Panel("USD per day", _BILLS | _BASELINES),
    *(
        Panel(f"Saving over {name} (%)", {label: saves(bill, theirs) for label, bill in _BILLS.items()})
        for name, theirs in _BASELINES.items()
    ),
]

EXPERIMENT = Experiment(
    id="E24",
    title="What each ingredient saves",
    claims=tuple(
        Claim(f"saving over geo-raft with {each.name}, %", "≥ 4.8", saves(_WHOLE, _BILLS[each.name]))
        for each in ABLATIONS
    ),
    shares="E9",
    is_slow=True,
    draw=lambda results: panels.draw("E24: geo-raft without each ingredient", _PANELS, results),
    table=lambda results: panels.table(_PANELS, results),
)
