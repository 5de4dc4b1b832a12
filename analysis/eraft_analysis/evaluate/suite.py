"""A suite: `suite.toml`, and for each scenario a spec or a function in `families.py` that draws one."""

from __future__ import annotations

import copy
import hashlib
import random
import re
import runpy
import sys
import tomllib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache, partial
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.specs import (
    Spec,
    describe,
    minimal_spec,
    resolve,
)
from eraft_policy import risk

#: Policies may be tuned, trained and memorised on these seeds. Scores use those below, or private ones above.
TRAINING_SEEDS = range(101, 1_000_000)


@dataclass(frozen=True)
class Scenario:
    """A spec without a policy, or a family of them, and the parts that recorded traces may replace."""

    name: str
    #: Of a family, the spec of the first training seed.
    spec: Spec
    replaceable: Sequence[str] = ()
    draw: Callable[[int], Spec] | None = None
    #: For a seed, the parameters with which `eraft_policy.foresight` knows its future.
    foresight: Callable[[int], Spec] | None = None

    def at(self, seed: int) -> Spec:
        """The resolved spec of a seed."""
        return {**(self.draw(seed) if self.draw else self.spec), "seed": seed}

    def changed(self, change: Callable[[Spec], Spec]) -> Scenario:
        """The scenario whose spec for each seed is `change` of a copy of this one's."""
        draw = lru_cache(lambda seed: change(copy.deepcopy(self.at(seed))))
        return replace(self, spec=draw(TRAINING_SEEDS[0]), draw=draw)


@dataclass(frozen=True)
class Suite:
    """Scenarios, and the rules by which they are scored."""

    version: str
    #: The share of each site's reads, and of its writes, that must be within the SLO.
    slo_share: float
    scenarios: Sequence[Scenario]
    #: What lost fault tolerance costs. Without a price, a policy could give it up for free.
    failures: risk.FailureModel
    #: What an hour costs in which every operation misses the SLO.
    penalty_usd_per_hour: float = 10.0
    quick_seeds: int = 2
    tuning_seeds: int = 3
    tuning_trials: int = 18
    #: How it differs from its directory, for the report.
    notes: Sequence[str] = ()
    #: The built-in policies of `--quick`; all if there are none.
    quick_policies: Sequence[str] = ()
    #: The number of training seeds of `--fast`.
    fast_seeds: int = 1

    @staticmethod
    def rules(directory: Path) -> Suite:
        """Read how runs are scored, without any scenario."""
        return _rules(_manifest(directory / "suite.toml"))

    @staticmethod
    def load(program: str, directory: Path, only: Sequence[str] = (), settings: Sequence[str] = ()) -> Suite:
        """Read the named scenarios, or all, and apply `KEY=VALUE` settings. The version shows every change."""
        manifest = _manifest(directory / "suite.toml")
        listed = manifest["scenarios"]
        for name in only:
            if name not in listed:
                raise AnalysisError(f"--scenario: found {name}, expected one of {', '.join(listed)}")
        families = _families(program, directory / "families.py")
        for name in families:
            if (directory / f"{name}.yaml").exists():
                raise AnalysisError(f"{directory}: found {name} in both families.py and {name}.yaml, expected one")
        scenarios = [
            replace(_family(program, name, families[name], settings), replaceable=parts)
            if name in families
            else Scenario(name, resolve(program, directory / f"{name}.yaml", settings), parts)
            for name, parts in listed.items()
            if not only or name in only
        ]
        version = str(manifest["version"]) + " (modified)" * (manifest.get("sha256") != checksum(directory))
        version += "".join(f" with {setting}" for setting in settings)
        return replace(_rules(manifest), version=version, scenarios=scenarios)


def _rules(manifest: Mapping[str, Any]) -> Suite:
    rules = {key: value for key, value in manifest.items() if key not in ("version", "scenarios", "sha256")}
    rules["failures"] = risk.FailureModel.of(rules["failures"])
    return Suite(str(manifest["version"]), scenarios=[], **rules)


