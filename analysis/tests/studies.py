"""Small sweeps whose results can be worked out by hand."""

from __future__ import annotations

import csv
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from sweeps import _write

from eraft_analysis.results.sweep_table import COLUMNS
from eraft_analysis.traces.cells import escaped

RATE = "workload[0].rate"
SYSTEMS = {"geo-raft": 3, "raft": 1, "multi-raft": 2}


def remark(code: str, text: str, severity: str = "warning", **fields: Any) -> dict[str, Any]:
    """An item of a manifest's `typed_remarks`."""
    return {"code": code, "severity": severity, "fields": fields, "text": text}


def run(directory: Path, spec: Mapping[str, Any], seed: int = 1, good: int = 100, **manifest: Any) -> Path:
    """Ten seconds after a warm-up of two, with 10 * `good` successes of 20,000 operations.

    Reads take 10 ms with weight 7, take 100 ms with weight 2, or fail with weight 1. Only geo-raft is billed.
    """
    directory.mkdir(parents=True)
    counts = {"site": "all", "offered": 20000, "ok": 10 * good, "good": 10 * good, "p50_ms": 10 * seed, "p99_ms": 100}
    counts |= {"failed": 20000 - 10 * good, "unknown": 0}
    content = {
        "format": 3,
        "name": "study",
        "world": "simulated",
        "seed": seed,
        "verdict": "pass",
        "duration_s": 12,
        "load_end_s": 12,
        "summary": {"operations": [counts | {"operation": name} for name in ("read", "update", "all")]},
        "spec": json.dumps({"warmup": "2s", "sites": ["a", "b"], "seed": seed, **spec}),
    }
    (directory / "manifest.json").write_text(json.dumps(content | manifest))
    reads = [(1, 5000, "ok", 1), (3, 10, "ok", 7), (4, 100, "ok", 2), (5, 1, "failed", 1)]
    whole = {"site": "all", "operation": "all", "weight": 1}
    ranks = dict.fromkeys(("p50_ms", "p90_ms", "p95_ms", "p99_ms", "p999_ms", "max_ms"), 10 * seed)
    seconds = [whole | {"start_s": start, "end_s": start + 1} for start in range(12)]
    instance = {"kind": "instance", "start_s": 0, "end_s": 12, "cost_usd": seed}
    bill = [
        instance | {"role": "voter", "market": "on-demand"},
        instance | {"role": "observer", "market": "spot", "start_s": 4, "end_s": 8},
        {"kind": "disk", "cost_usd": 0.25},
        {"kind": "transfer", "cost_usd": 0.75},
    ]
    traces = {
        "latency": [
            {"intended_s": at, "site": "b", "operation": name, "latency_ms": ms, "outcome": outcome, "weight": weight}
            for name in ("read", "update")
            for at, ms, outcome, weight in reads
        ],
        "latency_windows": [
            second | ranks | {"operation": name, "count": good, "goodput_per_s": good}
            for second in seconds
            for name in ("read", "all")
        ],
        "availability": [second | {"offered": 2000} for second in seconds],
        "elections": [
            {"trigger": trigger, "old_leader": old, "new_site": "a", "leaderless_ms": ms * seed, "weight": 1}
            for trigger, old, ms in (("initial", "", 7), ("crash", "a.0", 1000), ("transfer", "a.1", 5))
        ],
        "cost": bill if spec.get("system") == "geo-raft" else [],
        "revocations": [{"at_s": 8}],
        "prices": [
            {"at_s": at, "site": "b", "market": "spot", "zone": zone, "price_per_hour_usd": price}
            for at, zone, price in ((0, "x", 1), (0, "y", 3), (6, "x", 5))
        ],
    }
    for name, rows in traces.items():
        _write(directory / f"{name}.csv", name, rows)
    return directory


def sweep(directory: Path, rows: list[tuple[dict[str, str], dict[str, Any]]]) -> Path:
    """A sweep of runs, each with its axes and the arguments of `run`."""
    directory.mkdir(parents=True)
    with (directory / "sweep.csv").open("w", newline="") as file:
        writer = csv.DictWriter(file, ["run", *rows[0][0], *COLUMNS[1:], "within_slo_ratio"], lineterminator="\n")
        writer.writeheader()
        for number, (axes, arguments) in enumerate(rows):
            run(directory / f"run-{number}", **arguments)
            writer.writerow(
                {"run": f"run-{number}", "verdict": "pass", "goodput_per_s": arguments.get("good")}
                | {name: escaped(axes[name]) for name in axes}
            )
    return directory


def three_systems(directory: Path) -> Path:
    """Goodput is the system's factor times a tenth of the rate, plus the seed."""
    rows = [
        (
            {"case": system, RATE: f"{rate}/s", "seed": str(seed)},
            {
                "spec": {"system": system, "workload": [{"rate": f"{rate}/s"}]},
                "seed": seed,
                "good": factor * rate // 10 + seed,
                "typed_remarks": [remark("many-failed", f"{seed} operations did not succeed")] * (system == "raft"),
            },
        )
        for system, factor in SYSTEMS.items()
        for rate in (2000, 400, 1200)
        for seed in (1, 2, 3)
    ]
    made = sweep(directory, rows)
    for number, (_, arguments) in enumerate(rows):
        manifest = made / f"run-{number}" / "manifest.json"
        offered = 10 * int(arguments["spec"]["workload"][0]["rate"][:-2])
        manifest.write_text(manifest.read_text().replace("20000", str(offered)))
    return made
