"""Runs specs through `eraft sweep`, and caches results by binary, spec and seed."""

from __future__ import annotations

import fcntl
import hashlib
import itertools
import json
import os
import py_compile
import shlex
import shutil
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field, replace
from importlib.util import find_spec
from itertools import chain, product
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.controls import Memories
from eraft_analysis.evaluate.entrants import Entrant, has_replay, module_settings
from eraft_analysis.evaluate.hiding import elsewhere
from eraft_analysis.evaluate.losses.itemising import itemised
from eraft_analysis.evaluate.losses.misses import RoundTrips
from eraft_analysis.evaluate.measures import Result, measure
from eraft_analysis.evaluate.pace import Pace
from eraft_analysis.evaluate.suite import Scenario
from eraft_analysis.plots.markup import plain
from eraft_analysis.program.cache import ResultCache
from eraft_analysis.program.inputs import write_spec
from eraft_analysis.program.process import Progress, checksum
from eraft_analysis.program.specs import Description, Spec, describe, minimal_spec, with_keys
from eraft_analysis.program.sweeps import SweepRunner
from eraft_analysis.results.evaluation import case_name
from eraft_analysis.results.sweep_table import FILE as TABLE
from eraft_analysis.results.sweep_table import read_rows

#: Results by scenario and policy, in the order of the seeds.
Results = dict[tuple[str, str], list[Result]]

#: Where in the cache the specs are while a user's command runs.
HIDDEN = "hidden"
_HERE = Path(__file__).parent
#: Enough for a traceback with its cause.
_LOG_LINES = 40


def default_cache() -> Path:
    """The user's cache, shared by all evaluations."""
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "eraft" / "evaluate"


class RunFailure(AnalysisError):
    """A policy or a check failed, and the remaining runs were not made."""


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
    #: Whether the first failure of a user's command, or of a check, ends all runs with a `RunFailure`.
    fails_fast: bool = False
    #: Whether `out` has no specs while a user's command runs. No other sweep may then run there.
    hides_specs: bool = False
    _known_round_trips: dict[str, RoundTrips] = field(default_factory=dict, init=False, repr=False, compare=False)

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
        versions, specs, keys = self._versions(), {}, {}
        cache, memory = ResultCache(self.cache, versions[0]), Memories(self.program)
        # With one seed after the other, the first runs show how long the others will take.
        for seed, (scenario, entrant) in product(seeds, pairs):
            run = (scenario.name, entrant.name, seed)
            specs[run] = self.spec(scenario, entrant, seed, memory)
            if not entrant.is_external:
                keys[run] = _key(cache, specs[run], versions[1])
            elif "policy.record" not in entrant.settings:
                # The observations of one run take megabytes.
                specs[run] = with_keys(specs[run], {"policy.record": seed == seeds[0] or self.fails_fast})
        found = {run: result for run, key in keys.items() if not self.fresh and (result := cache.get(key))}
        if missing := {run: spec for run, spec in specs.items() if run not in found}:
            found |= zip(missing, self._make(name, missing, has_commands=len(keys) < len(specs)), strict=True)
            if self._versions() != versions:
                raise AnalysisError("eraft was rebuilt or edited during the runs; repeat the command")
            for run in missing.keys() & keys.keys():
                if not found[run]["faults"]:
                    cache.put(keys[run], found[run])
        else:
            print(f"{name}: {len(specs)} runs are cached", file=sys.stderr)
        return {(s.name, e.name): [found[s.name, e.name, seed] for seed in seeds] for s, e in pairs}

    def spec(self, scenario: Scenario, entrant: Entrant, seed: int, memory: Memories | None = None) -> Spec:
        """That of one run."""
        spec, settings = scenario.at(seed), dict(entrant.settings)
        if entrant.control == "foresight" and scenario.foresight:
            settings = module_settings("eraft_policy.foresight") | {"policy.params": scenario.foresight(seed)}
        elif entrant.control:
            settings = (memory or Memories(self.program)).of(scenario).settings(entrant, spec)
        elif entrant.module:
            settings = module_settings(entrant.module) | settings
        elif entrant.is_external and self.fails_fast:
            settings["policy.on_failure"] = "stop"
        return with_keys(spec, settings | ({"record.windows": self.windows} if self.windows else {}))

    def describe(self, spec: Spec) -> Description:
        """Validate a spec, and remember its round trips for the losses of its runs."""
        description = describe(self.program, spec)
        self._known_round_trips[_network(spec)] = description.round_trips_ms
        return description

    def _make(self, name: str, runs: Mapping[tuple[str, str, int], Spec], has_commands: bool) -> list[Result]:
        cases = {case_name(*run): spec for run, spec in runs.items()}
        # A user's command may have changed in ways that no checksum covers. Slurm jobs must survive a restart, and
        # need a shared directory.
        is_private = has_commands and not self.slurm
        with self._reserved(name) as free_name:
            results = self._sweep(free_name, cases, self.fresh or is_private, is_private and self.hides_specs)
            rows = read_rows(self.out / free_name / TABLE)
            return [
                itemised(result, self.out / free_name / row["run"], self._round_trips(spec))
                for result, row, spec in zip(results, rows, cases.values(), strict=True)
            ]

    def _round_trips(self, spec: Spec) -> RoundTrips:
        return self._known_round_trips.get(_network(spec)) or self.describe(spec).round_trips_ms

    @contextmanager
    def _reserved(self, name: str) -> Iterator[str]:
        """The name, or a numbered one while another process or thread has a sweep of that name."""
        for candidate in chain([name], (f"{name}-{number}" for number in itertools.count(2))):
            with _locked(self.out / f".{candidate}.lock") as is_ours:
                if is_ours:
                    yield candidate
                    return

    def _versions(self) -> tuple[str, str]:
        """Checksums of the program with the code that reads its runs, and of the Python policies."""
        readers = [_HERE / "measures.py", _HERE.parent / "traces" / "placement.py", *sorted(_HERE.glob("losses/*.py"))]
        policies = b"".join(path.read_bytes() for path in sorted(_policy_api().rglob("*.py")))
        return checksum(self.program, *readers), hashlib.sha256(policies).hexdigest()

    def _sweep(self, name: str, cases: Mapping[str, Spec], fresh: bool, is_hidden: bool = False) -> list[Result]:
        directory, times = self.out / name, ResultCache(self.cache / "pace", checksum(self.program))
        pace = Pace(times, cases, self.jobs, resumes=not fresh and (directory / "plan.json").exists())
        expected = "" if self.slurm else f"; {pace.announcement()}"
        print(f"{name}: {len(cases)} runs in {directory}{expected}", file=sys.stderr)
        environment = _environment(self.out.absolute() / f".{name}.python")

        def tell(progress: Progress) -> None:
            print(f"  {pace.report(progress)}", file=sys.stderr)

        runner = SweepRunner(self.program, self.jobs, fresh, self.slurm, self.sbatch, self.fails_fast)
        with elsewhere(self.out, self.cache / HIDDEN) if is_hidden else nullcontext(self.out) as place:
            spec_file = place / f"{name}.inputs" / "sweep.yaml"
            spec_file.parent.mkdir(exist_ok=True)
            write_spec({**minimal_spec(), "sweep": {"case": cases}}, spec_file)
            log = self.out / f"{name}.log"
            sweep = runner.run(spec_file, place / name, log, progress=tell, environment=environment)
        result_folder.pass_on_notes(sweep.output, directory)
        failed = [row for row in sweep.rows if row["verdict"] in ("error", "fail")]
        if self.fails_fast and failed:
            raise _failure(directory, failed[0], cases[failed[0]["case"]])
        if len(sweep.rows) != len(cases) or any(row["verdict"] == "error" for row in failed):
            raise sweep.failure()
        if not self.slurm:
            pace.record()
        return [measure(directory / row["run"], row) for row in sweep.rows]