def checksum(directory: Path) -> str:
    """Of a suite's files, without hidden files, caches and its own line."""
    digest = hashlib.sha256()
    for path in sorted(directory.rglob("*")):
        name = path.relative_to(directory)
        if path.is_file() and not any(part.startswith((".", "__pycache__")) for part in name.parts):
            content = path.read_bytes().replace(b"\r\n", b"\n")
            if name == Path("suite.toml"):
                content = re.sub(rb"(?m)^sha256 *=.*\n?", b"", content)
            digest.update(f"{name.as_posix()} {len(content)} ".encode() + content)
    return digest.hexdigest()


def scenario_tables(path: Path) -> dict[str, Any]:
    """Read a suite's TOML file whose tables are named after its scenarios."""
    tables = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    known = _manifest(path.parent / "suite.toml")["scenarios"]
    if unknown := [name for name in tables if name not in known]:
        raise AnalysisError(f"{path}: found {unknown[0]}, expected one of {', '.join(known)}")
    return tables


def _is_count(value: Any) -> bool:
    return type(value) is int and value > 0


def _is_scenarios(value: Any) -> bool:
    return isinstance(value, dict) and bool(value) and all(isinstance(parts, list) for parts in value.values())


_KEYS: Mapping[str, tuple[str, Callable[[Any], bool]]] = {
    "version": ("a number or a name", lambda value: value is not None),
    "sha256": ("a checksum", lambda value: isinstance(value, str)),
    "slo_share": ("a number above 0 and at most 1", lambda value: type(value) in (int, float) and 0 < value <= 1),
    "scenarios": ("a table with a list for each scenario", _is_scenarios),
    "penalty_usd_per_hour": ("a number above 0", lambda value: type(value) in (int, float) and 0 < value < 1e9),
    "failures": ("per_week and minutes for node, zone and region, and total_loss_factor", risk.is_valid),
    "quick_policies": ("a list of built-in policies", lambda value: isinstance(value, list)),
    **dict.fromkeys(
        ("quick_seeds", "fast_seeds", "tuning_seeds", "tuning_trials"), ("a whole number above 0", _is_count)
    ),
}


def _manifest(path: Path) -> dict[str, Any]:
    try:
        manifest = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except OSError as error:
        raise AnalysisError(f"cannot open {path}: {error.strerror}") from error
    except ValueError as error:
        raise AnalysisError(f"{path}: {error}") from error
    for key in manifest.keys() - _KEYS.keys():
        print(f"warning: {path}: {key} is ignored; the keys are {', '.join(_KEYS)}", file=sys.stderr)
        del manifest[key]
    for key in ("version", "slo_share", "scenarios", *manifest, "failures"):
        expected, is_valid = _KEYS[key]
        if not is_valid(manifest.get(key)):
            raise AnalysisError(f"{path}: {key}: found {manifest.get(key, 'nothing')}, expected {expected}")
    return manifest


def _families(program: str, path: Path) -> dict[str, Callable[[int], Spec]]:
    """For each of the file's `FAMILIES`, a function from a seed to its draw."""
    if not path.exists():
        return {}
    try:
        module = runpy.run_path(str(path))
    except ImportError as error:
        raise AnalysisError(f"{path}: {error}") from error
    if not {"REGIONS", "FAMILIES"} <= module.keys():
        raise AnalysisError(f"{path}: expected REGIONS and FAMILIES")
    round_trips = describe(program, minimal_spec(module["REGIONS"])).round_trips_ms

    def draw(name: str, seed: int) -> Spec:
        return dict(module["FAMILIES"][name](random.Random(f"{name} {seed}"), round_trips))

    return {name: lru_cache(partial(draw, name)) for name in module["FAMILIES"]}


def _family(program: str, name: str, draw: Callable[[int], Spec], settings: Sequence[str]) -> Scenario:
    @lru_cache
    def resolved(seed: int) -> Spec:
        spec = {key: value for key, value in draw(seed).items() if key != "foresight"}
        try:
            return resolve(program, {"name": name, **spec}, settings)
        except AnalysisError as error:
            raise AnalysisError(f"{name}, as seed {seed} draws it: {error}") from error

    first = TRAINING_SEEDS[0]
    foresight = (lambda seed: draw(seed)["foresight"]) if "foresight" in draw(first) else None
    return Scenario(name, resolved(first), draw=resolved, foresight=foresight)
