"""Finds the highest load with which each design of a sweep passes."""

from __future__ import annotations

import json
import math

import yaml

from eraft_analysis.design.outcome import Outcome
from eraft_analysis.design.tasks import Task, highest
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.specs import Spec, call, resolve
from eraft_analysis.reproduce.headline import designs
from eraft_analysis.reproduce.searches import Record, Source, joined
from eraft_analysis.traces.manifest import YAML_LOADER
from eraft_analysis.traces.remarks import as_cells

COLUMNS = ("design", "seed", "rate_per_s", "run", "verdict", "remarks")
#: Loads are powers of this, rounded to three digits.
_STEP = 1.03
#: The search gives up at a hundredth of the spec's rate.
_MOST_STEPS_DOWN = 156


def search(source: Source) -> Task[list[Record]]:
    """A row for each design and seed."""
    call(source.program, "validate", "--", str(source.path))
    shared = yaml.load(source.path.read_bytes(), YAML_LOADER)
    cases = shared.pop("sweep", {}).get("design")
    if not isinstance(cases, dict):
        raise AnalysisError(f"{source.path}: sweep.design: expected named cases")
    return joined([_at_highest_load(source, shared, name, keys or {}) for name, keys in cases.items()])


def _at_highest_load(source: Source, shared: Spec, name: str, keys: Spec) -> Task[list[Record]]:
    """A design that passes with no load has the runs at the spec's rate."""
    spec = resolve(source.program, shared, [f"{key}={json.dumps(value)}" for key, value in keys.items()])
    if not isinstance(rate := spec["workload"][-1].get("rate"), str):
        raise AnalysisError(f"{source.path}: {name}: expected one rate for all sites in the last phase of the workload")
    guess = round(math.log(float(rate.removesuffix("/s")), _STEP))

    def runs(power: int) -> list[Spec]:
        return [_at(spec, power, seed) for seed in source.seeds]

    def passes(power: int) -> Task[list[Outcome] | None]:
        outcomes = yield runs(power)
        return None if designs.miss(outcomes) else outcomes

    lowest = max(guess - _MOST_STEPS_DOWN, 0)
    power, outcomes = (yield from highest(passes, lowest, guess)) or (guess, (yield runs(guess)))
    return [
        {"design": name, "seed": seed, "rate_per_s": _rate(power), "run": each.run}
        | {"verdict": "fail" if each.error else "pass", **as_cells(each.remarks)}
        for seed, each in zip(source.seeds, outcomes, strict=True)
    ]


def _rate(power: int) -> int:
    return round(float(f"{_STEP**power:.3g}"))


def _at(spec: Spec, power: int, seed: int) -> Spec:
    *earlier, last = spec["workload"]
    # The runner keeps the traces of a spec with the key `sampling`.
    return {"sampling": "none"} | spec | {"seed": seed, "workload": [*earlier, last | {"rate": f"{_rate(power)}/s"}]}
