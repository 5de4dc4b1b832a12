"""Runs the benchmarks of this checkout and those of a commit, or of etcd's core, interleaved, and prints ratios.

The other side is built under .build-against/. Exit code 2: the commit is unknown, or a program failed.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = ".build/release/eraft-bench"

#: By name and unit.
Results = dict[tuple[str, str], float]


def built(revision: str) -> Path:
    """The benchmarks of a commit."""
    commit = subprocess.check_output(["git", "rev-list", "-1", revision, "--"], cwd=ROOT, text=True).strip()
    tree = ROOT / ".build-against" / commit
    if not (tree / PROGRAM).exists():
        print(f"building the benchmarks of {revision}, once", file=sys.stderr)
        tree.mkdir(parents=True, exist_ok=True)
        archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "-x"], cwd=tree, input=archive, check=True)
        subprocess.check_call(["swift", "build", "-c", "release", "--product", "eraft-bench"], cwd=tree)
    return tree / PROGRAM


def built_etcd() -> Path:
    """The core's benchmarks for etcd's raft, as Debian packages it."""
    subprocess.check_call([ROOT / "scripts/setup/system.sh", "etcd-core"])
    program = ROOT / ".build-against" / "etcd-core"
    environment = os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
    subprocess.check_call(["go", "build", "-o", program, ROOT / "scripts/measurements/etcd_core.go"], env=environment)
    return program


def measure(program: Path, options: list[str]) -> Results:
    """One round of one side."""
    with tempfile.TemporaryDirectory() as directory:
        output = Path(directory) / "bench.json"
        subprocess.check_call([str(program), "--output", str(output), *options], stdout=subprocess.DEVNULL)
        return {(row["name"], row["unit"]): row["value"] for row in json.loads(output.read_text())}


def table(revision: str, rounds: list[tuple[Results, Results]]) -> str:
    """What both sides measure. Ratios are taken within a round, since the machine's speed varies between rounds."""
    lines = [f"{'':36}{revision:>14}{'checkout':>14}  {'ratio (range)':24}unit"]
    for key in (key for key in rounds[0][1] if key in rounds[0][0]):
        name, unit = key
        medians = [median(results[key] for results in side) for side in zip(*rounds, strict=True)]
        values = "".join(f"{value:14,.{0 if value >= 100 else 2}f}" for value in medians)
        ratios = [ours[key] / theirs[key] for theirs, ours in rounds if theirs[key]]
        ratio = f"{median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})" if ratios else "-"
        lines.append(f"{name:36}{values}  {ratio:24}{unit}")
    return "\n".join(lines)


def main() -> int:
    """Compare; returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("revision", help="the commit to compare with, or etcd")
    parser.add_argument("--rounds", type=int, default=5, help="how often each side is measured (default: 5)")
    parser.add_argument("--only", help="measure only benchmarks with this name prefix")
    arguments = parser.parse_args()
    if arguments.rounds < 1:
        parser.error(f"--rounds: found {arguments.rounds}, expected a whole number from 1")
    is_etcd = arguments.revision == "etcd"
    only = arguments.only or ("core.s" if is_etcd else None)
    options = ["--quick", "--only", only] if only else ["--quick"]
    rounds = []
    try:
        theirs = built_etcd() if is_etcd else built(arguments.revision)
        for number in range(1, arguments.rounds + 1):
            print(f"round {number} of {arguments.rounds}", file=sys.stderr)
            rounds.append((measure(theirs, [] if is_etcd else options), measure(ROOT / PROGRAM, options)))
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    print(table(arguments.revision, rounds))
    return 0


if __name__ == "__main__":
    sys.exit(main())
