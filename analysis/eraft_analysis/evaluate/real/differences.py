"""Where real runs differ from their twins, as text and as rows of CSV files."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from pathlib import Path

from eraft_analysis.evaluate.real.twins import Twins
from eraft_analysis.plots.markup import aligned, plain
from eraft_analysis.traces.remarks import Code, grouped

#: The remarks that say that the host distorted a real run.
_HOST_REMARKS = (
    *(Code.HOST_STALLED, Code.HOST_CONTENDED, Code.ADAPTER_BEHIND),
    *(Code.RETRIES_LIMITED, Code.HARNESS_BLOCKED, Code.HARNESS_LATE),
)
_MOST_PRINTED = 4


@dataclass(frozen=True)
class Decision:
    """A row of `decisions.csv`. An action of only one run has only one time."""

    scenario: str
    policy: str
    seed: int
    action: str
    simulated_at_s: float | None
    real_at_s: float | None


@dataclass(frozen=True)
class Row:
    """A row of `twins.csv`: one run."""

    scenario: str
    policy: str
    seed: int
    world: str
    score_usd_per_hour: float | None
    cost_usd_per_hour: float
    penalty_usd_per_hour: float
    risk_usd_per_hour: float
    actions: int
    same_decisions: bool
    last_voters: str
    run: str
    remarks: str


def decisions(twins: Twins) -> list[Decision]:
    """The actions of both runs, aligned as by `diff`."""
    simulated, real = twins.simulated.decisions, twins.real.decisions
    matcher = SequenceMatcher(None, [text for _, text in simulated], [text for _, text in real], autojunk=False)
    key = twins.scenario, twins.policy, twins.seed
    found: list[Decision] = []
    for tag, start, end, real_start, real_end in matcher.get_opcodes():
        left, right = simulated[start:end], real[real_start:real_end]
        if tag == "equal":
            found += [Decision(*key, text, at, other) for (at, text), (other, _) in zip(left, right, strict=True)]
        else:
            found += [Decision(*key, text, at, None) for at, text in left]
            found += [Decision(*key, text, None, at) for at, text in right]
    return found


def rows(twins: Twins, world: str, out: Path) -> list[Row]:
    """The simulated run, and the real one."""
    return [
        Row(
            *(twins.scenario, twins.policy, twins.seed, name),
            *(run.score, run.cost, run.penalty, run.risk),
            len(run.decisions),
            not _differences(twins),
            run.voters,
            str(run.directory.relative_to(out)),
            "; ".join([*run.failures, *run.remarks]),
        )
        for name, run in (("simulated", twins.simulated), (world, twins.real))
    ]


def as_text(table: Sequence[Twins]) -> str:
    """The scores, the decisions that differ, and the remarks."""
    header = [
        "run",
        "simulated",
        "real",
        "difference",
        "of it penalty",
        "risk",
        "actions",
        "decisions",
        "most apart, s",
        "host",
    ]
    different = [(twins.name, found) for twins in table if (found := _differences(twins))]
    idle = sum(not (twins.simulated.decisions or twins.real.decisions) for twins in table)
    lines = [f"Decisions differ in {len(different)} of {len(table)} pairs. In {idle}, neither run has an action."]
    for name, found in different:
        more = [f"and {len(found) - _MOST_PRINTED} more; see decisions.csv"] * (len(found) > _MOST_PRINTED)
        lines += [f"{name}:", *(f"  {line}" for line in found[:_MOST_PRINTED] + more)]
    if remarks := list(_remarks(table)):
        lines += ["", "Remarks:", *remarks]
    return "\n".join([aligned([header, *map(_cells, table)]), "", *map(plain, lines)])


def _differences(twins: Twins) -> list[str]:
    found = []
    if twins.simulated.voters != twins.real.voters:
        sides = (f"{side} {run.voters or 'none'}" for side, run in twins.sides.items())
        found.append(f"voters at the end: {'; '.join(sides)}")
    for each in decisions(twins):
        if each.real_at_s is None:
            found.append(f"only simulated, at {each.simulated_at_s:.1f} s: {each.action}")
        elif each.simulated_at_s is None:
            found.append(f"only real, at {each.real_at_s:.1f} s: {each.action}")
    return found


def _cells(twins: Twins) -> list[str]:
    simulated, real = twins.simulated, twins.real
    shifts = [
        each.real_at_s - each.simulated_at_s
        for each in decisions(twins)
        if each.real_at_s is not None and each.simulated_at_s is not None
    ]
    changes = ["-"] * 3
    if simulated.score is not None and real.score is not None:
        parts = real.score - simulated.score, real.penalty - simulated.penalty, real.risk - simulated.risk
        changes = [f"{part:+z.2f}" for part in parts]
    return [
        twins.name,
        *("failed" if run.score is None else f"{run.score:.2f}" for run in (simulated, real)),
        *changes,
        f"{len(simulated.decisions)}, {len(real.decisions)}",
        "differ" if _differences(twins) else "same" if shifts else "none",
        f"{max(shifts, key=abs):+z.1f}" if shifts else "-",
        "distorted" if any(remark.code in _HOST_REMARKS for remark in real.remarks) else "-",
    ]


def _remarks(table: Sequence[Twins]) -> Iterator[str]:
    for side in ("simulated", "real"):
        for remark in grouped((twins.name, remark) for twins in table for remark in twins.sides[side].remarks):
            yield f"  {side}: {remark}"
