"""Experiments whose spec is a question for `eraft design`, and whose results are its answers."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import product
from pathlib import Path
from typing import Any

from eraft_analysis.design.design import FAMILIES, GEO_RAFT, LEARNERS, MULTI_RAFT, RAFT, RELAYS
from eraft_analysis.design.outcome import ITEMS
from eraft_analysis.design.question import QUORUM, Goal, Question
from eraft_analysis.design.search import UNJUDGED, Answer, closest, search
from eraft_analysis.design.tasks import Task, together
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.comparison import Measure, per_seed
from eraft_analysis.reproduce.verdicts import NoDesignError, NotRunError
from eraft_analysis.results.study import Study
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.remarks import RunRemark, as_cells

FILE = "answers.csv"
COLUMNS = (
    "case",
    "variant",
    "family",
    "seed",
    "usd_per_day",
    "offered_per_s",
    "goodput_per_s",
    "design",
    "tried",
    "revocations",
    *ITEMS,
    "run",
    "verdict",
    "remarks",
)
#: A row of that file.
Record = dict[str, Any]
#: Named cases of a sweep, by axis.
Axes = dict[str, dict[str, Any]]
#: Without a fleet, or with one group, both systems are plain Raft.
GEO, MULTI = (RAFT, GEO_RAFT), (RAFT, MULTI_RAFT)
#: The families with one group and none of the paper's roles.
PLAIN = (RAFT, LEARNERS, RELAYS)


@dataclass(frozen=True)
class Variant:
    """A change to the question, and the families that answer it."""

    name: str
    families: Sequence[str]
    pins: Mapping[str, Any] = field(default_factory=dict)
    frees_voters: bool = False
    shares_machines: bool = True


EQUAL = Variant("equal terms", FAMILIES)
ANY_VOTERS = Variant("any voters", FAMILIES, frees_voters=True)
#: The two sides of mode `paper`.
STALE_READS = Variant("stale reads", (*PLAIN, GEO_RAFT), {"workload[0].read": "local"})
LEADER_READS = Variant("leader reads, own machines", MULTI, {"clients.read_from": "leader"}, shares_machines=False)
#: Simpler designs may buy every machine on the spot market, which the paper's baselines could not.
SPOT_VOTERS = Variant("spot voters", (RELAYS, MULTI_RAFT), {"group.market": "spot"})
#: geo-raft without each of its ingredients.
ABLATIONS = (
    Variant("no spot prices", (GEO_RAFT,), {"fleet.market": "on-demand"}),
    Variant("no secretaries", (GEO_RAFT,), {"fleet.secretaries": {}}),
    Variant("no observers", (GEO_RAFT,), {"fleet.observers": {}}),
    Variant("no follower reads", (GEO_RAFT,), {"clients.read_from": "leader"}),
    # Replicas wait to share a ReadIndex request. That is eraft's choice, not the paper's.
    Variant("no ReadIndex interval", (GEO_RAFT,), {"group.read_index_interval": "1us"}),
)


@dataclass(frozen=True)
class Source:
    """An experiment's spec. Its sweep lists the cases, of which the first is the reference."""

    program: str
    path: Path
    seeds: tuple[int, ...]
    effort: int
    warn: Warn
    #: The ids of all experiments that were asked for. One that shares this search may need more variants.
    wanted: Sequence[str] = ()

    @cached_property
    def cases(self) -> dict[str, dict[str, Any]]:
        """The keys that each case sets."""
        axes = []
        for name, values in (Question.read(self.program, self.path, [], Goal()).spec.get("sweep") or {}).items():
            if name == "design":
                self.warn(f"{self.path}: sweep.design: ignored, because designs are searched")
            elif name != "seed" and not isinstance(values, dict | list):
                raise AnalysisError(f"{self.path}: sweep.{name}: found {values}, expected a list or named cases")
            elif name != "seed":
                axes.append(
                    values.items() if isinstance(values, dict) else [(value, {name: value}) for value in values]
                )
        return {
            " ".join(str(label) for label, _ in case) or "reference": {
                key: value for _, keys in case for key, value in (keys or {}).items()
            }
            for case in product(*axes)
        }

    def question(self, case: str, variant: Variant = EQUAL, **goal: Any) -> Question:
        """Every design must keep its quorum after the loss of a site."""
        pins = [f"{key}={json.dumps(value)}" for key, value in {**self.cases[case], **variant.pins}.items()]
        base = Goal(
            "site", effort=self.effort, seeds=self.seeds, shares_machines=variant.shares_machines, in_failure=QUORUM
        )
        question = Question.read(self.program, self.path, pins, replace(base, **goal))
        return question.unpinned("group.voters") if variant.frees_voters else question


def joined(tasks: Sequence[Task[list[Record]]]) -> Task[list[Record]]:
    """The rows of several searches."""
    return [record for records in (yield from together(tasks)) for record in records]


def costs(source: Source, case: str, variant: Variant, **goal: Any) -> Task[list[Record]]:
    """The bill of each family's cheapest design."""
    question = source.question(case, variant, **goal)
    return [
        record
        for answer in (yield from search(question, variant.families))
        for record in records(case, variant.name, question, answer)
    ]


def records(case: str, variant: str, question: Question, answer: Answer) -> list[Record]:
    """A row for each seed. Without a confirmed design it has no numbers, and `design` says why."""
    caveats = [RunRemark(answer.caveat, UNJUDGED)] if answer.caveat else []
    rows = [
        {
            "case": case,
            "variant": variant,
            "family": answer.family,
            "seed": seed,
            "tried": len(answer.trials),
            "verdict": "pass",
            **as_cells(caveats),
        }
        for seed in question.goal.seeds
    ]
    if (best := answer.best) is None:
        return [
            row | {"design": f"none: {each.problem if (each := closest([answer])) else answer.excuse}"} for row in rows
        ]
    return [
        row
        | bill
        | {
            "usd_per_day": sum(bill.values()),
            "design": best.design.describe(question.sites),
            "revocations": outcome.revocations,
            "run": outcome.run,
            **as_cells([*caveats, *outcome.remarks]),
        }
        for row, bill, outcome in zip(rows, best.bills, best.outcomes, strict=True)
    ]


def best_of(
    column: str, choose: Callable[[list[float]], float], variant: str, families: Sequence[str], case: str | None = None
) -> Measure:
    """The best result among some families, by default in the reference case."""

    def value(rows: Study) -> float:
        found = [row.number(column) for row in rows if row["family"] in families and row[column]]
        if not found:
            raise NoDesignError(f"no design of {' or '.join(families)} was found to meet the SLO with {variant}")
        return choose(found)

    def measure(results: Study) -> dict[str, float]:
        if variant not in results.values("variant"):
            raise NotRunError
        return per_seed(results.where(case=case or results.members[0]["case"], variant=variant), value)

    return measure
