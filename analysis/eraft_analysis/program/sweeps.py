"""The sweep runner. Every study makes its runs through it."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.process import Progress, run_to_end
from eraft_analysis.results.sweep_table import read_rows


@dataclass(frozen=True)
class FinishedSweep:
    """What `eraft sweep` left."""

    exit_code: int
    #: Of `sweep.csv`; none if this command did not write it.
    rows: list[dict[str, str]]
    log: Path

    @property
    def output(self) -> str:
        """What the program printed."""
        return self.log.read_text(encoding="utf-8", errors="replace")

    def failure(self) -> AnalysisError:
        """The error for missing runs. The log ends with the reasons, and repeats them for every run."""
        return AnalysisError(
            "\n".join([f"not every run could be made; see {self.log}", *self.output.splitlines()[-3:]])
        )


@dataclass(frozen=True)
class SweepRunner:
    """A program, and the options of `eraft sweep` that say where its runs execute."""

    program: str
    jobs: int | None = None
    fresh: bool = False
    slurm: bool = False
    sbatch: Sequence[str] = ()
    fails_fast: bool = False

    def run(
        self,
        spec: str | Path,
        out: Path,
        log: Path,
        settings: Sequence[str] = (),
        progress: Callable[[Progress], None] | None = None,
        environment: Mapping[str, str] | None = None,
    ) -> FinishedSweep:
        """Run or resume a sweep, after applying `KEY=VALUE` settings. Ctrl-C keeps the completed runs."""
        options = [f"--out={out}", *(f"--set={setting}" for setting in settings)]
        options += [f"--jobs={self.jobs}"] * (self.jobs is not None) + ["--fresh"] * self.fresh
        options += ["--fail-fast"] * self.fails_fast
        options += ["--slurm", *(f"--sbatch={option}" for option in self.sbatch)] * self.slurm
        table = out / "sweep.csv"
        earlier = _version(table)
        if not (out / "plan.json").exists():
            # Without a sweep next to it, it may be the user's.
            result_folder.set_aside(log.parent, [log.name])
        log.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory() as folder, log.open("w") as file:
            command = [self.program, "sweep", str(Path(spec).absolute()), *options]
            if self.slurm or progress is None:
                # With Slurm the program shows its own progress, and may ask a question.
                code = run_to_end(command, file, None if self.slurm else file, environment=environment)
            else:
                status = Path(folder, "progress.json")
                command.append(f"--progress-file={status}")
                code = run_to_end(command, file, file, lambda: progress(Progress.read(status)), environment)
        return FinishedSweep(code, read_rows(table) if _version(table) != earlier else [], log)


def _version(path: Path) -> tuple[int, int] | None:
    """It changes whenever the file is written."""
    return (path.stat().st_ino, path.stat().st_mtime_ns) if path.exists() else None
