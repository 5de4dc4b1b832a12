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
#: The search gives up at half of the spec's rate.
_MOST_STEPS_DOWN = 24
#: How many loads, from the search's result downwards, get the confirming seeds.
_CONFIRMATIONS = 4
#: It must not be among the seeds that confirm its result.
_SEARCH_SEED = 101


def search(source: Source) -> Task[list[Record]]:
    """A row for each design and confirming seed."""
    call(source.program, "validate", "--", str(source.path))
    shared = yaml.load(source.path.read_bytes(), YAML_LOADER)
    cases = shared.pop("sweep", {}).get("design")
    if not isinstance(cases, dict):
        raise AnalysisError(f"{source.path}: sweep.design: expected named cases")
    return joined([_confirmed(source, shared, name, keys or {}) for name, keys in cases.items()])


def _confirmed(source: Source, shared: Spec, name: str, keys: Spec) -> Task[list[Record]]:
    """A design that passes with no load has the runs of the last one that was tried."""
    spec = resolve(source.program, shared, [f"{key}={json.dumps(value)}" for key, value in keys.items()])
    if not isinstance(rate := spec["workload"][-1].get("rate"), str):
        raise AnalysisError(f"{source.path}: {name}: expected one rate for all sites in the last phase of the workload")
    guess = round(math.log(float(rate.removesuffix("/s")), _STEP))

    def passes(power: int) -> Task[Outcome | None]:
        (outcome,) = yield [_at(spec, power, _SEARCH_SEED)]
        return None if designs.miss([outcome]) else outcome

    first, _ = (yield from highest(passes, guess - _MOST_STEPS_DOWN, guess)) or (guess - _MOST_STEPS_DOWN, None)
    for power in range(first, first - _CONFIRMATIONS, -1):
        outcomes = yield [_at(spec, power, seed) for seed in source.seeds]
        if not designs.miss(outcomes):
            break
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
