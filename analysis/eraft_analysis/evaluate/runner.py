"""Runs specs through `eraft sweep`, and caches results by binary, spec and seed."""

from __future__ import annotations

import fcntl
import hashlib
import itertools
import json
import os
import shutil
import sys
import time
import uuid
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from importlib.util import find_spec
from itertools import chain, product
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.controls import MEMORISING, Memory
from eraft_analysis.evaluate.entrants import Entrant, module_settings
from eraft_analysis.evaluate.measures import Result, measure
from eraft_analysis.evaluate.suite import Scenario
from eraft_analysis.program.inputs import write_spec
from eraft_analysis.program.process import Progress, checksum
from eraft_analysis.program.specs import Spec, minimal_spec, with_keys
from eraft_analysis.program.sweeps import SweepRunner
from eraft_analysis.results.evaluation import case_name

#: Results by scenario and policy, in the order of the seeds.
Results = dict[tuple[str, str], list[Result]]

_HERE = Path(__file__).parent


def default_cache() -> Path:
    """The user's cache, shared by all evaluations."""
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "eraft" / "evaluate"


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
    #: The `record.windows` of every run, in place of its scenario's. It changes no result.
    windows: str | None = None

    def run(
        self, name: str, specs: Mapping[str, Spec | Scenario], entrants: Sequence[Entrant], seeds: Sequence[int]
    ) -> Results:
        """Run every scenario with every policy and seed, unless it is cached, as one sweep in the directory `name`."""
        scenarios = [
            replace(each, name=label) if isinstance(each, Scenario) else Scenario(label, each)
            for label, each in specs.items()
        ]
        return self.run_pairs(name, list(product(scenarios, entrants)), seeds)

    def run_pairs(self, name: str, pairs: Sequence[tuple[Scenario, Entrant]], seeds: Sequence[int]) -> Results:
        """As `run`, for some pairs of a scenario and a policy."""
        controlled = {scenario.name: scenario for scenario, entrant in pairs if entrant.control in MEMORISING}
        memories = {label: Memory(self.program, scenario) for label, scenario in controlled.items()}
        versions, specs, keys = self._versions(), {}, {}
        for (scenario, entrant), seed in product(pairs, seeds):
            run, spec, settings = (scenario.name, entrant.name, seed), scenario.at(seed), dict(entrant.settings)
            if entrant.control == "foresight" and scenario.foresight:
                settings = module_settings("eraft_policy.foresight") | {"policy.params": scenario.foresight(seed)}
            elif entrant.control:
                settings = memories[scenario.name].settings(entrant, spec)
            elif entrant.module:
                settings = module_settings(entrant.module) | settings
            elif entrant.is_external:
                # The observations of one run take megabytes.
                settings = {"policy.record": seed == seeds[0]} | settings
            specs[run] = with_keys(spec, settings | ({"record.windows": self.windows} if self.windows else {}))
            keys[run] = None if entrant.is_external else _key(specs[run], *versions)
        found = {run: result for run, key in keys.items() if key and (result := self._cached(key))}
        if missing := [run for run in keys if run not in found]:
            # A user's command may have changed in ways that no checksum covers. Slurm jobs must survive a restart.
            fresh = self.fresh or (not all(keys.values()) and not self.slurm)
            cases = {case_name(*run): specs[run] for run in missing}
            with self._reserved(name) as free_name:
                found |= zip(missing, self._sweep(free_name, cases, fresh), strict=True)
            if self._versions() != versions:
                raise AnalysisError("eraft was rebuilt or edited during the runs; repeat the command")
            for run in missing:
                if (key := keys[run]) and not found[run]["faults"]:
                    self._store(key, found[run])
        else:
            print(f"{name}: {len(keys)} runs are cached", file=sys.stderr)
        return {(s.name, e.name): [found[s.name, e.name, seed] for seed in seeds] for s, e in pairs}

    @contextmanager
    def _reserved(self, name: str) -> Iterator[str]:
        """The name, or a numbered one while another process or thread has a sweep of that name."""
        for candidate in chain([name], (f"{name}-{number}" for number in itertools.count(2))):
            with locked(self.out / f".{candidate}.lock") as is_ours:
                if is_ours:
                    yield candidate
                    return

    def _versions(self) -> tuple[str, str]:
        """Checksums of the program with the code that reads its runs, and of the Python policies."""
        policies = b"".join(path.read_bytes() for path in sorted(_policy_api().rglob("*.py")))
        return checksum(self.program, _HERE / "measures.py", _HERE.parent / "traces" / "placement.py"), hashlib.sha256(
            policies
        ).hexdigest()

    def _cached(self, key: str) -> Result | None:
        try:
            return None if self.fresh else json.loads((self.cache / f"{key}.json").read_text(encoding="utf-8"))
        except (OSError, ValueError):
            return None

    def _store(self, key: str, result: Result) -> None:
        self.cache.mkdir(parents=True, exist_ok=True)
        partial = self.cache / f"{key}.{uuid.uuid4().hex}"
        partial.write_text(json.dumps(result), encoding="utf-8")
        partial.replace(self.cache / f"{key}.json")

    def _sweep(self, name: str, cases: Mapping[str, Spec], fresh: bool) -> list[Result]:
        directory, log = self.out / name, self.out / f"{name}.log"
        spec_file = self.out / f"{name}.inputs" / "sweep.yaml"
        spec_file.parent.mkdir(exist_ok=True)
        write_spec({**minimal_spec(), "sweep": {"case": cases}}, spec_file)
        (directory / "sweep.csv").unlink(missing_ok=True)
        print(f"{name}: {len(cases)} runs in {directory}", file=sys.stderr)
        began, environment = time.monotonic(), _environment(spec_file.parent.absolute() / "python")

        def tell(progress: Progress) -> None:
            print(f"  {progress.done:g} of {len(cases)} after {time.monotonic() - began:.0f} s", file=sys.stderr)

        runner = SweepRunner(self.program, self.jobs, fresh, self.slurm, self.sbatch)
        sweep = runner.run(spec_file, directory, log, progress=tell, environment=environment)
        if len(sweep.rows) != len(cases) or any(row["verdict"] == "error" for row in sweep.rows):
            raise sweep.failure()
        return [measure(directory / row["run"], row) for row in sweep.rows]


@contextmanager
def locked(path: Path) -> Iterator[bool]:
    """Try to lock a file, and yield whether that succeeded."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            is_ours = True
        except BlockingIOError:
            is_ours = False
        yield is_ours


def _environment(library: Path) -> dict[str, str]:
    """Lets any Python import `eraft_policy`, but not the analysis's packages, which suit only one version."""
    for source in _policy_api().rglob("*.py"):
        copy = library / source.relative_to(_policy_api().parent)
        # A sweep repeats the runs of a policy whose files have a new modification time.
        if not copy.exists() or copy.read_bytes() != source.read_bytes():
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source, copy)
    inherited = os.environ.get("PYTHONPATH", "").split(os.pathsep)
    paths = [path for path in inherited if path and Path(path).resolve() != _HERE.resolve().parents[1]]
    return {**os.environ, "PYTHONPATH": os.pathsep.join([str(library), *paths])}


def _key(spec: Spec, program_version: str, policy_version: str) -> str:
    inputs = [program_version, policy_version if "command" in spec.get("policy", {}) else "", spec]
    return hashlib.sha256(json.dumps(inputs, default=lambda file: file.path).encode()).hexdigest()


def _policy_api() -> Path:
    package = find_spec("eraft_policy")
    if package is None or package.origin is None:
        raise ModuleNotFoundError("there is no eraft_policy", name="eraft_policy")
    return Path(package.origin).parent
