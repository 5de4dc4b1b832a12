"""Compares the leader's CPU time per operation in real processes with a simulation that is calibrated on this machine.

Runs `eraft calibrate`, then experiments/validation/cpu-cost.yaml with five loads in both worlds, and prints a Markdown
table. Needs an idle machine, and takes about two minutes. Exit codes: 0; 2 when a run failed.
"""

import argparse
import json
import subprocess
import sys
from pathlib import Path
from statistics import fmean

from validate_links import ROOT, RunError, eraft, rows, summary

SPEC = ROOT / "experiments" / "validation" / "cpu-cost.yaml"
#: The mix, the size of a value and the number of clients.
LOADS = (
    ("write-only", "16B", 16),
    ("write-only", "16B", 128),
    ("write-only", "8KiB", 16),
    ("read-only", "16B", 16),
    ("read-only", "16B", 128),
)


def microseconds_per_operation(run: Path) -> float:
    """The leader's CPU time after the warm-up, over the successful operations."""
    times = json.loads((run / "manifest.json").read_text(encoding="utf-8"))["summary"]
    busy = [
        float(row["cpu_busy_ratio"])
        for row in rows(run, "traffic.csv")
        if row["role"] == "leader" and times["warmup_s"] < float(row["end_s"]) <= times["load_s"]
    ]
    goodput = summary(run, "goodput_per_s")
    if not busy or not goodput:
        raise RunError(f"{run}: no leader served operations after the warm-up")
    return 1e6 * fmean(busy) / goodput


def compare(program: str, out: Path) -> None:
    """Prints the calibration and the table."""
    calibration = eraft(program, "calibrate", "--seconds", "2")
    calibrated = ", ".join(line.strip() for line in calibration.splitlines() if line.startswith(" "))
    print(calibration, "| load | real, µs | simulated, µs | simulated / real |", "|" + " --- |" * 4, sep="\n")
    for mix, value, clients in LOADS:
        load = f"workload=[{{mix: {mix}, value: {value}, clients: {clients}, keys: {{count: 1000}}}}]"
        costs = []
        for world, resources in (("local", "measured"), ("simulated", f"{{{calibrated}}}")):
            run = out / f"cpu-{mix}-{value}-{clients}-{world}"
            settings = ("--set", load, "--set", f"resources={resources}")
            eraft(program, "run", str(SPEC), "--world", world, "--out", str(run), *settings)
            costs.append(microseconds_per_operation(run))
        real, simulated = costs
        print(f"| {mix}, {value}, {clients} clients | {real:.1f} | {simulated:.1f} | {simulated / real:.2f} |")


def main() -> int:
    """Runs the comparison, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--eraft", default=str(ROOT / ".build" / "release" / "eraft"), help="the executable")
    parser.add_argument("--out", type=Path, default="runs/validation", help="where the runs go (default: %(default)s)")
    options = parser.parse_args()
    try:
        compare(options.eraft, options.out)
    except (RunError, OSError, subprocess.TimeoutExpired) as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
