"""What the benchmarks share: tables, and the state of the machine."""

import os
from collections.abc import Sequence
from pathlib import Path

import pytest

from harness.processes import run


def print_columns(rows: Sequence[Sequence[str]]) -> None:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        print("  ".join(map(str.rjust, row, widths)))


def cell(value: float | None, form: str) -> str:
    return "-" if value is None else format(value, form)


def ratio(value: float | None, reference: float | None) -> float | None:
    return round(value / reference, 3) if value is not None and reference else None


def require_disk(directory: Path) -> None:
    if run("stat", "-f", "-c", "%T", directory) in ("tmpfs", "ramfs"):
        pytest.skip(f"{directory} is in memory: set TMPDIR to a directory on a disk")


def _load_average() -> str:
    return " ".join(f"{load:.2f}" for load in os.getloadavg())


def _machine_ticks() -> tuple[int, int]:
    """The machine's steal time and total CPU time."""
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[7], sum(ticks)


class MachineLoad:
    """The load average and the steal time, from now until `describe`."""

    def __init__(self) -> None:
        self._load, self._ticks = _load_average(), _machine_ticks()

    def describe(self) -> str:
        stolen, total = (now - then for now, then in zip(_machine_ticks(), self._ticks, strict=True))
        load = f"load {self._load} before, {_load_average()} after"
        return f"{len(os.sched_getaffinity(0))} CPUs, {load}; steal time {100 * stolen / max(1, total):.0f} %"
