"""Compares the simulator's TCP model with the kernel's TCP in the netns world.

Runs the specs of experiments/validation in both worlds and prints a Markdown table of the means over the seeds. Needs
an idle machine and the privileges of the netns world; a seed takes about two and a half minutes. Exit codes: 0; 1 when
a metric is outside its tolerance; 2 when a run failed.
"""

import argparse
import csv
import json
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean

ROOT = Path(__file__).resolve().parents[2]
WORLDS = ("simulated", "netns")


class RunError(Exception):
    """A run failed, or its traces lack a metric."""


def eraft(program: str, *arguments: str) -> str:
    """Runs a command of eraft that must succeed, and returns its standard output."""
    result = subprocess.run([program, *arguments], capture_output=True, text=True, check=False, timeout=600)
    if result.returncode != 0:
        raise RunError(f"eraft {' '.join(arguments)}: exit code {result.returncode}\n{result.stdout}{result.stderr}")
    return result.stdout


def rows(run: Path, name: str) -> list[dict[str, str]]:
    """The rows of a trace."""
    with (run / name).open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def summary(run: Path, key: str) -> float:
    """A metric of the run's summary over all sites and operations."""
    operations = json.loads((run / "manifest.json").read_text(encoding="utf-8"))["summary"]["operations"]
    for row in operations:
        if row["site"] == row["operation"] == "all" and key in row:
            return float(row[key])
    raise RunError(f"{run}: the summary has no {key}")


def catch_up_seconds(run: Path) -> float:
    """The time from the observer's start to the end of the window in which it applies what was committed by then."""
    traffic = rows(run, "traffic.csv")
    for hire in rows(run, "membership.csv"):
        if hire["change"] == "hire":
            start = float(hire["at_s"])
            committed = max(int(row["commit_index"] or 0) for row in traffic if float(row["end_s"]) <= start)
            for row in traffic:
                if row["node"] == hire["node"] and int(row["applied_index"] or 0) >= max(1, committed):
                    return float(row["end_s"]) - start
    raise RunError(f"{run}: no observer caught up")


@dataclass(frozen=True)
class Metric:
    """A number that is read from a run, and the largest relative error that is accepted."""

    name: str
    read: Callable[[Path], float]
    tolerance: float


@dataclass(frozen=True)
class Case:
    """A spec with overrides, and the metrics to compare."""

    name: str
    spec: str
    metrics: tuple[Metric, ...]
    overrides: tuple[str, ...] = ()


LOAD = (
    Metric("throughput (writes/s)", lambda run: summary(run, "goodput_per_s"), 0.2),
    Metric("p99 latency (ms)", lambda run: summary(run, "p99_ms"), 0.3),
)
CATCH_UP = (Metric("catch-up time (s)", catch_up_seconds, 0.2),)
CASES = (
    Case("saturated-link", "saturated-link", LOAD),
    Case("saturated-nic", "saturated-nic", LOAD),
    Case("loss-1", "lossy-links", LOAD),
    Case("loss-3", "lossy-links", LOAD, ("links.loss=3%",)),
    Case("catch-up", "observer-catch-up", CATCH_UP),
    # Real groups load their initial keys through the log. Compacting it makes both worlds send a snapshot.
    Case("catch-up-snapshot", "observer-catch-up", CATCH_UP, ("group.snapshot_every=20", "group.keep_entries=5")),
)


def execute(case: Case, world: str, seed: int, options: argparse.Namespace) -> Path:
    """Runs a case, unless a complete run may be reused, and returns the run's directory."""
    run = Path(options.out) / f"{case.name}-{world}-{seed}"
    manifest = run / "manifest.json"
    if options.reuse and manifest.exists() and json.loads(manifest.read_text(encoding="utf-8"))["verdict"] == "pass":
        return run
    print(f"running {run}", file=sys.stderr)
    command = ["run", str(ROOT / "experiments" / "validation" / f"{case.spec}.yaml")]
    command += ["--world", world, "--seed", str(seed), "--out", str(run)]
    for override in case.overrides:
        command += ["--set", override]
    eraft(options.eraft, *command)
    return run


def cell(values: list[float]) -> str:
    """The mean, with the range when there are several values."""
    mean = f"{fmean(values):.1f}"
    return mean if len(values) == 1 else f"{mean} ({min(values):.1f} to {max(values):.1f})"


def compare(cases: list[Case], options: argparse.Namespace) -> bool:
    """Prints the table, and returns whether every metric is within its tolerance."""
    lines = ["| case | metric | simulated | netns | error | tolerance | result |", "|" + " --- |" * 7]
    agrees = True
    for case in cases:
        runs = [[execute(case, world, seed, options) for seed in options.seeds] for world in WORLDS]
        for metric in case.metrics:
            simulated, real = ([metric.read(run) for run in of_world] for of_world in runs)
            if fmean(real) == 0:
                raise RunError(f"{case.name}: {metric.name} is zero in the netns world")
            error = fmean(simulated) / fmean(real) - 1
            within = abs(error) <= metric.tolerance
            agrees &= within
            lines.append(
                f"| {case.name} | {metric.name} | {cell(simulated)} | {cell(real)} | {100 * error:+.1f} % "
                f"| {100 * metric.tolerance:.0f} % | {'within' if within else 'miss'} |"
            )
    print("\n".join(lines))
    return agrees


def main() -> int:
    """Runs the comparison, and returns the exit code."""
    names = [case.name for case in CASES]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--eraft", default=str(ROOT / ".build" / "release" / "eraft"), help="the executable")
    parser.add_argument("--out", default="runs/validation", help="where the runs go (default: %(default)s)")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3], help="default: 1 2 3")
    parser.add_argument("--cases", nargs="+", choices=names, default=names, help="default: all")
    parser.add_argument("--reuse", action="store_true", help="do not repeat runs that are there and passed")
    options = parser.parse_args()
    try:
        return 0 if compare([case for case in CASES if case.name in options.cases], options) else 1
    except (RunError, OSError, subprocess.TimeoutExpired) as error:
        print(error, file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
