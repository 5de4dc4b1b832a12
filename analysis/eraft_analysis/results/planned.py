"""Reads what `eraft reproduce --world local` wrote in earlier releases: a plan and its runs, without `sweep.csv`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results.loading import row_member
from eraft_analysis.results.study import Study
from eraft_analysis.results.sweep_table import COLUMNS
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.run import ALL, READS

PLAN = "plan.json"
_COUNTS = ("offered", "ok", "failed", "unknown", "goodput_per_s")
_LATENCIES = ("p50_ms", "p95_ms", "p99_ms")


def load(directory: Path, warn: Warn) -> Study | None:
    """The complete runs of a plan; None if there is none."""
    members = [row_member(directory, cells) for cells in _rows(directory)]
    return Study(members, warn) if members else None


def _rows(directory: Path) -> list[dict[str, str]]:
    """A row for each task of the plan in a directory that has a complete run; none without a plan."""
    path = directory / PLAN
    if not path.is_file():
        return []
    rows = []
    try:
        plan = json.loads(path.read_text(encoding="utf-8"))
        for task in plan["tasks"]:
            path = directory / task["run"] / "manifest.json"
            if not path.is_file():
                continue
            manifest = json.loads(path.read_text(encoding="utf-8"))
            if not manifest["complete"]:
                continue
            axes = dict(zip(plan["axes"], task["values"], strict=True))
            neutral = dict.fromkeys(COLUMNS, "")
            rows.append({"run": task["run"], **axes, **{**neutral, **_measures(manifest), "run": task["run"]}})
    except (OSError, UnicodeDecodeError, ValueError, KeyError, TypeError) as error:
        raise AnalysisError(f"{path}: cannot be read: {error!r}") from error
    return rows


def _measures(manifest: Mapping[str, Any]) -> dict[str, str]:
    """The results in a manifest, by their column names in `sweep.csv`."""
    summary = manifest["summary"]
    lines = [line for line in summary["operations"] if line["site"] == ALL]
    every = next(line for line in lines if line["operation"] == ALL)
    found = {
        "measured_s": summary["load_s"] - summary["warmup_s"],
        **{"operations" if name == "offered" else name: every[name] for name in _COUNTS},
        "elections": summary["elections"],
        "leaderless_ms": summary["leaderless_ms"],
        "unavailable_ms": summary["unavailable_ms"],
        "verdict": manifest["verdict"],
    }
    for kind in ("read", "write"):
        # Percentiles of several kinds of operations do not add up.
        alike = [
            line for line in lines if line["operation"] != ALL and (line["operation"] in READS) == (kind == "read")
        ]
        if len(alike) == 1:
            found |= {f"{kind}_{name}": alike[0].get(name) for name in _LATENCIES}
    return {name: "" if value is None else str(value) for name, value in found.items()}
