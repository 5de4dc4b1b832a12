"""`import`: puts recordings on one clock, and makes a run directory of them."""

from __future__ import annotations

import os
import shlex
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing import caveats, directory, events, jepsen, labels, operations, overlaps, summaries, ycsb
from eraft_analysis.importing.options import OF_TABLES, Options, flag
from eraft_analysis.importing.recording import Event, Recording, listed, mapped
from eraft_analysis.importing.table import Table
from eraft_analysis.importing.text import TextFile
from eraft_analysis.traces.derived.operations import Extent, Operations, microseconds
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.schema import ALL
from eraft_analysis.traces.scope import Scope, parse_duration

#: What a column is when a recording lacks it, and how many names it may have: each gets a panel or a line.
_LABELS = {"operation": ("operation", 20), "site": ("clients", 100)}
#: A relative clock that starts later than this, in microseconds, is taken for a machine's uptime.
_LATEST_START = 3600 * 10**6


def import_files(paths: Sequence[Path], out: Path, options: Options, warn: Warn) -> str:
    """Import the parts of one recording, such as the files of several clients; returns what to tell the user."""
    with _new_directory(out) as (partial_run, scratch):
        _show_progress(f"reading {listed(paths, 3)}")
        files = [TextFile.open(path, scratch / str(number)) for number, path in enumerate(paths)]
        made_of = [{"name": file.name.name, "sha256": file.sha256} for file in files]
        files, recordings = _read_all(files, scratch, options, warn)
        if not options.rows:
            overlaps.check([file.name for file in files], recordings, warn)
        tallies = [f"{file.name}: {one.tally}" for file, one in zip(files, recordings, strict=True)]
        told, *of_events = _write(recordings, partial_run, out.resolve().name, made_of, options, scratch, warn)
    return "\n".join([f"{out}: {told}", *tallies, *of_events, f"next: eraft plot {shlex.quote(str(out))}"])


def import_frame(frame: Any, out: Path, options: Options, warn: Warn) -> None:
    """Import a data frame of polars or pandas, which messages call by the name of `out`."""
    with _new_directory(out) as (partial_run, scratch):
        (options,) = options.for_files(1)
        recording = _named(operations.read(Table.of_frame(frame, out.name), options, warn), options)
        if not options.rows:
            overlaps.check([Path(out.name)], [recording], warn)
        _write([recording], partial_run, out.name, [], options, scratch, warn)


def _show_progress(step: str) -> None:
    if sys.stderr.isatty():
        print(step, file=sys.stderr)


@contextmanager
def _new_directory(out: Path) -> Iterator[tuple[Path, Path]]:
    """A directory that becomes `out` only when it is complete, and one for temporary files."""
    try:
        if out.exists() and not (out.is_dir() and not any(out.iterdir())):
            raise AnalysisError(f"--out: {out} exists, expected an unused name")
        out.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=out.parent, prefix=".eraft-") as scratch:
            (run := Path(scratch, "run")).mkdir()
            yield run, Path(scratch)
            run.rename(out)
    except OSError as error:
        raise AnalysisError(f"--out: {out}: {error.strerror or error}") from error


def _read_all(
    files: Sequence[TextFile], scratch: Path, options: Options, warn: Warn
) -> tuple[list[TextFile], list[Recording]]:
    """The files that have operations, and what they hold. A client that never got a reply leaves only a header."""
    kept: list[TextFile] = []
    recordings: list[Recording] = []
    empty: list[operations.EmptyTableError] = []
    for number, (file, own) in enumerate(zip(files, options.for_files(len(files)), strict=True)):
        if any(file.sha256 == other.sha256 for other in kept):
            raise AnalysisError("found two files with the same content, expected each once")
        try:
            recordings.append(_named(_read(file, scratch / str(number), own, warn), own))
            kept.append(file)
        except operations.EmptyTableError as error:
            empty.append(error)
            if len(empty) == len(files):
                raise empty[0] from None
    if empty:
        warn(f"these files have no operations: {listed([file.name for file in files if file not in kept])}")
    return kept, recordings


