"""Reads what YCSB writes with `measurementtype=raw`, alone or among its other output."""

from __future__ import annotations

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.recording import OUTCOME, Recording
from eraft_analysis.importing.runs import ONE_RUN
from eraft_analysis.importing.tables.ambiguity import AmbiguityError
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.tally import Tally
from eraft_analysis.importing.tables.text import TextFile
from eraft_analysis.importing.tables.values import listed, mapped
from eraft_analysis.traces.load import Warn

HEADER = "latency raw data: op, timestamp(ms), latency(us)"
_ROW = r"^([A-Za-z][\w-]*),(\d{13}),(\d{1,12})\r?$"
_OPERATIONS = ("READ-MODIFY-WRITE", "READ", "UPDATE", "INSERT", "SCAN", "DELETE")
_INTENDED = "Intended-"
#: Measurements that are no requests, or that repeat others.
_LEFT_OUT = {
    "CLEANUP": None,
    "VERIFY": None,
    "READ-MODIFY-WRITE": "YCSB also records the read and the update of each, which count instead",
}


def read(file: TextFile, is_one_run: bool, warn: Warn) -> Recording:
    """Raises TraceError for a damaged row, and AmbiguityError for several outputs unless the file `is_one_run`."""
    notes: list[str] = []
    line = pl.col("line")
    lines = pl.scan_csv(
        file.path, glob=False, has_header=False, separator="\0", quote_char=None, schema={"line": pl.String}
    ).with_row_index("row", 1)
    fields = line.str.strip_chars_end().str.split_exact(",", 2).struct
    is_header = line.str.contains(HEADER, literal=True)
    rows = (
        lines.filter(is_header | line.str.contains(r"^[A-Za-z][\w-]*,\d"))
        .select(
            "row",
            name=pl.when(is_header).then(line.str.strip_chars_end()).otherwise(fields[0]).cast(pl.Categorical),
            end=fields[1].cast(pl.Int64, strict=False),
            latency=fields[2].cast(pl.Int64, strict=False),
            is_header=is_header,
            is_valid=is_header | line.str.contains(_ROW),
        )
        .collect(engine="streaming")
    )
    if not rows["is_valid"].all():
        first = rows["row"][rows["is_valid"].not_().arg_true()[0]]
        raise TraceError(file.name, "expected an operation, Unix milliseconds and a latency in µs", line=first)
    if not is_one_run and len(again := rows.filter("is_header").filter(~pl.col("name").is_first_distinct())):
        found = "found a measurement for the second time, since YCSB appends to its file; expected a file for each run"
        raise AmbiguityError(TraceError(file.name, found, line=again["row"][0]), [ONE_RUN])
    names = rows["name"].filter(~rows["is_header"]).unique().to_list()
    kept = [name for name in names if name.startswith(_INTENDED)]
    if kept:
        notes.append(f"{file.name}: the {_INTENDED} latencies are read, which include the wait for a late start")
    kept = _without_dependent_updates(kept, names, file, notes.append, warn) or names
    for operation, reason in _LEFT_OUT.items():
        if reason and any(_parts(name)[0] == operation for name in kept):
            notes.append(f"{file.name}: {operation} is left out: {reason}")
    kept = [name for name in kept if _parts(name)[0] not in _LEFT_OUT]
    if not kept:
        raise TraceError(file.name, f"found {listed(names) or 'no rows'}, expected operations such as READ")
    measured = len(rows) - int(rows["is_header"].sum())
    rows = rows.select("name", "end", "latency").filter(pl.col("name").is_in(kept))
    operations = rows.select(
        "latency",
        # A timestamp is taken when the operation has ended, and cut to the millisecond.
        start=pl.col("end") * 1000 + 500 - pl.col("latency"),
        operation=mapped(rows["name"], lambda name: _parts(name or "")[0]),
        outcome=mapped(rows["name"], lambda name: "failed" if _parts(name or "")[1] else "ok", OUTCOME),
    )
    total = file.count_lines()
    skipped = {"of measurements that are left out": measured - len(rows), "of other output": total - measured}
    tally = Tally(total, {"operations": len(rows)}, skipped)
    return Recording(operations, Clock.UTC, tally, is_of_tool=True, notes=notes)


def _without_dependent_updates(
    intended: list[str], names: list[str], file: TextFile, note: Warn, warn: Warn
) -> list[str]:
    """The intended latency of a read-modify-write's update includes its read, which counts separately."""
    if not any(_parts(name)[0] == "READ-MODIFY-WRITE" for name in intended):
        return intended
    updates = [name for name in names if _parts(name)[0] == "UPDATE"]
    if plain := [name for name in updates if name not in intended]:
        note(f"{file.name}: updates keep their plain latencies, since the {_INTENDED} ones include a read")
        return [name for name in intended if name not in updates] + plain
    if updates:
        warn(f"{file.name}: the latency of each update includes its read; record with -p measurement.interval=both")
    return intended


def _parts(name: str) -> tuple[str, str]:
    """The operation and the error of a name such as `READ-FAILED` or `Intended-READ-NOT_FOUND`."""
    name = name.removeprefix(_INTENDED)
    known = next((one for one in _OPERATIONS if f"{name}-".startswith(f"{one}-")), name.removesuffix("-FAILED"))
    return known, name[len(known) + 1 :]
