"""Runs the specs that a search asks for through `eraft sweep`, and caches their outcomes."""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.design import outcome
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.design.tasks import T, Task
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.cache import CommandInputs, ResultCache
from eraft_analysis.program.inputs import write_spec
from eraft_analysis.program.process import PROGRESS_SECONDS, checksum
from eraft_analysis.program.specs import Spec, call
from eraft_analysis.program.sweeps import FinishedSweep, SweepRunner

#: Well below the 1 MiB that a spec may have.
_SWEEP_BYTES = 200_000
_PARTS = ("outcomes", "runs", "sweeps")


class Runner:
    """Owns the directory `search` below the output."""

    def __init__(
        self,
        program: str,
        out: Path,
        jobs: int | None = None,
        slurm: bool = False,
        sbatch: Sequence[str] = (),
        fresh: bool = False,
    ) -> None:
        """With `fresh`, set earlier runs aside: the tables of earlier searches refer to them."""
        self._runner = SweepRunner(program, jobs, slurm=slurm, sbatch=sbatch)
        self._out, self._directory = out, out / "search"
        self._cache = ResultCache(self._directory / "outcomes", checksum(program, Path(outcome.__file__)))
        self._inputs = CommandInputs(program)
        self._began = self._told = time.monotonic()
        self._runs = 0
        self._warned: set[str] = set()
        #: The runs that broke a safety check.
        self.violations: set[Path] = set()
        if fresh:
            result_folder.set_aside(self._directory, _PARTS)
        for name in _PARTS:
            (self._directory / name).mkdir(parents=True, exist_ok=True)

    def complete(self, task: Task[T]) -> T:
        """Drive a task to its end."""
        try:
            specs = next(task)
            while True:
                specs = task.send(self._outcomes(specs))
        except StopIteration as stop:
            return stop.value

    def _outcomes(self, specs: Sequence[Spec]) -> list[Outcome]:
        keys = [self._key(spec) for spec in specs]
        missing = {key: spec for key, spec in zip(keys, specs, strict=True) if self._cache.get(key) is None}
        for batch in _batches(missing):
            self._sweep(batch)
        found = [Outcome(**self._cache.get(key)) for key in keys]
        self.violations |= {self._out / each.run for each in found if each.is_violation}
        return found

    def _key(self, spec: Spec) -> str:
        # It names the run's directory too.
        return self._cache.key(spec, self._inputs.checksum(spec))[:16]

    def _store(self, key: str, found: Outcome) -> None:
        self._cache.put(key, asdict(found))

    def _sweep(self, specs: dict[str, Spec]) -> None:
        # Named by its content, so that an interrupted sweep is resumed.
        folder = self._directory.absolute() / "sweeps" / hashlib.sha256("".join(specs).encode()).hexdigest()[:16]
        source, runs, log = folder / "sweep.yaml", folder / "runs", folder / "log"
        folder.mkdir(exist_ok=True)
        write_spec({"name": "search", "sweep": {"spec": specs}}, source)
        sweep = self._runner.run(source, runs, log, progress=lambda progress: self._tell(specs, log, progress.done))
        rows = sweep.rows
        self._tell(specs, log, len(rows))
        if not rows and len(valid := self._valid(specs, folder)) < len(specs):
            shutil.rmtree(folder)
            return self._sweep(valid) if valid else None
        if len(rows) < len(specs):
            raise sweep.failure()
        for (key, spec), row in zip(specs.items(), rows, strict=True):
            self._store(
                key,
                _rejection(row, sweep) if row["verdict"] == "error" else self._collect(key, spec, runs / row["run"]),
            )
        self._runs += len(specs)
        return shutil.rmtree(folder)

    def _collect(self, key: str, spec: Spec, run: Path) -> Outcome:
        found = outcome.measure(run)
        if _is_probe(spec) and not found.is_violation:
            return found
        kept = self._directory / "runs" / key
        # Only a search that was killed before it stored the outcome has left one.
        result_folder.set_aside(kept.parent, [kept.name])
        return replace(found, run=str(run.rename(kept).relative_to(self._out)))

    def _valid(self, specs: dict[str, Spec], folder: Path) -> dict[str, Spec]:
        """Record the designs that a pinned key contradicts, since one invalid spec stops a whole sweep."""
        valid, path = {}, folder / "design.yaml"
        for key, spec in specs.items():
            write_spec(spec, path)
            try:
                call(self._runner.program, "validate", str(path))
                valid[key] = spec
            except AnalysisError as error:
                self._store(
                    key,
                    Outcome(re.sub(rf"{re.escape(str(path))}[:\d]* ", "", str(error).partition("\n")[0]) or "invalid"),
                )
        return valid

    def _tell(self, specs: dict[str, Spec], log: Path, done: float) -> None:
        if self._runner.slurm or time.monotonic() - self._told < PROGRESS_SECONDS:
            return
        self._told = time.monotonic()
        for reason in re.findall(
            r"warning: resolution: (.*?)(?: \(run .*)?$", log.read_text("utf-8", "replace"), re.MULTILINE
        ):
            # A light load needs no weights.
            if reason not in self._warned and "lowest rate" not in reason:
                self._warned.add(reason)
                print(f"warning: some runs are slow: {reason}", file=sys.stderr)
        probes = sum(map(_is_probe, specs.values()))
        kinds = f" ({probes} at the peak, {len(specs) - probes} over the whole curve)" if probes else ""
        step = f"{done:g} of {len(specs)} in this step{kinds}"
        print(f"{self._told - self._began:4.0f} s: {self._runs + done:g} runs; {step}", file=sys.stderr)


def _is_probe(spec: Spec) -> bool:
    return "sampling" not in spec


def _text(spec: Spec) -> str:
    return json.dumps(spec, sort_keys=True, default=lambda file: file.path)


def _rejection(row: dict[str, str], sweep: FinishedSweep) -> Outcome:
    """A run that its design prevented. Other errors, such as a full disk, must not count against the design."""
    reason = row["remarks"]
    if not reason.startswith(("max_simulated:", "group.")):
        raise AnalysisError(f"a run failed: {reason}; see {sweep.log}")
    return Outcome(reason)


def _batches(specs: dict[str, Spec]) -> Iterator[dict[str, Spec]]:
    """Long runs come first, so that probes fill the cores at the end."""
    # A sweep that compares systems drops `group.leader` from Multi-Raft on machines of its own.
    apart = [
        key
        for key, spec in specs.items()
        if spec["system"] == "multi-raft" and {"leader", "machines"} & set(spec["group"]) == {"leader"}
    ]
    for keys in (apart, [key for key in specs if key not in apart]):
        batch, size = {}, 0
        for key in sorted(keys, key=lambda key: _is_probe(specs[key])):
            batch[key], size = specs[key], size + len(_text(specs[key]))
            if size > _SWEEP_BYTES:
                yield batch
                batch, size = {}, 0
        if batch:
            yield batch
