"""Labels for runs: the axes of their sweep, and then what else differs in their specs."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import yaml

from eraft_analysis.traces.run import Run

#: The keys that say how much load is offered.
LOAD = re.compile(r"workload\[\d+\]\.(rate|clients|think)\b.*")
#: These name a run best, if they differ.
_FIRST = ("system", "world", "policy.name")
#: Specs that differ in more keys than this are different experiments, and are known by their names.
_FEW = 4
_ABSENT = "none"

Columns = dict[str, list[str]]


def settings(run: Run) -> dict[str, str]:
    """The spec as text by key, such as `workload[0].rate`, without the seed."""
    found = dict(
        _flattened({name: value for name, value in run.manifest.spec.items() if name not in ("seed", "sweep")})
    )
    return found | {"name": run.manifest.name, "world": run.manifest.world or _ABSENT}


def differences(specs: Sequence[Mapping[str, str]]) -> Columns:
    """The value of each spec for each key in which any two differ."""
    keys = dict.fromkeys(key for spec in specs for key in spec)
    columns = {key: [spec.get(key, _ABSENT) for spec in specs] for key in keys}
    return {key: values for key, values in columns.items() if len(set(values)) > 1}


def axes(runs: Sequence[Run], swept: Sequence[Mapping[str, str]]) -> tuple[Columns, list[str]]:
    """The fewest axes that tell apart runs that differ in more than their seed, with the value of each run.

    `swept` has each run's values in its sweep. Also returns the keys that differ and that no axis names.
    """
    common = [name for name in swept[0] if name != "seed" and all(name in values for values in swept)]
    chosen = differences([{name: values[name] for name in common} for values in swept])
    is_sweep = bool(chosen)
    differing = differences([settings(run) for run in runs])
    first = [*_FIRST, "name"] if len(differing) > _FEW else _FIRST
    order = sorted(differing, key=lambda key: (key not in first, key == "name" != first[-1], not LOAD.fullmatch(key)))
    for key in sorted(order, key=lambda key: first.index(key) if key in first else len(first)):
        if _count([*chosen.values(), differing[key]]) > _count(chosen.values()):
            chosen[key if key not in chosen else f"spec.{key}"] = differing[key]
            is_sweep = False
    # A simulated run that seems to repeat another is no new sample: it is of another build, or a copy.
    seeds = [str(run.manifest.seed) for run in runs]
    if all(run.manifest.world == "simulated" for run in runs) and _count([*chosen.values(), seeds]) < len(runs):
        for places in ([run.path.resolve().parent.name for run in runs], [str(run.path) for run in runs]):
            if _count([*chosen.values(), seeds, places]) == len(runs):
                chosen["directory"] = places
                break
    unnamed = [] if is_sweep else [key for key in differing if key not in chosen and key != "name"]
    return (chosen if is_sweep else _dense(chosen)), unnamed


def names(runs: Sequence[Run]) -> list[str]:
    """A name for each run, which runs share only if they differ in nothing but their seed; empty if all do."""
    found, _ = axes(runs, [{}] * len(runs))
    found.pop("directory", None)
    return [", ".join(named(axis, values[place]) for axis, values in found.items()) for place in range(len(runs))]


def named(axis: str, value: str) -> str:
    """A value as a label: with its axis, unless it is a name."""
    is_bare = re.fullmatch(r"[\d.]+[\w/%]*|[\[{].*|true|false|none|never|unlimited", value)
    return f"{short(axis)} {value}" if is_bare else value


def short(axis: str) -> str:
    """The name of an axis without the first phase of the workload."""
    return axis.removeprefix("workload[0].")


def _dense(chosen: Columns) -> Columns:
    """Join axes that do not form a grid, such as a setting of one system only: their cases belong in one figure."""
    joined = {axis: values for axis, values in chosen.items() if not LOAD.fullmatch(axis)}
    if len(joined) < 2 or _count(joined.values()) == math.prod(len(set(values)) for values in joined.values()):
        return chosen
    cases = [
        ", ".join(named(axis, value) for axis, value in zip(joined, row, strict=True) if value != _ABSENT)
        for row in zip(*joined.values(), strict=True)
    ]
    return {"case": cases} | {axis: values for axis, values in chosen.items() if axis not in joined}


def _count(columns: Iterable[Sequence[str]]) -> int:
    """The number of distinct rows."""
    return len(set(zip(*columns, strict=True))) or 1


def _flattened(value: Any, key: str = "") -> Iterable[tuple[str, str]]:
    if isinstance(value, Mapping):
        for name, member in value.items():
            yield from _flattened(member, f"{key}.{name}" if key else str(name))
    elif isinstance(value, list) and all(isinstance(member, Mapping) for member in value):
        for number, member in enumerate(value):
            yield from _flattened(member, f"{key}[{number}]")
    elif isinstance(value, list):
        yield key, yaml.safe_dump(value, default_flow_style=True, width=math.inf).strip()
    else:
        yield key, str(value).lower() if isinstance(value, bool) else str(value)
