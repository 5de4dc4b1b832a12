"""E9: the bill of a simulated day, for each family's cheapest design."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from eraft_analysis.design.design import FAMILIES, GEO_RAFT, MULTI_RAFT, RAFT, RELAYS
from eraft_analysis.design.tasks import Task
from eraft_analysis.reproduce import panels, searches
from eraft_analysis.reproduce.comparison import Comparison, Measure, claimed_saving, saving
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, PAPER, Claim, Experiment, Headline
from eraft_analysis.reproduce.panels import Panel
from eraft_analysis.reproduce.searches import (
    ANY_VOTERS,
    EQUAL,
    GEO,
    LEADER_READS,
    MULTI,
    PLAIN,
    SPOT_VOTERS,
    STALE_READS,
    Record,
    Source,
    Variant,
)
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.study import Study

_PUBLISHED = 84.5
ABLATIONS = (
    *searches.ABLATIONS,
    Variant("no scaling", (GEO_RAFT,), {"policy.name": "static", "policy.fallback": True}),
)
_RELAYING = Variant("follower relays", (MULTI_RAFT,), {"group.relay.followers": True})


def _search(source: Source) -> Task[list[Record]]:
    reference, *others = source.cases
    variants = [EQUAL, _RELAYING, STALE_READS, LEADER_READS]
    variants += [ANY_VOTERS, *ABLATIONS] if "E24" in source.wanted else []
    tasks = [searches.costs(source, reference, variant) for variant in variants]
    tasks.append(searches.costs(source, reference, SPOT_VOTERS, seeds=source.seeds[:1]))
    rivals = replace(EQUAL, families=(RAFT, RELAYS, GEO_RAFT, MULTI_RAFT))
    return searches.joined(tasks + [searches.costs(source, case, rivals, seeds=source.seeds[:1]) for case in others])


def cost(variant: Variant, families: Sequence[str], case: str | None = None) -> Measure:
    """The lowest bill among some families."""
    return searches.best_of("usd_per_day", min, variant.name, families, case)


def saves(ours: Measure, theirs: Measure) -> Comparison:
    """That one bill is lower than another by enough to count as a help."""
    return Comparison(ours, theirs, saving, (saving(1, HELPS[0]), 100), "USD per day")


def _headline(ours: Variant, theirs: Variant, case: str | None = None) -> Comparison:
    return replace(
        saves(cost(ours, GEO, case), cost(theirs, MULTI, case)),
        bounds=claimed_saving(_PUBLISHED),
        control=cost(ours, PLAIN, case),
        other_controls={f"{family} with spot voters": cost(SPOT_VOTERS, [family]) for family in SPOT_VOTERS.families},
    )


def _over_plain(variant: Variant, case: str | None = None) -> Comparison:
    return saves(cost(variant, GEO, case), cost(variant, PLAIN, case))


def _range(results: Study) -> dict[str, Comparison]:
    return {case: _headline(EQUAL, EQUAL, case) for case in results.values("case")}


def _panels(results: Study) -> list[Panel]:
    bills = {family: cost(EQUAL, [family]) for family in FAMILIES}
    bills[f"{MULTI_RAFT}, {_RELAYING.name}"] = cost(_RELAYING, [MULTI_RAFT])
    return [
        Panel(
            "USD per day",
            bills | {f"{family}, any voters": cost(ANY_VOTERS, [family]) for family in ANY_VOTERS.families},
        ),
        Panel("geo-raft's saving over Multi-Raft (%)", _range(results)),
        Panel(
            "geo-raft's saving over one group without its roles (%)",
            {case: _over_plain(EQUAL, case) for case in results.values("case")},
        ),
    ]


_TEXT = "saving over Multi-Raft, %"
EXPERIMENT = Experiment(
    id="E9",
    title="Cost",
    claims=(
        Claim(_TEXT, f"{_PUBLISHED}", replace(_headline(EQUAL, EQUAL), cases=_range), FAIR, ABSTRACT),
        Claim(_TEXT, f"{_PUBLISHED}", _headline(STALE_READS, LEADER_READS), PAPER, ABSTRACT),
        Claim(
            "saving over Multi-Raft with follower relays, %", "≥ 4.8", saves(cost(EQUAL, GEO), cost(_RELAYING, MULTI))
        ),
        Claim("saving over the best Raft with the same voters, %", "≥ 4.8", _over_plain(EQUAL)),
        Claim("saving over the best Raft, with any voters for both, %", "≥ 4.8", _over_plain(ANY_VOTERS)),
    ),
    search=_search,
    is_slow=True,
    draw=lambda results: panels.draw("E9: the cost of a day", _panels(results), results),
    table=lambda results: panels.table(_panels(results), results),
    headline=Headline(
        "84.5 % lower cost: a small fleet",
        "The whole bill of each system's cheapest design, with revocations and state transfer. "
        "Multi-Raft has no follower relays here; the figure of E9 also shows it with them.",
    ),
)
