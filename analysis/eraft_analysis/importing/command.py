"""`import`: puts recordings on one clock, and makes a run directory of each run in them."""

from __future__ import annotations

import os
import shlex
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing import (
    caveats,
    directory,
    events,
    jepsen,
    labels,
    operations,
    overlaps,
    runs,
    summaries,
    ycsb,
)
from eraft_analysis.importing.options import OF_TABLES, Options, argument, flag
from eraft_analysis.importing.recording import Event, Recording
from eraft_analysis.importing.tables import dates
from eraft_analysis.importing.tables.ambiguity import answered_by
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.layout import Wanted
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.text import TextFile
from eraft_analysis.importing.tables.values import listed, mapped
from eraft_analysis.importing.timeline import Timeline
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.schema import ALL
from eraft_analysis.traces.scope import Scope

#: What a column is when a recording lacks it, and how many names it may have: each gets a panel or a line.
_LABELS = {"operation": ("operation", 20), "site": ("clients", 100)}


def import_files(paths: Sequence[Path], out: Path, options: Options, warn: Warn) -> str:
    """Import the parts of one recording, such as the files of several clients; returns what to tell the user."""
    files = [f"./{path}" if str(path).startswith("-") else str(path) for path in paths]
    command = ["eraft", "import", *files, "--kind", "operations", *argument("--out", str(out)), *options.arguments]
    with answered_by(lambda choice: shlex.join(command + argument(choice.option, choice.value))):
        return _import_files(paths, out, options, warn)


def _import_files(paths: Sequence[Path], out: Path, options: Options, warn: Warn) -> str:
    with _new_directory(out) as (partial_run, scratch):
        _show_progress(f"reading {listed(paths, 3)}")
        files = [TextFile.open(path, scratch / str(number)) for number, path in enumerate(paths)]
        made_of = [{"name": file.name.name, "sha256": file.sha256} for file in files]
        files, recordings = _read_all(files, options, warn)
        if options.rows != "operations":
            overlaps.check([file.name for file in files], recordings)
        tallies = [f"{file.name}: {one.tally}" for file, one in zip(files, recordings, strict=True)]
        written, notes = _write(recordings, partial_run, out.resolve().name, made_of, options, scratch, warn)
    lines = [f"{out / name}: {told}" for name, told in written.items()]
    return "\n".join([*lines, *tallies, *notes, f"next: eraft plot {shlex.quote(str(out))}{'/*' * (len(written) > 1)}"])


def import_frame(frame: Any, out: Path, options: Options, warn: Warn) -> list[Path]:
    """Import a data frame of polars or pandas, which messages call by the name of `out`; returns the runs."""
    with answered_by(lambda choice: f"{choice.option[2:].replace('-', '_')}={choice.value!r}"):
        return _import_frame(frame, out, options, warn)


def _import_frame(frame: Any, out: Path, options: Options, warn: Warn) -> list[Path]:
    with _new_directory(out) as (partial_run, scratch):
        (options,) = options.for_files(1)
        recording = _named(operations.read(Table.of_frame(frame, out.name), options, warn), options)
        written, _ = _write([recording], partial_run, out.name, [], options, scratch, warn)
    return [out / name for name in written]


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


def _read_all(files: Sequence[TextFile], options: Options, warn: Warn) -> tuple[list[TextFile], list[Recording]]:
    """The files that have operations, and what they hold. A client that never got a reply leaves only a header."""
    kept: list[TextFile] = []
    recordings: list[Recording] = []
    empty: list[operations.EmptyTableError] = []
    for file, own in zip(files, options.for_files(len(files)), strict=True):
        if any(file.sha256 == other.sha256 for other in kept):
            raise AnalysisError("found two files with the same content, expected each once")
        try:
            recordings.append(_named(_read(file, own, warn), own))
            kept.append(file)
        except operations.EmptyTableError as error:
            empty.append(error)
            if len(empty) == len(files):
                raise empty[0] from None
    if empty:
        warn(f"these files have no operations: {listed([file.name for file in files if file not in kept])}")
    return kept, recordings


