"""Runs the twin, prints the differences and draws the figure."""

from __future__ import annotations

import json
import shutil
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.traces.run import Run
from eraft_analysis.twin import differences, figure, recording

_REAL_WORLDS = ("local", "netns", "remote")


def twin(program: str, directory: Path, out: Path | None, formats: Sequence[str], style: theme.Style) -> int:
    """Returns 1 if the twin fails a check."""
    real = Run(directory)
    if real.manifest.world not in _REAL_WORLDS:
        raise AnalysisError(f"{directory}: found world: {real.manifest.world}, expected a run of real processes")
    if not real.manifest.complete or not (directory / "instances.csv").exists():
        raise AnalysisError(
            f"{directory}: found an interrupted or old run, expected a complete one of format 4 or later"
        )
    out = out or directory.resolve().with_name(f"{directory.resolve().name}-twin")
    if out.resolve() == directory.resolve():
        raise AnalysisError(f"--out: found the run's own directory {out}, expected another")
    has_passed = _simulate(program, real, out)
    simulated = Run(out)
    print(differences.report(real, simulated))
    with theme.applied(style):
        paths = theme.publish({"twin": figure.draw(real, simulated)}, out / "figures", formats)
    print(f"\ntwin: {out} (verdict: {simulated.manifest.verdict})", *paths, sep="\n")
    return 0 if has_passed else 1


def _simulate(program: str, real: Run, out: Path) -> bool:
    with tempfile.TemporaryDirectory() as scratch:
        spec = Path(scratch) / "twin.yaml"
        spec.write_text(json.loads((real.path / "manifest.json").read_bytes())["spec"], encoding="utf-8")
        if (real.path / "inputs").is_dir():
            shutil.copytree(real.path / "inputs", spec.with_name("inputs"))
        options = [f"--set={key}={json.dumps(value)}" for key, value in recording.settings(real).items()]
        command = [program, "run", str(spec), *options, f"--out={out}"]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
    result_folder.pass_on_notes(result.stderr, out)
    # A run that reaches its end prints a summary, whatever its verdict.
    if not result.stdout:
        raise AnalysisError(f"cannot run the twin: {result.stderr.strip()}")
    return result.returncode == 0