def _read(file: TextFile, scratch: Path, options: Options, warn: Warn) -> Recording:
    head = file.head
    is_ycsb = ycsb.HEADER in head or "Raw data measurement: will output" in head
    if not (is_ycsb or jepsen.is_history(head)):
        try:
            table = Table.of_file(file, scratch, partial(operations.is_header, options=options))
            return operations.read(table, options, warn)
        except TraceError:
            summaries.reject_report(file)
            raise
    unused = (*OF_TABLES, "ok") if is_ycsb else OF_TABLES
    if given := [name for name in unused if getattr(options, name)]:
        raise AnalysisError(f"{flag(given[0])}: does not apply to {'YCSB' if is_ycsb else 'a history'}")
    return ycsb.read(file, warn) if is_ycsb else jepsen.read(file, options.ok, warn)


def _named(recording: Recording, options: Options) -> Recording:
    """With the operation and the site that the options state for its file."""
    stated = {"operation": options.operation, "site": options.site}
    columns = {column: pl.lit(names[0].strip(), pl.Categorical) for column, names in stated.items() if names}
    return replace(recording, operations=recording.operations.with_columns(**columns))


def _write(
    recordings: list[Recording],
    run: Path,
    name: str,
    made_of: Sequence[object],
    options: Options,
    scratch: Path,
    warn: Warn,
) -> list[str]:
    """Returns the lines to tell the user. Empties `recordings`, so that their rows can be freed."""
    scope, axes = Scope.parse(warmup=options.warmup, slo=options.slo), _axes(options, name)
    if len({(one.is_dated, frozenset(one.operations.columns)) for one in recordings}) > 1:
        raise AnalysisError("found files with different columns or clocks, expected the parts of one recording")
    is_dated, own_events = recordings[0].is_dated, [event for one in recordings for event in one.events]
    rows = pl.concat([recordings.pop(0).operations for _ in range(len(recordings))], how="diagonal")
    first = rows.select(pl.min("start")).item()
    origin = first if is_dated or not 0 <= first <= _LATEST_START else 0
    if origin and not is_dated:
        warn(f"times count from the first operation, at {origin / 1e6:,.6f} s of the recording's clock")
    if not is_dated:
        caveats.warn_of_repetitions(rows, warn)
    stated, tallies = _events(options, origin, is_dated, scratch, warn)
    marks = [_shifted(event, origin) for event in own_events] + stated
    rows = _as_latency_rows(rows, origin, options.read, warn)
    table = Operations(rows)
    caveats.warn_of_pause(table, warn)
    caveats.warn_of_backoff(table, warn)
    extent = _extent(table, options.load_end, warn)
    within = _within(marks, extent, warn if options.events is not None else lambda _: None)
    provenance = {"made_of": made_of, "source": options.source, "licence": options.licence}
    if is_dated:
        provenance["start"] = datetime.fromtimestamp(origin / 1e6, UTC).isoformat()
    if scope.warmup and scope.warmup <= extent.start:
        warn(f"--warmup has no effect, since the operations start at {extent.start:,.12g} s of their clock")
    _show_progress(f"computing the windows of {len(rows):,} operations")
    directory.write(run, table, extent, within, scope, axes, provenance)
    counts = dict(rows.group_by("outcome").agg(pl.sum("weight")).iter_rows())
    outcomes = ", ".join(f"{counts.get(outcome, 0):,} {outcome}" for outcome in ("ok", "failed", "unknown"))
    total = sum(counts.values())
    told = f"{total:,} operation{'s' * (total > 1)} in {extent.load_end - extent.start:,.3f} s ({outcomes})"
    return [f"{told}, {len(within):,} event{'s' * (len(within) > 1)}" if within else told, *tallies]


def _extent(table: Operations, load_end: str | None, warn: Warn) -> Extent:
    if load_end is None:
        if table.extent.caveat:
            warn(table.extent.caveat)
        return table.extent
    stated, last = parse_duration(load_end, "--load-end"), table.rows.select(pl.max("intended_s")).item()
    if stated <= last:
        raise AnalysisError(f"--load-end: found {load_end}, expected a time after the last start, {last:.12g} s")
    return table.extent.until(stated)


