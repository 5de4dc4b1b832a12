"""Writes a run directory."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import polars as pl
import yaml

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.recording import Event
from eraft_analysis.importing.tables.values import mapped
from eraft_analysis.traces.basis import window_length
from eraft_analysis.traces.cells import escaped
from eraft_analysis.traces.derived import windows
from eraft_analysis.traces.derived.operations import Extent, Operations
from eraft_analysis.traces.derived.outages import outages, site_outages
from eraft_analysis.traces.files import MANIFEST, checksum
from eraft_analysis.traces.manifest import IMPORTED
from eraft_analysis.traces.schema import SCHEMAS, UNKNOWN
from eraft_analysis.traces.scope import Scope

FORMAT = 6
ELECTION = "election"


def write(
    directory: Path,
    operations: Operations,
    extent: Extent,
    events: Sequence[Event],
    scope: Scope,
    labels: Mapping[str, str],
    provenance: Mapping[str, Any],
) -> None:
    """Write the traces and the manifest into an empty directory; `labels` has at least `name`."""
    slo = dict(scope.slo_ms)
    warmup = max(scope.warmup or 0, extent.start)
    if warmup >= extent.load_end:
        raise AnalysisError(f"--warmup: found {warmup:g} s, expected less than the recording's {extent.load_end:g} s")
    grid = windows.Windows(extent.start, extent.end, window_length(operations, extent.end - extent.start)).padded()
    faults, elections = _faults(events), _elections(events)
    known = [
        name for name in SCHEMAS["latency"].names if name in operations.rows and not operations.rows[name].has_nulls()
    ]
    with ThreadPoolExecutor(1) as writer:
        # Each trace is written while the next is computed.
        files = [writer.submit(_write_trace, directory, "latency", operations.rows.select(known))]
        for name, derive in (("latency_windows", windows.latency_windows), ("availability", windows.availability)):
            files.append(writer.submit(_write_trace, directory, name, derive(operations, grid, slo)))
        for name, find in (("outages", outages), ("site_outages", site_outages)):
            files.append(writer.submit(_write_trace, directory, name, find(operations, extent, faults)))
        # An empty file would say that there were no such events, which is unknown.
        events_by_trace = {"faults": faults, "elections": elections}
        files += [writer.submit(_write_trace, directory, *one) for one in events_by_trace.items() if len(one[1])]
    spec: dict[str, Any] = {"system": labels["name"], **labels, "warmup": f"{warmup:.6f}s"}
    spec |= {"record": {"latency": "all", "windows": f"{grid.length:g}s"}}
    spec |= {"slo": {kind: f"{limit:.3f}ms" for kind, limit in slo.items()}} if slo else {}
    manifest = {
        # First, so that the commands that cannot read an imported run say why.
        IMPORTED: provenance,
        "format": FORMAT,
        "name": labels["name"],
        "world": IMPORTED,
        "seed": int(labels["seed"]) if "seed" in labels else None,
        "start_s": extent.start,
        "load_end_s": extent.load_end,
        "duration_s": grid.end,
        "remarks": [extent.caveat] if extent.caveat else [],
        "typed_remarks": [extent.caveat.as_json()] if extent.caveat else [],
        "files": [file.result() for file in files],
        "summary": {"operations": windows.summary_lines(operations, warmup, extent.load_end, slo)},
        "spec": yaml.safe_dump(spec, sort_keys=False, allow_unicode=True),
    }
    (directory / MANIFEST).write_text(json.dumps(manifest, indent=2) + "\n", encoding="utf-8")


def _write_trace(directory: Path, name: str, rows: pl.DataFrame) -> dict[str, Any]:
    path = directory / SCHEMAS[name].file
    rows = rows.with_columns(_escaped(column) for column in rows if column.dtype in (pl.String, pl.Categorical))
    with path.open("wb") as file:
        rows.write_csv(file, float_precision=6)
    return {"name": path.name, "rows": len(rows), "bytes": path.stat().st_size, "crc32": checksum(path)}


def _escaped(column: pl.Series) -> pl.Series:
    if column.name == "histogram" or all(text is None or escaped(text) == text for text in column.unique()):
        return column
    return mapped(column.cast(pl.Categorical), lambda text: text and escaped(text))


def _frame(name: str, rows: Sequence[tuple[object, ...]]) -> pl.DataFrame:
    return pl.DataFrame(rows, {column.name: column.type for column in SCHEMAS[name].columns}, orient="row")


def _is_election(event: Event) -> bool:
    """Without an end, the time that the group had no leader is unknown, and the event is only a mark."""
    return event.kind == ELECTION and event.end is not None


def _faults(events: Sequence[Event]) -> pl.DataFrame:
    rows = [
        (
            one.start / 1e6,
            None if one.end is None else one.end / 1e6,
            one.kind,
            one.target or one.site,
            None,
            "injected",
            None,
        )
        for one in events
        if not _is_election(one)
    ]
    return _frame("faults", rows)


def _elections(events: Sequence[Event]) -> pl.DataFrame:
    rows: list[tuple[object, ...]] = []
    old = ("the first leader", UNKNOWN)
    for event in filter(_is_election, events):
        new, lost, won = (event.target or UNKNOWN, event.site or UNKNOWN), event.start / 1e6, (event.end or 0) / 1e6
        rows.append(("g0", event.term or 0, UNKNOWN, *old, *new, lost, lost, won, 1, 1000 * (won - lost), 1))
        old = new
    return _frame("elections", rows)
