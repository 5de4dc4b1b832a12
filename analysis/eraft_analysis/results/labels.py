"""Labels for runs: the axes of their sweep, and then what else differs in their specs."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

import yaml

from eraft_analysis.traces.quantity import Scale, scale, spaced
from eraft_analysis.traces.run import Run

#: The keys that say how much load is offered.
LOAD = re.compile(r"workload\[\d+\]\.(rate|scale|clients|think)\b.*")
#: The keys that say how much is asked of a system. Runs that differ in one have costs that cannot be compared.
DEMAND = re.compile(r"(workload\[\d+\]\.(rate|scale|clients|think|trace|mix|value)|duration|slo)\b.*")
#: The keys that describe what a system faces, rather than a choice in its design.
CONDITION = re.compile(r"(workload|duration|warmup|slo|faults|links|costs|world|spot\.(revocation|price|shock)s?)\b.*")
_PICKLED = re.compile(r"eraft_policy\.pickled, .*/(\w+-[0-9a-f]{8})\.pickle")
#: The values of these keys are clear without the key.
_NAMING = ("name", "model", "preset", "distribution")
#: These name a run best, if they differ.
_FIRST = ("system", "world", "implementation", "policy.name")
#: Specs that differ in more keys than this are different experiments, and are known by their names.
_FEW = 4
_ABSENT = "none"

Columns = dict[str, list[str]]


def settings(run: Run) -> dict[str, str]:
    """The spec as text by key, such as `workload[0].rate`, without the seed."""
    found = dict(
        _flattened({name: value for name, value in run.manifest.spec.items() if name not in ("seed", "sweep")})
    )
    # Each call from Python stores its own copy of a policy object, under a name that identifies the content.
    if stored := _PICKLED.search(found.get("policy.command", "")):
        found["policy.command"] = stored[1]
    found["implementation"] = run.manifest.implementation or "eraft"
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
    specs = [settings(run) for run in runs]
    differing = differences(specs)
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
    unnamed = [key for key in differing if key not in chosen and key != "name"]
    return (chosen, _conditions_between_sweeps(runs, specs, unnamed)) if is_sweep else (_dense(chosen), unnamed)


def _conditions_between_sweeps(
    runs: Sequence[Run], specs: Sequence[Mapping[str, str]], keys: Sequence[str]
) -> list[str]:
    """The conditions among these keys that no sweep varies itself, so that its axes cannot stand for them."""
    sweeps: dict[Path, list[Mapping[str, str]]] = {}
    for run, spec in zip(runs, specs, strict=True):
        sweeps.setdefault(run.path.parent, []).append(spec)
    varied = {key for own in sweeps.values() for key in differences(own)}
    return [key for key in keys if CONDITION.fullmatch(key) and key not in varied]


def names(runs: Sequence[Run]) -> list[str]:
    """A name for each run, which runs share only if they differ in nothing but their seed; empty if all do."""
    found, _ = axes(runs, [{}] * len(runs))
    found.pop("directory", None)
    return [", ".join(named(axis, values[place]) for axis, values in found.items()) for place in range(len(runs))]


def named(axis: str, value: str) -> str:
    """A value as a label: with its axis, unless it is a name."""
    is_bare = re.fullmatch(r"[\d.]+[\w/%]*|[\[{].*|true|false|none|never|unlimited", value)
    return f"{short(axis)} {value}" if is_bare else value


def readable(values: Sequence[str]) -> dict[str, str]:
    """A distinct label for each value of an axis: `mean 3 h` for `{model: exponential, mean: 3h}`.

    Fields that all values share are omitted. Scalars stay as they are.
    """
    labels = {value: value for value in values}
    for value, fields in _differing_fields(values).items():
        labels[value] = ", ".join(_field(key, text) for key, text in fields.items()) or _ABSENT
    shown = list(labels.values())
    return {value: label if shown.count(label) == 1 else value for value, label in labels.items()}


def inner_scale(values: Sequence[str]) -> tuple[str, Scale] | None:
    """The key and its numbers, if the values are mappings that differ only in one number."""
    fields = _differing_fields(values)
    keys = {key for own in fields.values() for key in own}
    if len(keys) != 1 or not all(fields.get(value) for value in values):
        return None
    (key,) = keys
    if (found := scale(own[key] for own in fields.values())) is None:
        return None
    return key, Scale(found.unit, {value: found.values[own[key]] for value, own in fields.items()}, found.factor)


def _differing_fields(values: Sequence[str]) -> dict[str, dict[str, str]]:
    """The fields of each value that is a YAML collection, without those that all have in common."""
    fields = {}
    for value in values:
        with suppress(yaml.YAMLError):
            if value.startswith(("{", "[")):
                # BaseLoader gives only strings, and so keeps the spelling of `1.10` and `on`.
                parsed = yaml.load(value, yaml.BaseLoader)
                is_wrapped = isinstance(parsed, list) and len(parsed) == 1 and isinstance(parsed[0], dict)
                fields[value] = dict(_flattened(parsed[0] if is_wrapped else parsed))
    keys = differences(list(fields.values()))
    differing = {value: {key: text for key, text in own.items() if key in keys} for value, own in fields.items()}
    # If one is a subset of the others, only the common fields can name it.
    return differing if all(differing.values()) else fields


def _field(key: str, text: str) -> str:
    if text.startswith("[") and text.endswith("]"):
        text = ", ".join(spaced(item.strip("'")) for item in text[1:-1].split(", "))
    key = re.sub(r"\[(\d+)\]", lambda index: f" #{int(index[1]) + 1}", key).replace(".", " ").strip()
    return text if not key or key in _NAMING else f"{key}{':' * key[-1].isdigit()} {spaced(text)}"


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


def _flattened(value: object, key: str = "") -> Iterable[tuple[str, str]]:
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