def _read(file: TextFile, options: Options, warn: Warn) -> Recording:
    head = file.head
    is_ycsb = ycsb.HEADER in head or "Raw data measurement: will output" in head
    if not (is_ycsb or jepsen.is_history(head)):
        try:
            table = Table.of_file(file, operations.wanted(options))
            return operations.read(table, options, warn)
        except AnalysisError:
            summaries.reject_report(file)
            raise
    unused = (*OF_TABLES, "ok") if is_ycsb else OF_TABLES
    if given := [name for name in unused if getattr(options, name)]:
        raise AnalysisError(f"{flag(given[0])}: does not apply to {'YCSB' if is_ycsb else 'a history'}")
    if options.run_column not in (None, "none"):
        raise AnalysisError(f"--run-column: found {options.run_column}, expected none, since {file.name} is no table")
    return ycsb.read(file, options.run_column == "none", warn) if is_ycsb else jepsen.read(file, options.ok, warn)


def _named(recording: Recording, options: Options) -> Recording:
    """With the operation and the site that the options state for its file."""
    stated = {"operation": options.operation, "site": options.site}
    columns = {column: pl.lit(names[0].strip(), pl.Categorical) for column, names in stated.items() if names}
    return replace(recording, operations=recording.operations.with_columns(**columns))


def _write(
    recordings: list[Recording],
    folder: Path,
    name: str,
    made_of: Sequence[object],
    options: Options,
    scratch: Path,
    warn: Warn,
) -> tuple[dict[str, str], list[str]]:
    """Returns what each run has, by its directory within `folder`, and further lines to tell the user.

    Empties `recordings`, so that their rows can be freed.
    """
    scope, axes = Scope.parse(warmup=options.warmup, slo=options.slo), _axes(options.label)
    if len({frozenset(one.operations.columns) for one in recordings}) > 1:
        raise AnalysisError("found files with different columns, expected the parts of one recording")
    clock = dates.common([one.clock for one in recordings], "the files")
    own_events = [event for one in recordings for event in one.events]
    open_times = next((one.open_times for one in recordings if one.open_times), None)
    notes = [line for one in recordings for line in one.notes]
    # A tool's file is complete as it is, so what follows from the rules for it is no warning.
    is_of_tools = all(one.is_of_tool for one in recordings)
    note = notes.append if is_of_tools else warn
    parts = runs.split(_labelled(_joined(recordings, clock), options.read, note))
    stated, events_clock = _events(options, [key for key, _ in parts], clock, scratch, notes.append, warn)
    written, outside = {}, len(stated)
    while parts:
        key, rows = parts.pop(0)
        warn_of_run = _prefixed(key.directory, warn)
        run = Timeline.of(rows, clock, options, warn_of_run)
        # eraft's own tables have every operation too, and each includes its backoffs.
        is_own = "attempts" in rows
        del rows
        if open_times:
            caveats.check_starts(run.operations, open_times, warn)
        if options.pauses == "outage":
            run = replace(run, operations=caveats.with_pauses(run.operations, run.extent))
        elif options.pauses is None and not is_own:
            caveats.reject_pauses(run.operations, run.extent)
        is_complete = is_of_tools or is_own
        caveats.check_gap(run.operations, is_complete, options.pauses is not None, _prefixed(key.directory, note))
        marks = run.within([one for one in stated if one.run.items() <= key.values.items()], events_clock, warn_of_run)
        outside -= len(marks)
        marks = sorted(run.within(own_events, clock, lambda _: None) + marks, key=lambda one: one.start)
        if scope.warmup and scope.warmup <= run.extent.start:
            warn_of_run(
                f"--warmup has no effect, since the operations start at {run.extent.start:,.12g} s of their clock"
            )
        provenance = {"made_of": made_of, "source": options.source, "licence": options.licence}
        provenance |= {"start": run.date} if run.date else {}
        own_axes = {"name": options.name or name} | axes | _axes(key.labels)
        _show_progress(f"computing the windows of {len(run.operations.rows):,} operations")
        (folder / key.directory).mkdir(exist_ok=not key.directory)
        directory.write(folder / key.directory, run.operations, run.extent, marks, scope, own_axes, provenance)
        written[key.directory] = _described(run, len(marks))
    if outside > 0:
        warn(f"events outside the recording are left out: {outside}; check their clock")
    return written, notes


