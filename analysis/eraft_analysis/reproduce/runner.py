"""Runs the sweeps with the `eraft` program, which keeps the runs that are already complete."""

from __future__ import annotations

import json
import re
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml

from eraft_analysis import result_folder
from eraft_analysis.design.runner import Runner as SearchRunner
from eraft_analysis.design.tasks import Task
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.process import Progress
from eraft_analysis.program.sweeps import SweepRunner
from eraft_analysis.reproduce import reference, searches
from eraft_analysis.reproduce.verdicts import SEEDS
from eraft_analysis.results.study import Study, load_table
from eraft_analysis.traces.cells import csv_text
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.manifest import seconds

#: An axis's cases whose groups fit on one machine as real processes, and a duration that is long enough for real time.
LOCAL_RUNS = {
    "E1": ({"cluster": ["raft-5", "geo-raft-5"]}, "14s"),
    "E2": ({"cluster": ["raft-5", "geo-raft-5"]}, "8s"),
    "E3": ({"cluster": ["raft-5", "geo-raft-5", "raft-paper-5", "geo-raft-paper-5"]}, "8s"),
    "E5": ({"clients": ["200"]}, "8s"),
    "E6": ({"clients": ["200"]}, "8s"),
    "E14": ({"mix": ["B"]}, "12s"),
    "E16": ({"delay": ["50"], "voters": ["3"]}, "16s"),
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
        real: bool = False,
    ) -> bool:
        """Run one sweep, and extend it while `refine` asks for more cases; returns whether all its runs passed."""
        settings = [f"sweep.seed={list(self._seeds(other_seeds))}"] if other_seeds or self.full else []
        settings += [self._doubled(name)] if doubled else []
        settings += self._real_settings(name) if real else []
        print(f"== {out / name}", flush=True)
        began, runner = time.monotonic(), SweepRunner(self.program, self.jobs, self.fresh, self.slurm)

        def tell(progress: Progress) -> None:
            print(f"{time.monotonic() - began:4.0f} s: {progress.done:g} of {progress.total:g} runs", file=sys.stderr)

        sweep = runner.run(self.spec(name), out / name, out / f"{name}.log", settings, progress=tell)
        result_folder.pass_on_notes(sweep.output, out / name)
        axes = self._written(name).get("sweep", {}) if refine and sweep.rows else {}
        while refine and axes and (results := load_table(out / name, print)) and (more := refine(results, axes)):
            axes |= {axis: axes[axis] | cases for axis, cases in more.items()}
            extended = [f"sweep.{axis}={json.dumps(axes[axis])}" for axis in more]
            sweep = replace(runner, fresh=False).run(self.spec(name), out / name, sweep.log, settings + extended)
            if len(sweep.rows) <= len(results):
                raise sweep.failure()
        print(f"done in {time.monotonic() - began:.0f} s", flush=True)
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
        seeds = self._seeds(other_seeds) if other_seeds or self.full else self._written_seeds(name)
        source = searches.Source(self.program, Path(self.spec(name)), seeds, 2 if doubled else 1, warn, self.wanted)
        print(f"== {out / name}", flush=True)
        with result_folder.replacing(out / name, searches.FILE):
            runner = SearchRunner(self.program, out / name, self.jobs, self.slurm, fresh=self.fresh)
            # Readers do not require this column, which earlier releases did not write.
            columns = [*columns, "remark_codes"]
            rows = [[record.get(column) for column in columns] for record in runner.complete(task(source))]
            result_folder.write(out / name / searches.FILE, csv_text([columns, *rows]))
        log = "".join(f"{run} broke a safety check\n" for run in sorted(runner.violations))
        result_folder.write(out / f"{name}.log", log)
        self._keep_spec(name, out)
        return not runner.violations

    def spec(self, name: str) -> str:
        """The path of a sweep's spec."""
        path = self.specs / f"{name}.yaml"
        if not path.is_file():
            raise AnalysisError(f"cannot open {path}: no such file")
        return str(path)

    def _written_seeds(self, name: str) -> tuple[int, ...]:
        """Those of the spec's sweep, or the default ones."""
        sweep = self._written(name).get("sweep")
        written = sweep.get("seed") if isinstance(sweep, dict) else None
        seeds: list[int] = []
        for item in [] if written is None else written if isinstance(written, list) else [written]:
            if not (match := re.fullmatch(r"(\d+)(?:\.\.(\d+))?", str(item))):
                raise AnalysisError(f"{self.spec(name)}: sweep.seed: found {item}, expected seeds such as 1..5")
            seeds += range(int(match[1]), int(match[2] or match[1]) + 1)
        return tuple(seeds) or self._seeds(others=False)

    def _seeds(self, others: bool) -> tuple[int, ...]:
        count = 2 * SEEDS if self.full else SEEDS
        return tuple(seed + count * others for seed in range(1, count + 1))

    def _keep_spec(self, name: str, out: Path) -> None:
        """The report shows the spec that was run, which need not be the bundled one."""
        result_folder.write(out / f"{name}{reference.SPEC_ENDING}", Path(self.spec(name)).read_bytes())

    def _real_settings(self, name: str) -> list[str]:
        """The settings that reduce a sweep to its `LOCAL_RUNS`."""
        chosen, duration = LOCAL_RUNS[name]
        settings, axes = (
            ["world=local", f"duration={duration}", "sweep.seed=[1, 2]"],
            self._written(name).get("sweep", {}),
        )
        for axis, names in chosen.items():
            cases = {str(case): keys for case, keys in axes.get(axis, {}).items() if str(case) in names}
            if not cases:
                raise AnalysisError(f"{self.spec(name)}: sweep.{axis}: expected a case {' or '.join(names)}")
            settings.append(f"sweep.{axis}={json.dumps(cases)}")
        return settings

    def _written(self, name: str) -> Any:
        return yaml.safe_load(Path(self.spec(name)).read_bytes())

    def _doubled(self, name: str) -> str:
        """The setting that doubles the sampling window, or the measured time of a run that is not sampled."""
        spec = self._written(name)
        if isinstance(sampling := spec.get("sampling"), dict):
            return f"sampling.window={2000 * (seconds(sampling.get('window')) or 10):.0f}ms"
        return (
            f"duration={1000 * (2 * (seconds(spec.get('duration')) or 60) - (seconds(spec.get('warmup')) or 0)):.0f}ms"
        )
