"""Runs specs through `eraft sweep`, and caches results by binary, spec and seed."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from importlib.util import find_spec
from itertools import product
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.inputs import write_spec
from eraft_analysis.evaluate.measures import Result, measure, table
from eraft_analysis.evaluate.suite import Spec
from eraft_analysis.program import run_to_end

#: Results by scenario and policy, in the order of the seeds.
Results = dict[tuple[str, str], list[Result]]

_HERE = Path(__file__).parent


def default_cache() -> Path:
    """The user's cache, shared by all evaluations."""
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "eraft" / "evaluate"


def script(name: str, params: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """The `policy` keys that run one of the benchmark's own policies."""
    command = [sys.executable, "-P", str(_HERE / "scripts" / f"{name}.py")]
    settings = Entrant.command(command, params or {}).settings
    return {key.removeprefix("policy."): value for key, value in settings.items()} | {"record": False}


@dataclass(frozen=True)
class Runner:
    """A program, where its runs go, and how to run them."""

    program: str
    out: Path
    cache: Path = field(default_factory=default_cache)
    jobs: int | None = None
    fresh: bool = False
    slurm: bool = False
    sbatch: Sequence[str] = ()

    def run(self, name: str, specs: Mapping[str, Spec], entrants: Sequence[Entrant], seeds: Sequence[int]) -> Results:
        """Run every spec with every policy and seed, unless it is cached, as one sweep in the directory `name`."""
        policies = {entrant.name: entrant for entrant in entrants}
        keys = {
            (scenario, entrant.name, seed): self._key(spec, entrant, seed)
            for (scenario, spec), entrant, seed in product(specs.items(), entrants, seeds)
        }
        found = {run: result for run, key in keys.items() if key and (result := self._cached(key))}
        if missing := [run for run in keys if run not in found]:
            scenarios = {scenario: specs[scenario] for scenario, _, _ in missing}
            cases = {(policy, seed): {**policies[policy].settings, "seed": seed} for _, policy, seed in missing}
            # A user's command may have changed in ways that no checksum covers. Slurm jobs must survive a restart.
            fresh = self.fresh or (not all(keys.values()) and not self.slurm)
            results = self._sweep(name, scenarios, {f"{p}-seed-{s}": case for (p, s), case in cases.items()}, fresh)
            for (scenario, (policy, seed)), result in zip(product(scenarios, cases), results, strict=True):
                found[scenario, policy, seed] = result
                if (key := keys[scenario, policy, seed]) and not result["faults"]:
                    self._store(key, result)
        else:
            print(f"{name}: {len(keys)} runs are cached", file=sys.stderr)
        return {(s, p): [found[s, p, seed] for seed in seeds] for s, p in product(specs, policies)}

    @cached_property
    def _version(self) -> str:
        """A checksum of the program, and of the code that runs in a cached run or reads it."""
        digest = hashlib.sha256()
        sources = [_HERE / "measures.py", *_HERE.glob("scripts/*.py"), *_policy_api().glob("*.py")]
        for path in [Path(shutil.which(self.program) or self.program), *sorted(sources)]:
            digest.update(path.read_bytes())
        return digest.hexdigest()

    def _key(self, spec: Spec, entrant: Entrant, seed: int) -> str | None:
        if entrant.is_external:
            return None
        text = json.dumps([self._version, spec, sorted(entrant.settings.items()), seed], default=lambda file: file.path)
        return hashlib.sha256(text.encode()).hexdigest()

    def _cached(self, key: str) -> Result | None:
        try:
            return None if self.fresh else json.loads((self.cache / f"{key}.json").read_text(encoding="utf-8"))
        except (OSError, ValueError):
            return None

    def _store(self, key: str, result: Result) -> None:
        self.cache.mkdir(parents=True, exist_ok=True)
        partial = self.cache / f"{key}.{os.getpid()}"
        partial.write_text(json.dumps(result), encoding="utf-8")
        partial.replace(self.cache / f"{key}.json")

    def _sweep(self, name: str, specs: Mapping[str, Spec], cases: Mapping[str, Any], fresh: bool) -> list[Result]:
        directory, spec_file, log = self.out / name, self.out / f"{name}.yaml", self.out / f"{name}.log"
        self.out.mkdir(parents=True, exist_ok=True)
        scenarios = {scenario: {k: v for k, v in spec.items() if k != "seed"} for scenario, spec in specs.items()}
        sweep = {**next(iter(scenarios.values())), "sweep": {"scenario": scenarios, "case": cases}}
        write_spec(sweep, spec_file)
        arguments = ["sweep", str(spec_file.absolute()), f"--out={directory}", *(["--fresh"] if fresh else [])]
        arguments += [f"--jobs={self.jobs}"] if self.jobs is not None else []
        arguments += ["--slurm", *(f"--sbatch={option}" for option in self.sbatch)] if self.slurm else []
        (directory / "sweep.csv").unlink(missing_ok=True)
        count = len(specs) * len(cases)
        print(f"{name}: {count} runs in {directory}", file=sys.stderr)
        self._execute(arguments, log, directory, count)
        rows = table(directory / "sweep.csv") if (directory / "sweep.csv").exists() else []
        if len(rows) != count or any(row["verdict"] == "error" for row in rows):
            # The log ends with the errors, and repeats them for every run.
            last = log.read_text(encoding="utf-8", errors="replace").splitlines()[-3:]
            raise AnalysisError("\n".join([f"not every run could be made; see {log}", *last]))
        return [measure(directory / row["run"], row) for row in rows]

    def _execute(self, arguments: Sequence[str], log: Path, directory: Path, count: int) -> None:
        began = time.time()

        def progress() -> None:
            if not self.slurm:
                done = sum(_modified(path) >= began for path in directory.glob("[0-9]*"))
                print(f"  {done} of {count} after {time.time() - began:.0f} s", file=sys.stderr)

        with log.open("w") as file:
            # With Slurm the program shows its own progress, and may ask a question.
            run_to_end([self.program, *arguments], file, None if self.slurm else file, progress, self._environment())

    def _environment(self) -> dict[str, str]:
        """Lets any Python import `eraft_policy`, but not the analysis's packages, which suit only one version."""
        library = self.out.absolute() / "python"
        shutil.copytree(_policy_api(), library / "eraft_policy", copy_function=shutil.copyfile, dirs_exist_ok=True)
        inherited = os.environ.get("PYTHONPATH", "").split(os.pathsep)
        paths = [path for path in inherited if path and Path(path).resolve() != _HERE.resolve().parents[1]]
        return {**os.environ, "PYTHONPATH": os.pathsep.join([*paths, str(library)])}


def _policy_api() -> Path:
    package = find_spec("eraft_policy")
    if package is None or package.origin is None:
        raise ModuleNotFoundError("there is no eraft_policy", name="eraft_policy")
    return Path(package.origin).parent


def _modified(path: Path) -> float:
    try:
        return path.stat().st_mtime
    except OSError:
        return 0.0
