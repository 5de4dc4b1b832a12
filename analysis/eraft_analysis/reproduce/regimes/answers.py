"""Makes the table of E26's answers, and reads the curves back from it."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import asdict
from statistics import fmean

from eraft_analysis.design.design import GEO_RAFT
from eraft_analysis.design.question import Question
from eraft_analysis.design.tasks import Task, together
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.regimes import capacities, closed_form, curves, rules
from eraft_analysis.reproduce.regimes.capacities import Capacity
from eraft_analysis.reproduce.regimes.curves import Curve, Point, Pricing, Rivals
from eraft_analysis.reproduce.searches import Record, Source
from eraft_analysis.results.study import Member, Study

COLUMNS = (
    *("case", "variant", "family", "seed", "write_share", "spot_ratio", "worth_per_s", *curves.COLUMNS),
    *("design", "run", "verdict", "remarks"),
)
#: The variants with curves.
MEASURED, CLOSED_FORM = "capacity", "closed form"
#: A map's values, and its contour.
Metric = Callable[[Rivals, float, Pricing], float | None]
MAPS: dict[str, tuple[Metric, float]] = {
    "saving": (Rivals.saving, rules.SAVING),
    "goodput": (Rivals.goodput, rules.GOODPUT),
}


def search(source: Source) -> Task[list[Record]]:
    """Measure every curve."""
    questions = {case: _question(source, case) for case in source.cases}
    keys = [(case, system) for case in questions for system in rules.SIZES]
    found = yield from together(capacities.measure(questions[case], system) for case, system in keys)
    return [
        row
        for (case, system), each in zip(keys, found, strict=True)
        for row in _curves(case, questions[case], system, each)
    ]


def row(pair: Rivals, metric: Metric, pricing: Pricing) -> dict[int, float]:
    """A row of a map, without the loads that a system cannot serve."""
    return {load: value for load in rules.LOADS if (value := metric(pair, load, pricing)) is not None}


def service_of(case: str) -> str:
    """A case is named after its service and its share of writes."""
    return case.rpartition(" ")[0]


def rivals(results: Study, case: str, variant: str = MEASURED) -> Rivals:
    """The curves of a case."""
    rows = [each for each in results if (each["case"], each["variant"]) == (case, variant)]
    points = {name: [point_of(each) for each in rows if each["family"] == name] for name in rules.SIZES}
    return Rivals(Curve(points[GEO_RAFT]), [Curve(points[name], is_divisible=True) for name in rules.BASELINES])


def spot_ratio(results: Study) -> float:
    """That of the spec."""
    return results.members[0].number("spot_ratio")


def point_of(member: Member) -> Point:
    """The deployment of a row that has one."""
    return Point(*map(member.number, curves.COLUMNS))


def _question(source: Source, case: str) -> Question:
    question = source.question(case)
    if question.load.varies or len(question.resolved["workload"]) > 1 or len(question.sites) < 2:
        raise AnalysisError(f"{source.path}: expected a workload of one phase with a constant rate, and several sites")
    return question


def _spot_ratio(question: Question) -> float:
    machine = next(iter(question.machines.values()))
    return round(fmean(machine.spot) / fmean(machine.on_demand), 6)


def _labels(case: str, question: Question, variant: str, system: str) -> Record:
    return {
        "case": case,
        "variant": variant,
        "family": system,
        "seed": question.goal.search_seed,
        "write_share": round(closed_form.write_share(question), 9),
        "spot_ratio": _spot_ratio(question),
        "worth_per_s": round(closed_form.machines_worth(question)),
        "verdict": "pass",
    }


def _curves(case: str, question: Question, system: str, measured: Iterable[Capacity]) -> list[Record]:
    records = []
    for each in measured:
        design = rules.shapes(question, system, int(each.point.size))[each.shape].describe(question.sites)
        records.append(
            _labels(case, question, MEASURED, system)
            | asdict(each.point)
            | {"design": design if each.run else "extrapolated", "run": each.run}
        )
    sizes = [*rules.SIZES[system], *[rules.LARGEST_FLEET] * (system == GEO_RAFT)]
    estimates = (closed_form.estimate(question, system, size) for size in sizes)
    return records + [_labels(case, question, CLOSED_FORM, system) | asdict(point) for point in estimates]