def _within(marks: Sequence[Event], extent: Extent, warn: Warn) -> list[Event]:
    """The events that overlap the recording, in order; none lasts beyond its end."""
    end = microseconds(extent.end)
    found = sorted(
        (one for one in marks if one.start <= end and (one.end or one.start) >= 0), key=lambda one: one.start
    )
    if len(found) < len(marks):
        warn(f"events outside the recording are left out: {len(marks) - len(found)}; check their clock")
    if late := sum((one.end or 0) > end for one in found):
        warn(f"events that end after the recording are cut at {extent.end:,.12g} s: {late}; check their clock")
    return [replace(one, end=one.end and min(one.end, end)) for one in found]


def _axes(options: Options, name: str) -> dict[str, str]:
    axes = {"name": options.name or name}
    for text in options.label:
        axis, _, value = (part.strip() for part in text.partition("="))
        if not (axis and value) or axis in ("name", "world", "warmup", "slo", "record", "duration", "sampling"):
            raise AnalysisError(f"--label: found {text}, expected AXIS=VALUE, such as seed=2 or rate=500/s")
        if axis == "seed" and not (value.isascii() and value.isdigit() and len(value) < 19):
            raise AnalysisError(f"--label: found {text}, expected a whole number")
        # Figures name the keys of the first phase without it.
        value += "/s" * (axis.endswith("rate") and value[-1].isdigit())
        axes[f"workload[0].{axis}" if axis in ("rate", "scale", "clients", "think") else axis] = value
    return axes


def _shifted(event: Event, origin: int) -> Event:
    return replace(event, start=event.start - origin, end=None if event.end is None else event.end - origin)


def _events(options: Options, origin: int, is_dated: bool, scratch: Path, warn: Warn) -> tuple[list[Event], list[str]]:
    """Those of `--events` on the run's clock, and what became of its lines."""
    if options.events is None:
        return [], []
    if isinstance(options.events, str | os.PathLike):
        file = TextFile.open(Path(options.events), scratch / "events")
        table = Table.of_file(file, scratch / "events", events.is_header)
    else:
        table = Table.of_frame(options.events, "events")
    found, are_dated = events.read(table, options.decimal_mark, warn)
    if are_dated and not is_dated:
        raise TraceError(table.source, "found dates, expected times on the operations' clock, which has none")
    if any(event.kind == directory.ELECTION and event.end is None for event in found):
        warn(f"{table.source}: an election without an end is only marked, like a fault: its duration is unknown")
    # Next to dated operations, other times count from the first one.
    shifted = [_shifted(event, origin if are_dated == is_dated else 0) for event in found]
    return shifted, [f"{table.source}: {table.tally(len(found), 'events')}"]


def _as_latency_rows(rows: pl.DataFrame, origin: int, reads: Sequence[str], warn: Warn) -> pl.DataFrame:
    """The columns of `latency.csv`, in the order of completion."""
    rows = rows.with_columns(
        pl.lit(default, pl.Categorical).alias(column) for column, (default, _) in _LABELS.items() if column not in rows
    )
    rows = rows.with_columns(labels.operations(rows["operation"], reads, warn))
    for column, (_, most) in _LABELS.items():
        if (count := rows[column].n_unique()) > most:
            found = listed(sorted(rows[column].unique().head(100).to_list()), 4)
            raise AnalysisError(
                f"found {count:,} {column}s ({found}), expected at most {most}, or --{column}-column none"
            )
    rows = rows.with_columns(mapped(rows[column], _label) for column in _LABELS)
    absent = {"weight": pl.lit(1, pl.UInt32), "attempts": pl.lit(None, pl.UInt8), "group": pl.lit(None, pl.Categorical)}
    if "attempts" not in rows:
        # Tools write 0 for a refused connection, but only an operation that lasts can be part of an outage.
        rows = rows.with_columns(latency=pl.max_horizontal("latency", pl.col("outcome") != "ok"))
    rows = rows.sort(pl.col("start") + pl.col("latency"), maintain_order=True)
    return rows.select(
        pl.exclude("start", "latency"),
        intended_s=(pl.col("start") - origin) / 1e6,
        latency_ms=pl.col("latency") / 1e3,
        **{name: value for name, value in absent.items() if name not in rows},
    )


def _label(name: str | None) -> str:
    """`all` stands for the sum in the traces."""
    return f"named {ALL}" if name == ALL else name or ""
