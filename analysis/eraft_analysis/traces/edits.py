"""Whether a run's operations are still those that it recorded."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
import polars as pl

from eraft_analysis.traces.derived import windows
from eraft_analysis.traces.derived.operations import Extent, Operations
from eraft_analysis.traces.derived.percentiles import PER_MILLE
from eraft_analysis.traces.files import TraceFiles
from eraft_analysis.traces.manifest import Manifest
from eraft_analysis.traces.remarks import Code, RunRemark
from eraft_analysis.traces.schema import ALL, LATENCY
from eraft_analysis.traces.scope import Scope

_LATENCIES = [*PER_MILLE, "max_ms"]


@dataclass(frozen=True)
class Finding:
    """What still holds of a run, given its operations."""

    manifest: Manifest
    extent: Extent
    #: Whether the operations are the recorded ones, perhaps saved again.
    is_intact: bool = False
    #: Whether they cover less time than the other traces, or are on another clock.
    is_trimmed: bool = False
    is_detached: bool = False


def examine(files: TraceFiles, operations: Operations, scope: Scope, lacks_windows: bool) -> Finding:
    """Compare the operations with the manifest and the windows, and warn of an edit and of what nothing states."""
    if lacks_windows and files.recorded_rows("latency") is None:
        # Other traces, such as that of faults, do not tell how long the load lasted.
        return Finding(_with_caveats(files, operations, operations.extent, scope, False), operations.extent)
    recorded = recorded_extent(files)
    if not files.has_changed("latency"):
        return Finding(files.manifest, recorded, is_intact=True)
    is_detached = _has_other_times(operations, files, recorded)
    if not is_detached and _is_as_recorded(operations, files, recorded):
        return Finding(files.manifest, recorded, is_intact=True)
    own = operations.extent
    if own.caveat and not is_detached and _has_last_operations(operations, files):
        own = own.until(recorded.load_end)
    is_trimmed = own.start > recorded.start or own.load_end < recorded.load_end
    return Finding(_with_caveats(files, operations, own, scope, is_detached), own, False, is_trimmed, is_detached)


def recorded_extent(files: TraceFiles) -> Extent:
    """The time that a run says it covers."""
    return Extent(files.manifest.start_s, files.load_end, files.end)


def _is_as_recorded(operations: Operations, files: TraceFiles, extent: Extent) -> bool:
    """Whether the rows give the recorded summary and warm-up, as they do if the file was only saved again."""
    manifest = files.manifest

    def essentials(lines: Sequence[Mapping[str, Any]]) -> set[tuple[object, ...]]:
        names = ("site", "operation", "offered", "ok", "failed", "good")
        return {
            (*(line[name] for name in names), *(round(line.get(name, 0), 3) for name in _LATENCIES))
            for line in lines
            if line["offered"]
        }

    if len(operations.rows) != manifest.files[LATENCY.file].rows or not _has_recorded_warmup(operations, files):
        return False
    if manifest.summary is None:
        return True
    lines = windows.summary_lines(operations, manifest.warmup_s, extent.end, manifest.slo_ms)
    return essentials(lines) == essentials(manifest.summary["operations"])


def _has_recorded_warmup(operations: Operations, files: TraceFiles) -> bool:
    """The summary leaves out the warm-up, so its whole windows are compared."""
    manifest = files.manifest
    end = round(manifest.warmup_s // manifest.window_s * manifest.window_s, 6)
    if end <= manifest.start_s or files.has_changed("latency_windows") or not files.has("latency_windows"):
        return True

    def essentials(rows: pl.DataFrame) -> set[tuple[object, ...]]:
        rows = rows.filter(pl.col("end_s") <= end, pl.col("count") > 0)
        return set(rows.select("end_s", "site", "operation", pl.col(_LATENCIES).round(3)).rows())

    derived = windows.latency_windows(operations, windows.Windows(manifest.start_s, end, manifest.window_s), {})
    return essentials(derived) == essentials(files.read("latency_windows"))


def _has_last_operations(operations: Operations, files: TraceFiles) -> bool:
    """Whether the rows reach the last window in which any operation was recorded, so that no end was cut off."""
    if files.has_changed("availability") or not files.has("availability"):
        return False
    last = operations.rows["intended_s"].max()
    return files.read("availability").filter(pl.col("start_s") > last, pl.col("offered") > 0).is_empty()


def _has_other_times(operations: Operations, files: TraceFiles, recorded: Extent) -> bool:
    """Whether any window has more operations than were recorded in it, as after a shift of the times."""
    if files.has_changed("availability") or not files.has("availability"):
        return False
    before = files.read("availability").filter(site=ALL, operation=ALL).sort("start_s")
    edges = np.append(before["start_s"].to_numpy(), recorded.end + 1e-6)
    times, weights = (operations.rows[name].to_numpy() for name in ("intended_s", "weight"))
    counts = np.bincount(np.searchsorted(edges, times, "right"), weights, len(edges) + 1)
    return bool((counts > np.concatenate(([0], before["offered"].to_numpy(), [0]))).any())


def _with_caveats(
    files: TraceFiles, operations: Operations, extent: Extent, scope: Scope, is_detached: bool
) -> Manifest:
    """Say what was taken from the rows, and what nothing states."""
    manifest, path = files.manifest, files.path / LATENCY.file
    if extent.caveat:
        files.warn(f"{path}: {extent.caveat}")
        manifest = manifest.remarked(extent.caveat)
    span = f"{extent.start:.12g} s to {extent.load_end:.12g} s"
    if files.recorded_rows("latency") is not None:
        files.warn(f"{path} was edited: all figures of operations follow its rows, which cover {span}")
        if is_detached:
            files.warn(f"{path} has other times than the run, so its events, its bill and its warm-up are ignored")
        manifest = manifest.remarked(RunRemark("its operations were edited after the run", Code.OPERATIONS_EDITED))
        return replace(manifest, warmup_s=0 if is_detached else manifest.warmup_s)
    if not files.has_manifest:
        stated = {
            "warm-up (--warmup)": scope.warmup is not None or scope.start is not None,
            "SLO (--slo)": scope.slo_ms,
        }
        lacking = " and no ".join(name for name, is_stated in stated.items() if not is_stated)
        assumed = f", with no {lacking}" if lacking else ""
        files.warn(f"{path} has no manifest.json, so it counts as all operations: its rows cover {span}{assumed}")
        if operations.rows["weight"].max() != 1:
            files.warn(f"{path} has weights: if the run was sampled, figures over time need its other files")
    return manifest
