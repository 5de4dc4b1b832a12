"""Makes the table of E26's answers, and reads the curves and the confirmed cells back from it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import asdict
from statistics import fmean

from eraft_analysis.design.design import GEO_RAFT, RELAYS
from eraft_analysis.design.question import Question
from eraft_analysis.design.tasks import Task, together
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.comparison import Measure, per_seed
from eraft_analysis.reproduce.regimes import capacities, closed_form, confirmation, curves, rules
from eraft_analysis.reproduce.regimes.capacities import Capacity
from eraft_analysis.reproduce.regimes.curves import Curve, Point, Pricing, Rivals
from eraft_analysis.reproduce.searches import Record, Source, joined
from eraft_analysis.reproduce.verdicts import NoDesignError
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.remarks import as_cells

COLUMNS = (
    *("case", "variant", "family", "seed", "write_share", "spot_ratio", "worth_per_s", "cell", *curves.COLUMNS),
    *("copies", "design", "within_slo_ratio", "revocations", "run", "verdict", "remarks"),
)
#: The variants with curves.
MEASURED, CLOSED_FORM = "capacity", "closed form"
#: A map's values, and its contour.
Metric = Callable[[Rivals, float, Pricing], float | None]
MAPS: dict[str, tuple[Metric, float]] = {
    "saving": (Rivals.saving, rules.SAVING),
    "goodput": (Rivals.goodput, rules.GOODPUT),
}
#: A confirmed cell's variant is a map's name and one of these.
SIDES = BEYOND, SHORT = ("beyond", "short")


def search(source: Source) -> Task[list[Record]]:
    """Measure every curve, and confirm the first service's cells on each side of each contour."""
    questions = {case: _question(source, case) for case in source.cases}
    keys = [(case, system) for case in questions for system in rules.SIZES]
    found = yield from together(capacities.measure(questions[case], system) for case, system in keys)
    measured = dict(zip(keys, found, strict=True))
    records = [row for (case, system), each in measured.items() for row in _curves(case, questions[case], system, each)]
    first = sorted(
        (case for case in questions if service_of(case) == service_of(keys[0][0])),
        key=lambda case: closed_form.write_share(questions[case]),
    )
    pairs = {
        case: _rivals({name: [each.point for each in measured[case, name]] for name in rules.SIZES}) for case in first
    }
    pricing, tasks = Pricing(_spot_ratio(questions[first[0]])), []
    for name, (metric, contour) in MAPS.items():
        values = {case: row(pair, metric, pricing) for case, pair in pairs.items()}
        case, loads = confirmation.sides(values, contour) or ("", [])
        for side, load in zip(SIDES, loads, strict=False):
            for system, planned in _deployments(name, side, pairs[case], load, pricing).items():
                labels = _labels(case, questions[case], f"{name}, {side}", system) | {"cell": load}
                tasks.append(_confirmed(labels, questions[case], planned, measured.get((case, system), [])))
    return records + (yield from joined(tasks))


def row(pair: Rivals, metric: Metric, pricing: Pricing) -> dict[int, float]:
    """A row of a map, without the loads that a system cannot serve."""
    return {load: value for load in rules.LOADS if (value := metric(pair, load, pricing)) is not None}


def service_of(case: str) -> str:
    """A case is named after its service and its share of writes."""
    return case.rpartition(" ")[0]


def rivals(results: Study, case: str, variant: str = MEASURED) -> Rivals:
    """The curves of a case."""
    rows = [each for each in results if (each["case"], each["variant"]) == (case, variant)]
    return _rivals({name: [point_of(each) for each in rows if each["family"] == name] for name in rules.SIZES})


def spot_ratio(results: Study) -> float:
    """That of the spec."""
    return results.members[0].number("spot_ratio")


def point_of(member: Member) -> Point:
    """The deployment of a row that has one."""
    return Point(*map(member.number, curves.COLUMNS))


def confirmed(
    variant: str, systems: Sequence[str], value: Callable[[Point, Pricing], float], is_whole: bool = False
) -> Measure:
    """A value in a confirmed cell, of the one among these systems that serves the most per dollar."""

    def measure(results: Study) -> dict[str, float]:
        pricing = Pricing(spot_ratio(results), is_whole)
        rows = results.where(variant=variant)
        tried = [each for each in rows if each["family"] in systems]
        if not (passed := [each for each in tried if each["load"]]):
            raise NoDesignError(f"{systems[0]} misses the SLO: {tried[0]['design'] if tried else 'it has no design'}")

        def best(same: Study) -> float:
            return value(max(map(point_of, same), key=lambda point: point.load / point.cost(pricing)), pricing)

        return per_seed(rows.part(passed), best)

    return measure


def place(variant: str, results: Study) -> str:
    """Where a confirmed cell is, and the machines of each system there."""
    rows = {each["family"]: each for each in results.where(variant=variant)}
    first = rows[GEO_RAFT]
    machines = "; ".join(f"{name} {each.number('machines'):.0f}" for name, each in rows.items() if each["machines"])
    writes = 100 * first.number("write_share")
    return f"{service_of(first['case'])}, {first['cell']} machines' worth, {writes:g} % writes (machines: {machines})"


def _question(source: Source, case: str) -> Question:
    question = source.question(case)
    if question.load.varies or len(question.resolved["workload"]) > 1 or len(question.sites) < 2:
        raise AnalysisError(f"{source.path}: expected a workload of one phase with a constant rate, and several sites")
    return question


def _rivals(points: Mapping[str, list[Point]]) -> Rivals:
    return Rivals(Curve(points[GEO_RAFT]), [Curve(points[name], is_divisible=True) for name in rules.BASELINES])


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
            | {"design": design if each.is_measured else "extrapolated"}
        )
    sizes = [*rules.SIZES[system], *[rules.LARGEST_FLEET] * (system == GEO_RAFT)]
    estimates = (closed_form.estimate(question, system, size) for size in sizes)
    return records + [_labels(case, question, CLOSED_FORM, system) | asdict(point) for point in estimates]


def _deployments(name: str, side: str, pair: Rivals, load: int, pricing: Pricing) -> Mapping[str, Point]:
    """The simpler designs are tried beyond the contour, at geo-raft's load."""
    geo = pair.geo.serving(load)
    found = {GEO_RAFT: geo}
    for system, curve in zip(rules.BASELINES, pair.multis, strict=True):
        found[system] = curve.within(geo.cost(pricing), pricing) if geo and name == "goodput" else curve.serving(load)
    if side == BEYOND:
        found |= {RELAYS: geo, rules.SPOT_MULTI_RAFT: pair.multis[0].serving(load)}
    return {system: point for system, point in found.items() if point}


def _confirmed(labels: Record, question: Question, planned: Point, measured: list[Capacity]) -> Task[list[Record]]:
    def shape_of(size: int) -> int:
        """That of the next measured size."""
        return next((each.shape for each in measured if each.point.size >= size), measured[-1].shape if measured else 0)

    seeds = question.goal.seeds if labels["family"] in rules.SIZES else question.goal.seeds[:1]
    runs = yield from confirmation.confirm(question, labels["family"], planned, shape_of, seeds)
    problem = next(filter(None, (rules.miss(run.outcome) for run in runs)), "")
    return [
        labels
        | (asdict(run.point) if run.point else {})
        | {
            "seed": run.seed,
            "copies": run.copies,
            "design": "; ".join(filter(None, (run.design.describe(question.sites), problem))),
            "within_slo_ratio": run.outcome.share("good"),
            "revocations": run.outcome.revocations,
            "run": run.outcome.run,
            **as_cells(run.outcome.remarks),
        }
        for run in runs
    ]
