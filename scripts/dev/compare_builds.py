#!/usr/bin/env python3
"""Shows that two builds of eraft behave alike, as they must before and after a restructuring.

Both run the specs of compare_builds.yaml and fuzz the same seeds of every profile. For a spec it prints the first
row that differs in each file. For a profile it prints the first seed whose steps differ, and that seed's counts.
Exit codes: 0 no difference; 1 a difference; 2 a build could not run.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import zip_longest
from pathlib import Path
from typing import Any, TypeVar

SPECS = Path(__file__).resolve().with_suffix(".yaml")
Builds = tuple[Path, Path]
Result = TypeVar("Result")


class BuildError(Exception):
    """A build rejected its input, crashed or hung."""


def call(build: Path, *arguments: object) -> str:
    """The output of a command. A failed check is a result like any other."""
    command = [str(part) for part in (build, *arguments)]
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=3600, check=False)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise BuildError(error) from error
    if done.returncode not in (0, 1):
        raise BuildError(f"{' '.join(command)} exited with {done.returncode}: {done.stderr.strip()}")
    return done.stdout


def with_both(builds: Builds, work: Callable[[Path], Result]) -> tuple[Result, Result]:
    """Does the same work with each build, at the same time."""
    with ThreadPoolExecutor() as pool:
        old, new = pool.map(work, builds)
    return old, new


def specs() -> dict[str, str]:
    """By name. The first document of the file has the keys that a spec does not set itself."""
    shared, *documents = (re.split(r"\n(?=\w)", text.strip()) for text in SPECS.read_text().split("\n---\n"))
    merged = [{part.partition(":")[0]: part for part in shared + own} for own in documents]
    return {keys["name"].split()[1]: "\n".join(keys.values()) + "\n" for keys in merged}


def run_files(build: Path, spec: str) -> dict[str, list[str]]:
    """The rows of each file of a run. The manifest names the build, which is left out."""
    with tempfile.TemporaryDirectory() as folder:
        (path := Path(folder, "spec.yaml")).write_text(spec)
        call(build, "run", path, "--out", run := Path(folder, "run"))
        files = {file.name: file.read_text().splitlines() for file in run.rglob("*") if file.is_file()}
    if "manifest.json" not in files:
        raise BuildError(f"{build} wrote no manifest")
    files["manifest.json"] = [row for row in files["manifest.json"] if '"versions"' not in row]
    return files


def file_differences(old: dict[str, list[str]], new: dict[str, list[str]]) -> Iterator[str]:
    """The first row that differs in each file."""
    for name in sorted(old.keys() | new.keys()):
        rows = enumerate(zip_longest(old.get(name, []), new.get(name, []), fillvalue="(no such row)"), start=1)
        if first := next(((number, pair) for number, pair in rows if pair[0] != pair[1]), None):
            yield f"{name}:{first[0]}\n    old: {first[1][0][:200]}\n    new: {first[1][1][:200]}"


def fuzz_counts(build: Path, profile: str, seeds: range) -> dict[str, Any]:
    """The counts of a campaign, and its fingerprint of every step."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "fuzz.json")
        call(build, "fuzz", "--profile", profile, "--seeds", f"{seeds[0]}..{seeds[-1]}", "--jobs", 1, "--json", path)
        report = json.loads(path.read_text())
    counts = {name: item["count"] for name, item in report["coverage"].items() if item["count"]}
    return counts | {key: report[key] for key in ("fingerprint", "events", "simulated_seconds", "failed_seeds")}


def fuzz_differences(builds: Builds, profile: str, seeds: range) -> list[str]:
    """Bisects to the first seed that differs."""
    old, new = with_both(builds, lambda build: fuzz_counts(build, profile, seeds))
    if old == new:
        return []
    if half := len(seeds) // 2:
        return fuzz_differences(builds, profile, seeds[:half]) or fuzz_differences(builds, profile, seeds[half:])
    names = sorted(name for name in old.keys() | new.keys() if old.get(name) != new.get(name))
    return [f"seed {seeds[0]}" + "".join(f"\n    {name}: {old.get(name, 0)} -> {new.get(name, 0)}" for name in names)]


def comparisons(builds: Builds, seeds: range, only: str) -> Iterator[tuple[str, list[str]]]:
    """The name and the differences of each selected spec and profile."""
    for name, spec in specs().items():
        if re.search(only, label := f"spec {name}"):
            yield label, list(file_differences(*with_both(builds, partial(run_files, spec=spec))))
    for row in call(builds[0], "list", "profiles").splitlines()[2:]:
        if re.search(only, label := f"profile {row.split()[0]}"):
            yield label, fuzz_differences(builds, row.split()[0], seeds)


def seed_range(text: str) -> range:
    """Parses a range with both ends included."""
    match = re.fullmatch(r"(\d+)\.\.(\d+)", text)
    if not match or int(match[1]) > int(match[2]):
        raise argparse.ArgumentTypeError(f"found {text}, expected a range such as 1..200")
    return range(int(match[1]), int(match[2]) + 1)


def main(arguments: list[str]) -> int:
    """Prints the comparisons, and returns the exit code."""
    parser = argparse.ArgumentParser(prog="compare-builds", description=__doc__)
    parser.add_argument("old", type=Path, help="the earlier binary")
    parser.add_argument("new", type=Path, help="the later binary")
    parser.add_argument("--seeds", type=seed_range, default="1..200", help="of each profile (default: %(default)s)")
    parser.add_argument("--only", default="", metavar="REGEX", help="compare only matching names, such as 'spec relay'")
    options = parser.parse_args(arguments)
    outcomes = []
    try:
        for label, found in comparisons((options.old.resolve(), options.new.resolve()), options.seeds, options.only):
            print(f"{label}: {'DIFFERS' if found else 'same'}", *found, sep="\n  ", flush=True)
            outcomes.append(bool(found))
    except BuildError as error:
        parser.exit(2, f"compare-builds: {error}\n")
    if not outcomes:
        parser.error(f"--only: no spec or profile matches {options.only}")
    print(f"{sum(outcomes)} of {len(outcomes)} differ")
    return int(any(outcomes))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
