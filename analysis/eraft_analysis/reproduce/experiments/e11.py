"""E11: goodput at equal cost. At each rate, each family gets its cheapest design."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from eraft_analysis.design.design import FAMILIES, GEO_RAFT
from eraft_analysis.design.tasks import Task, together
from eraft_analysis.reproduce import goodput, panels, searches
from eraft_analysis.reproduce.comparison import Comparison, Measure, gain
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, PAPER, Claim, Experiment, Headline
from eraft_analysis.reproduce.panels import Panel
from eraft_analysis.reproduce.searches import (
    ABLATIONS,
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
from eraft_analysis.reproduce.verdicts import claimed
from eraft_analysis.results.study import Study

_PUBLISHED = 9
#: The budget, as a multiple of the on-demand price of the spec's voters.
_BUDGET = 5
_OTHER_BUDGETS = {"half the budget": _BUDGET / 2, "twice the budget": 2 * _BUDGET}
_SIDES = {FAIR: (EQUAL, EQUAL), PAPER: (STALE_READS, LEADER_READS)}


def _search(source: Source) -> Task[list[Record]]:
    reference, *others = source.cases
    once, rivals = replace(source, seeds=source.seeds[:1]), replace(EQUAL, families=tuple(dict.fromkeys(GEO + MULTI)))
    tasks = [
        _goodputs(source, reference, reference, variant) for variant in (EQUAL, STALE_READS, LEADER_READS, *ABLATIONS)
    ]
    tasks.append(_goodputs(once, reference, reference, SPOT_VOTERS))
    tasks += [_goodputs(once, case, case, rivals) for case in others]
    return searches.joined(tasks + [_goodputs(once, label, reference, rivals) for label in _OTHER_BUDGETS])


def _goodputs(source: Source, label: str, case: str, variant: Variant) -> Task[list[Record]]:
    question = source.question(case, variant, is_steady=True)
    prices = zip(question.sites, next(iter(question.machines.values())).on_demand, strict=True)
    voters = 24 * sum(question.resolved["group"]["voters"].get(site, 0) * price for site, price in prices)
    budget, rows = _OTHER_BUDGETS.get(label, _BUDGET) * voters, []
    for rate, answer in (yield from together(goodput.highest(question, family, budget) for family in variant.families)):
        for index, row in enumerate(searches.records(label, variant.name, question, answer)):
            rows.append(
                row
                | {
                    "offered_per_s": rate,
                    "goodput_per_s": answer.best and goodput.affordable(rate, answer.best.bills[index], budget),
                }
            )
    return rows


def _goodput(variant: Variant, families: Sequence[str], case: str | None = None) -> Measure:
    return searches.best_of("goodput_per_s", max, variant.name, families, case)


def _ratio(mode: str, baseline: Sequence[str], case: str | None = None) -> Comparison:
    ours, theirs = _SIDES[mode]
    return Comparison(
        _goodput(ours, GEO, case),
        _goodput(theirs, baseline, case),
        gain,
        claimed(_PUBLISHED),
        "operations/s",
        control=_goodput(ours, PLAIN, case),
        other_controls={f"{each} with spot voters": _goodput(SPOT_VOTERS, [each]) for each in SPOT_VOTERS.families},
    )


def _range(results: Study) -> dict[str, Comparison]:
    return {case: _ratio(FAIR, MULTI, case) for case in results.values("case")}


def _panels(results: Study) -> list[Panel]:
    bars = {family: _goodput(EQUAL, [family]) for family in FAMILIES}
    bars |= {f"geo-raft, {variant.name}": _goodput(variant, [GEO_RAFT]) for variant in (STALE_READS, *ABLATIONS)}
    bars |= {f"{family}, mode paper": _goodput(LEADER_READS, [family]) for family in MULTI}
    return [Panel("Goodput (operations/s)", bars), Panel("geo-raft's goodput / Multi-Raft's", _range(results))]


_TEXT = "goodput at equal cost, geo-raft / "
EXPERIMENT = Experiment(
    id="E11",
    title="Goodput",
    # The abstracts do not name the baseline of this claim.
    claims=(
        Claim(f"{_TEXT}Multi-Raft", "9", replace(_ratio(FAIR, MULTI), cases=_range), FAIR, ABSTRACT),
        Claim(f"{_TEXT}Multi-Raft", "9", _ratio(PAPER, MULTI), PAPER, ABSTRACT),
        *(Claim(f"{_TEXT}Raft", "9", _ratio(mode, PLAIN), mode, ABSTRACT) for mode in _SIDES),
    ),
    search=_search,
    is_slow=True,
    draw=lambda results: panels.draw("E11: goodput at equal cost", _panels(results), results),
    table=lambda results: panels.table(_panels(results), results),
    headline=Headline(
        "9 times the goodput: a small fleet",
        "The highest steady rate within the SLO, for a whole bill of five times the voters' price.",
    ),
)
