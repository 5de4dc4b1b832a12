"""Runs the sweeps with the `eraft` program, which keeps the runs that are already complete."""

from __future__ import annotations

import json
import re
import shutil
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import IO, Any

import yaml

from eraft_analysis.design.runner import Runner as SearchRunner
from eraft_analysis.design.tasks import Task
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.process import checksum, run_to_end
from eraft_analysis.program.sweeps import SweepRunner
from eraft_analysis.reproduce import reference, searches
from eraft_analysis.reproduce.verdicts import SEEDS
from eraft_analysis.results.study import Study, load_table
from eraft_analysis.traces.cells import csv_text
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.manifest import seconds

#: The runs whose groups fit on one machine as real processes, and a duration that is long enough for real time.
LOCAL_RUNS = {
    "E1": (r"raft-5", "14s"),
    "E2": (r"raft-5", "8s"),
    "E3": (r"(raft|paper)-5", "8s"),
    "E5": (r"clients-200", "8s"),
    "E6": (r"clients-200", "8s"),
    "E14": (r"-B", "12s"),
    "E16": (r"delay-50-.*voters-3", "16s"),
}


@dataclass(frozen=True)
class Runner:
    """A program, its specs, and how to run them."""

    program: str
    specs: Path
    jobs: int | None = None
    fresh: bool = False
    full: bool = False
    slurm: bool = False
    #: See `Source.wanted`.
    wanted: Sequence[str] = ()

    def sweep(
        self,
        name: str,
        out: Path,
        other_seeds: bool = False,
        doubled: bool = False,
        refine: Callable[[Study, searches.Axes], searches.Axes] | None = None,
    ) -> bool:
        """Run one sweep, and extend it while `refine` asks for more cases; returns whether all its runs passed."""
        settings = [f"sweep.seed={list(self._seeds(other_seeds))}"] if other_seeds or self.full else []
        settings += [self._doubled(name)] if doubled else []
        print(f"== {out / name}", end="", flush=True)
        began, runner = time.monotonic(), SweepRunner(self.program, self.jobs, self.fresh, self.slurm)
        sweep = runner.run(self._spec(name), out / name, out / f"{name}.log", settings)
        axes = self._written(name).get("sweep", {}) if refine and sweep.rows else {}
        while refine and axes and (results := load_table(out / name, print)) and (more := refine(results, axes)):
            axes |= {axis: axes[axis] | cases for axis, cases in more.items()}
            extended = [f"sweep.{axis}={json.dumps(axes[axis])}" for axis in more]
            sweep = replace(runner, fresh=False).run(self._spec(name), out / name, sweep.log, settings + extended)
            if len(sweep.rows) <= len(results):
                raise sweep.failure()
        print(f": {time.monotonic() - began:.0f} s", flush=True)
        if sweep.exit_code == 2 and not sweep.rows:
            raise AnalysisError(f"{name} was not run: {sweep.output.strip()}")
        self._keep_spec(name, out)
        return sweep.exit_code == 0

    def search(
        self,
        name: str,
        task: Callable[[searches.Source], Task[list[searches.Record]]],
        out: Path,
        warn: Warn,
        other_seeds: bool = False,
        doubled: bool = False,
        columns: Sequence[str] = searches.COLUMNS,
    ) -> bool:
        """Run one experiment's searches, with doubled effort if asked; returns whether no run broke a check."""
        source = searches.Source(
            self.program, Path(self._spec(name)), self._seeds(other_seeds), 2 if doubled else 1, warn, self.wanted
        )
        print(f"== {out / name}", flush=True)
        table = out / name / searches.FILE
        table.unlink(missing_ok=True)
        runner = SearchRunner(self.program, out / name, self.jobs, self.slurm, fresh=self.fresh)
        rows = [[record.get(column) for column in columns] for record in runner.complete(task(source))]
        table.write_text(csv_text([columns, *rows]), encoding="utf-8")
        (out / f"{name}.log").write_text("".join(f"{run} broke a safety check\n" for run in sorted(runner.violations)))
        self._keep_spec(name, out)
        return not runner.violations

    def _seeds(self, others: bool) -> tuple[int, ...]:
        count = 2 * SEEDS if self.full else SEEDS
        return tuple(seed + count * others for seed in range(1, count + 1))

    def _keep_spec(self, name: str, out: Path) -> None:
        """The report shows the spec that was run, which need not be the bundled one."""
        shutil.copyfile(self._spec(name), out / f"{name}{reference.SPEC_ENDING}")

    def local(self, name: str, out: Path) -> bool:
        """Run a sweep's small groups with real processes, one at a time; returns whether all passed."""
        pattern, duration = LOCAL_RUNS[name]
        directory = out / name
        if self.fresh and directory.exists():
            shutil.rmtree(directory)
        out.mkdir(parents=True, exist_ok=True)
        with (out / f"{name}.log").open("w") as log:
            if self._run(["sweep", self._spec(name), f"--set=duration={duration}", f"--plan={directory}"], log):
                return False
            program = checksum(self.program)
            has_passed = True
            for task in sorted((directory / "tasks").glob("*.yaml")):
                stamp, content = directory / f"{task.stem}.complete", f"{program}\n{task.read_text()}"
                if not re.search(f"{pattern}-seed-[12]$", task.stem):
                    continue
                if stamp.exists() and stamp.read_text() == content:
                    continue
                stamp.unlink(missing_ok=True)
                print(f"== {directory / task.stem}", flush=True)
                if self._run(["run", str(task), "--world=local", f"--out={directory / task.stem}"], log):
                    has_passed = False
                else:
                    stamp.write_text(content)
        return has_passed

    def _spec(self, name: str) -> str:
        path = self.specs / f"{name}.yaml"
        if not path.is_file():
            raise AnalysisError(f"cannot open {path}: no such file")
        return str(path)

    def _written(self, name: str) -> Any:
        return yaml.safe_load(Path(self._spec(name)).read_bytes())

    def _doubled(self, name: str) -> str:
        """The setting that doubles the sampling window, or the measured time of a run that is not sampled."""
        spec = self._written(name)
        if isinstance(sampling := spec.get("sampling"), dict):
            return f"sampling.window={2000 * (seconds(sampling.get('window')) or 10):.0f}ms"
        return (
            f"duration={1000 * (2 * (seconds(spec.get('duration')) or 60) - (seconds(spec.get('warmup')) or 0)):.0f}ms"
        )

    def _run(self, arguments: Sequence[str], log: IO[str] | None) -> int:
        return run_to_end([self.program, *arguments], log, log)