def _prefixed(run: str, warn: Warn) -> Warn:
    return (lambda text: warn(f"{run}: {text}")) if run else warn


def _joined(recordings: list[Recording], clock: Clock) -> pl.DataFrame:
    parts = [recordings.pop(0).operations for _ in range(len(recordings))]
    if clock == Clock.TIME_OF_DAY:
        # One file may begin before midnight, and another after it.
        middles = [part.select((pl.min("start") + pl.max("start")) / 2).item() for part in parts]
        shifts = [dates.days_between(middle, middles[0]) for middle in middles]
        parts = [part.with_columns(pl.col("start") + shift) for part, shift in zip(parts, shifts, strict=True)]
    return pl.concat(parts, how="diagonal")


def _described(run: Timeline, marks: int) -> str:
    counts = dict(run.operations.rows.group_by("outcome").agg(pl.sum("weight")).iter_rows())
    outcomes = ", ".join(f"{counts.get(outcome, 0):,} {outcome}" for outcome in ("ok", "failed", "unknown"))
    total = sum(counts.values())
    told = f"{total:,} operation{'s' * (total > 1)} in {run.extent.load_end - run.extent.start:,.3f} s ({outcomes})"
    return f"{told}, {marks:,} event{'s' * (marks > 1)}" if marks else told


def _axes(texts: Sequence[str]) -> dict[str, str]:
    axes = {}
    for text in texts:
        axis, _, value = (part.strip() for part in text.partition("="))
        if not (axis and value) or axis in runs.RESERVED:
            raise AnalysisError(f"--label: found {text}, expected AXIS=VALUE, such as seed=2 or rate=500/s")
        if axis == "seed" and not (value.isascii() and value.isdigit() and len(value) < 19):
            raise AnalysisError(f"--label: found {text}, expected a whole number")
        # Figures name the keys of the first phase without it.
        value += "/s" * (axis.endswith("rate") and value[-1].isdigit())
        axes[f"workload[0].{axis}" if axis in ("rate", "scale", "clients", "think") else axis] = value
    return axes


def _events(
    options: Options, keys: Sequence[runs.Key], clock: Clock, scratch: Path, note: Warn, warn: Warn
) -> tuple[list[Event], Clock]:
    """Those of `--events`, and their clock; `clock` is that of the operations."""
    if options.events is None:
        return [], clock
    if isinstance(options.events, str | os.PathLike):
        file = TextFile.open(Path(options.events), scratch / "events")
        table = Table.of_file(file, Wanted(events.is_header))
    else:
        table = Table.of_frame(options.events, "events")
    found, own = events.read(table, keys[0].values, clock, options.conventions, warn)
    if own.is_dated or (own == Clock.TIME_OF_DAY and clock.is_dated):
        dates.common([clock, own], table.source)
    if found and len(keys) > 1 and not own.is_dated and not any(event.run for event in found):
        raise TraceError(table.source, "found events for several runs, expected dates, or the column of the runs")
    if any(event.kind == directory.ELECTION and event.end is None for event in found):
        warn(f"{table.source}: an election without an end is only marked, like a fault: its duration is unknown")
    note(f"{table.source}: {table.tally(len(found), 'events')}")
    return found, own


def _labelled(rows: pl.DataFrame, reads: Sequence[str], warn: Warn) -> pl.DataFrame:
    """With the operation and the site that each row has in `latency.csv`."""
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
    return rows.with_columns(mapped(rows[column], _label) for column in _LABELS)


def _label(name: str | None) -> str:
    """`all` stands for the sum in the traces."""
    return f"named {ALL}" if name == ALL else name or ""