def _network(spec: Spec) -> str:
    """What a spec's round trips depend on."""
    return json.dumps([spec["sites"], spec.get("links")])


def _key(cache: ResultCache, spec: Spec, policies: str) -> str:
    """That of a built-in policy's run. `policies` is the checksum of those in Python."""
    if not (command := spec.get("policy", {}).get("command")):
        return cache.key(spec)
    # One interpreter has several names, such as `python` and `python3`.
    return cache.key(with_keys(spec, {"policy.command": [sys.version, *command[1:]]}), policies)


def _failure(sweep: Path, row: Mapping[str, str], spec: Spec) -> AnalysisError:
    """Why a run ended the others, with the end of what its policy printed."""
    run = sweep / "unfinished" / f"{row['run']}.failed"
    reason = row["remarks"].partition(" (its traces are in ")[0] if row["verdict"] == "error" else "it failed a check"
    lines, log = [f"{row['case']}: {reason}"], run / "policy.log"
    if log.exists():
        lines += [f"  {plain(line)}" for line in log.read_text("utf-8", "replace").splitlines()[-_LOG_LINES:]]
    observations = run / "observations.jsonl"
    if observations.exists() and has_replay(command := spec["policy"].get("command", [])):
        last = str(observations.read_bytes().count(b"\n") - 1)
        lines.append(f"replay the decision: {shlex.join([*command, '--replay', str(run), '--decision', last])}")
    # A command that never replied is invalid input.
    has_replied = not observations.exists() or observations.read_bytes().count(b"\n") > 1
    return (RunFailure if has_replied else AnalysisError)("\n".join(lines))


@contextmanager
def _locked(path: Path) -> Iterator[bool]:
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
            # With PYTHONDONTWRITEBYTECODE, as in many containers, every run would compile it again.
            py_compile.compile(str(copy))
    inherited = os.environ.get("PYTHONPATH", "").split(os.pathsep)
    paths = [path for path in inherited if path and Path(path).resolve() != _HERE.resolve().parents[1]]
    return {**os.environ, "PYTHONPATH": os.pathsep.join([str(library), *paths])}


def _policy_api() -> Path:
    package = find_spec("eraft_policy")
    if package is None or package.origin is None:
        raise ModuleNotFoundError("there is no eraft_policy", name="eraft_policy")
    return Path(package.origin).parent
