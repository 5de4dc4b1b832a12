"""What a run's figures are based on. Derived files are a cache of `latency.csv`, used only while they are valid."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.traces.derived import windows
from eraft_analysis.traces.derived.operations import (
    COLUMNS,
    END,
    IS_OK,
    OUTAGE_THRESHOLD,
    START,
    Extent,
    Operations,
    microseconds,
)
from eraft_analysis.traces.derived.outages import outages, site_outages
from eraft_analysis.traces.edits import Finding, examine, recorded_extent
from eraft_analysis.traces.excerpt import Excerpt
from eraft_analysis.traces.files import TraceFiles
from eraft_analysis.traces.manifest import Manifest
from eraft_analysis.traces.quantity import round_width
from eraft_analysis.traces.remarks import Code, RunRemark
from eraft_analysis.traces.schema import ALL, LATENCY
from eraft_analysis.traces.scope import Scope

DERIVED = ("latency_windows", "availability", "outages", "site_outages")

#: Bounds on derived windows, which keep them far smaller than the operations.
_MOST_WINDOWS, _MOST_ROWS = 10_000, 500_000
#: A short time gets finer windows: about this many, if each still has this many operations.
_FINE_WINDOWS, _LEAST_OPERATIONS = 100, 10
#: A time is short if it has fewer windows than this; the second applies to a time that the user chose.
_SHORT, _SHORT_CHOSEN = 5, 20


@dataclass(frozen=True)
class Basis:
    """A manifest that agrees with the traces."""

    manifest: Manifest
    #: The traces that were derived again, in place of their files.
    derived: Mapping[str, pl.DataFrame] = field(default_factory=dict)
    #: The part of the recorded time that is shown; None for all of it.
    excerpt: Excerpt | None = None
    #: Whether the summary and the times were computed here, so that the row of a sweep's table no longer holds.
    is_recomputed: bool = False
    #: When the figures end; None if that is when the recorded run ends.
    end: float | None = None
    #: Whether the other traces are on another clock than the operations, and so are ignored.
    is_detached: bool = False


def basis_of(files: TraceFiles, scope: Scope) -> Basis:
    """Derive again what is missing, what an edit has outdated, and what the scope changes; raises AnalysisError."""
    changed = [name for name in ("latency", *DERIVED) if files.has_changed(name)]
    lacks_windows = not (files.has("latency_windows") or files.has("availability"))
    operations = _operations(files, lacks_windows) if changed or lacks_windows or scope else None
    if not files.has_manifest and not (lacks_windows and operations):
        files.warn("manifest.json is missing: the run is named after its directory, and an edit goes unnoticed")
    if operations is not None:
        return _from_operations(files, operations, scope, examine(files, operations, scope, lacks_windows))
    is_resized = "latency" in changed and len(files.read("latency", ["weight"])) != files.recorded_rows("latency")
    if is_resized and files.has("latency"):
        files.warn(
            f"{files.path / LATENCY.file} was edited, but has too little to recompute the run: distributions follow its"
            " rows, and all else the whole run; select a time with --from and --to instead"
        )
    return _from_windows(files, scope) if scope else Basis(files.manifest)


def window_length(operations: Operations, length: float, recorded: float = 1, is_chosen: bool = False) -> float:
    """The seconds of a derived window, for a time of this length."""
    most = min(_MOST_WINDOWS, max(1, _MOST_ROWS // ((len(operations.sites) + 1) * (len(operations.kinds) + 1))))
    if length >= recorded * (_SHORT_CHOSEN if is_chosen else _SHORT):
        return round_width(length, recorded, most)
    extent = operations.extent
    count = len(operations.rows) * length / (extent.load_end - extent.start)
    return min(recorded, round_width(length, 0.01, max(1, min(_FINE_WINDOWS, int(count / _LEAST_OPERATIONS)))))


def _operations(files: TraceFiles, lacks_windows: bool) -> Operations | None:
    """The rows of `latency.csv`, if they are all operations of a run that skipped no time."""
    record = files.manifest.spec.get("record")
    recorded = record.get("latency") if isinstance(record, Mapping) else None
    if recorded not in (None, "all") or files.is_sampled or not files.has("latency"):
        return None
    rows = files.read("latency", COLUMNS, is_compact=True)
    if rows.is_empty():
        return None
    if not lacks_windows and files.recorded_rows("latency") is None:
        offered = files.read("availability").filter(site=ALL, operation=ALL)["offered"].sum()
        if offered != rows["weight"].sum():
            return None
    for column, is_wrong, expected in (
        ("latency_ms", pl.col("latency_ms") < 0, "at least 0"),
        ("intended_s", pl.col("intended_s") < 0, "at least 0"),
        ("site", pl.col("site") == ALL, f"another name than {ALL}, which stands for the sum"),
        ("operation", pl.col("operation") == ALL, f"another name than {ALL}, which stands for the sum"),
    ):
        if len(wrong := rows.select(is_wrong.arg_true()).to_series()):
            raise TraceError(files.path / LATENCY.file, f"expected {expected}", line=wrong[0] + 2, column=column)
    return Operations(rows)


def _from_operations(files: TraceFiles, operations: Operations, scope: Scope, found: Finding) -> Basis:
    manifest, extent = found.manifest, found.extent
    start, warmup, load_end, end = _times(files, scope, extent, manifest.warmup_s)
    slo, length = {**manifest.slo_ms, **dict(scope.slo_ms)}, manifest.window_s
    if scope.has_bounds or not found.is_intact:
        length = window_length(operations, end - start, length, scope.has_bounds)
    grid = windows.Windows(start, end, length)
    if not found.is_intact and end == extent.end:
        grid = grid.padded()
    derived = {
        "latency_windows": windows.latency_windows(operations, grid, slo),
        "availability": windows.availability(operations, grid, slo),
    }
    for name, derive in (("outages", outages), ("site_outages", site_outages)):
        if not found.is_intact or not files.has(name) or files.has_changed(name):
            faults, known = files.read("faults"), files.read(name).drop("end_s", "duration_s")
            rows = derive(operations, extent, faults.clear() if found.is_detached else faults)
            # The recorder knows more causes than the faults.
            derived[name] = rows.update(known, on=known.drop("cause").columns)
    if scope.end is not None and not slo:
        _warn_of_late_successes(files, operations, warmup, load_end)
    is_recomputed = bool(scope) or not found.is_intact
    summary = {} if is_recomputed else dict(manifest.summary or {})
    summary["operations"] = windows.summary_lines(operations, warmup, load_end, slo)
    manifest = replace(manifest, start_s=start, warmup_s=warmup, load_end_s=load_end, duration_s=grid.end)
    manifest = replace(manifest, window_s=length, slo_ms=slo, summary=summary)
    excerpt = Excerpt(start, grid.end, files.segments) if scope.has_bounds or found.is_trimmed else None
    return Basis(manifest, derived, excerpt, is_recomputed, grid.end, found.is_detached)


def _warn_of_late_successes(files: TraceFiles, operations: Operations, start: float, end: float) -> None:
    """A chosen time that ends within an outage would have the goodput of a healthy one."""
    is_counted = IS_OK & START.is_between(microseconds(start), microseconds(end), "left")
    is_late = microseconds(end + OUTAGE_THRESHOLD) < END
    counted, late = operations.rows.select(counted=is_counted.sum(), late=(is_counted & is_late).sum()).row(0)
    if late > counted / 100:
        files.warn(
            f"--to: {late / counted:.0%} of the successes of {files.path} came over {OUTAGE_THRESHOLD} s after"
            f" {end:.12g} s; without --slo, they count as goodput where they started"
        )


def _from_windows(files: TraceFiles, scope: Scope) -> Basis:
    manifest, window, extent = files.manifest, files.manifest.window_s, recorded_extent(files)
    if scope.slo_ms:
        raise AnalysisError(
            f"--slo: {files.path} is sampled or lacks operations in latency.csv, so it keeps its own SLO"
        )

    def aligned(time: float | None, is_end: bool = False) -> float | None:
        if time is None:
            return None
        number = math.ceil(time / window - 1e-9) if is_end else math.floor(time / window + 1e-9)
        return min(round(number * window, 6), max(time, extent.load_end))

    whole = Scope(aligned(scope.start), aligned(scope.end, is_end=True), aligned(scope.warmup))
    start, warmup, load_end, end = _times(files, whole, extent, manifest.warmup_s)
    if whole != scope:
        files.warn(
            f"some runs have only windows of {window:.12g} s, so {warmup:.12g} s to {load_end:.12g} s is counted"
        )
    counted = Excerpt(warmup, load_end, files.segments)
    availability, latency_windows = files.read("availability"), files.read("latency_windows")
    summary = {"operations": counted.summary_lines(availability, latency_windows)}
    remark = "percentiles are of the operations that ended in this time, from the windows' histograms"
    if edges := counted.crossed_edges(latency_windows):
        remark += f"; slow ones cross {edges[0]:.10g} s, so the percentiles of those that started in it may be far off"
        files.warn(f"{files.path}: {remark}")
    manifest = manifest.remarked(RunRemark(remark, Code.PERCENTILES_OF_WINDOWS))
    manifest = replace(manifest, start_s=start, warmup_s=warmup, load_end_s=load_end, duration_s=end, summary=summary)
    return Basis(manifest, {}, Excerpt(start, end, files.segments) if scope.has_bounds else None, True, end)


def _times(files: TraceFiles, scope: Scope, extent: Extent, own_warmup: float) -> tuple[float, float, float, float]:
    """When the figures start, the warm-up ends, the load ends and the figures end."""
    start = max(extent.start, scope.start or 0)
    # A time that the user chose counts whole, also where it lies in the run's own warm-up.
    warmup = scope.warmup if scope.warmup is not None else own_warmup if scope.start is None else start
    warmup = max(warmup, start)
    load_end, end = (min(time, scope.end or time) for time in (extent.load_end, extent.end))
    if scope.end is not None and scope.start is None and scope.warmup is None and scope.end <= own_warmup:
        raise AnalysisError(f"--to: {files.path} warms up until {own_warmup:.12g} s; add --from 0s to count that time")
    if scope.warmup and scope.warmup <= extent.start:
        files.warn(f"--warmup has no effect on {files.path}, whose operations start at {extent.start:.12g} s")
    if warmup >= load_end and (scope.start, scope.end, scope.warmup) != (None, None, None):
        raise AnalysisError(
            f"{files.path}: found nothing to count from {warmup:.12g} s to {scope.end or load_end:.12g} s, expected"
            f" --from and --to within its load, {extent.start:.12g} s to {extent.load_end:.12g} s"
        )
    if scope.end is not None and scope.end > extent.load_end:
        files.warn(f"--to: the load of some runs already ends at {extent.load_end:.12g} s")
    return start, warmup, load_end, end
