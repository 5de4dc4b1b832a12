"""A run directory as figures see it: its manifest, its traces, its events, and what is common to all of them."""

from __future__ import annotations

import sys
import zlib
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.traces.cells import ESCAPED
from eraft_analysis.traces.clock import RunClock, Sampling
from eraft_analysis.traces.load import Warn, read_trace
from eraft_analysis.traces.manifest import Manifest, read_manifest, seconds
from eraft_analysis.traces.schema import ENDS, MOMENTS, SCHEMAS, TEXT
from eraft_analysis.traces.segments import Segments

#: The site and the operation that stand for all of them in window rows.
ALL = "all"

#: Operations that change nothing; all others are writes.
READS = ("read", "scan")


@dataclass(frozen=True)
class Fault:
    """A fault that was injected; an instant when it has no end."""

    kind: str
    label: str
    start: float
    end: float | None


@dataclass(frozen=True)
class Election:
    """A won election of one group, with the time that the group was without a leader before it."""

    group: str
    term: int
    trigger: str
    old_leader: str | None
    leader: str
    site: str
    lost: float
    started: float
    won: float
    rounds: int
    #: Of this one election; `elections.csv` has it multiplied by the weight.
    leaderless_ms: float
    #: How many elections of a sampled run it stands for.
    weight: int = 1


class Run:
    """One run directory. Traces are read when first asked for; what is odd about them is told to `warn`."""

    def __init__(self, path: Path, warn: Warn | None = None) -> None:
        """Open a run directory; raises AnalysisError when it is none."""
        self.path = path
        self.warn = warn or _warn
        self._warned: set[str] = set()
        self._frames: dict[tuple[str, tuple[str, ...] | None], pl.DataFrame] = {}
        if not path.is_dir():
            raise AnalysisError(f"{path}: there is no such run directory")
        manifest = read_manifest(path / "manifest.json")
        if manifest is None:
            if not any((path / schema.file).exists() for schema in SCHEMAS.values()):
                raise AnalysisError(f"{path}: not a run directory: it has neither a manifest.json nor a trace")
            self.warn("manifest.json is missing: the run is named after its directory")
            manifest = Manifest(name=path.resolve().name)
        self.manifest = manifest
        self._checksum = self._manifest_checksum()

    def trace(self, name: str, columns: list[str] | None = None) -> pl.DataFrame:
        """Give a trace's rows by the run's clock, without any when the run has no such file.

        Counts are raw: multiply them by the column `weight`, which is 1 in formats that lack it.
        """
        key = (name, None if columns is None else tuple(columns))
        if key not in self._frames:
            # Traces are read on demand, in a notebook perhaps after another run has taken the directory.
            if self.manifest.complete and self._manifest_checksum() != self._checksum:
                raise AnalysisError(f"{self.path} was replaced or removed after it was loaded; load it again")
            schema = SCHEMAS[name]
            rows = read_trace(self.path / schema.file, schema, self._warn_once, columns)
            if "weight" in rows.columns:
                rows = _with_weights(self.path / schema.file, rows)
            if self.manifest.has_weights:
                # Cells are escaped since format 3.
                free = [column.name for column in schema.select(columns) if column.type is TEXT and not column.values]
                rows = rows.with_columns(pl.col(text).str.replace(ESCAPED, "${1}") for text in free)
            self._frames[key] = self._on_the_clock(name, rows) if self.manifest.is_old else rows
        return self._frames[key]

    def release(self) -> None:
        """Free the traces that were read; they are read again on demand."""
        self._frames.clear()

    def _manifest_checksum(self) -> int | None:
        path = self.path / "manifest.json"
        return zlib.crc32(path.read_bytes()) if path.exists() else None

    def _warn_once(self, message: str) -> None:
        """A file is read again for each set of columns."""
        if message not in self._warned:
            self._warned.add(message)
            self.warn(message)

    def _on_the_clock(self, name: str, rows: pl.DataFrame) -> pl.DataFrame:
        """Put the times of a trace in format 1, which told the sampled parts one after the other, where they belong."""
        if self.clock.sampling is None:
            return rows
        # Epochs themselves were told by the run's clock.
        told = [column for column in rows.columns if name != "epochs" or column.startswith("sampled_")]
        moved = [
            pl.Series(column, to_clock(rows[column].to_numpy()), pl.Float64).fill_nan(None)
            for kind, to_clock in ((MOMENTS, self.clock.run), (ENDS, self.clock.run_end))
            for column in told
            if column in kind
        ]
        return rows.with_columns(moved)

    def has(self, name: str) -> bool:
        """Tell whether the run recorded a trace at all."""
        return (self.path / SCHEMAS[name].file).exists()

    def why_empty(self, name: str) -> str:
        """Say why a trace has no rows."""
        file = SCHEMAS[name].file
        return f"{file} has no rows" if self.has(name) else f"the run has no {file}"

    @cached_property
    def clock(self) -> RunClock:
        """How the run's clock and simulated time belong together: as the spec says, else as epochs.csv shows."""
        if self.manifest.spec or self.manifest.has_weights:
            return self.manifest.clock
        schema = SCHEMAS["epochs"]
        columns = ["start_s", "end_s", "sampled_from_s", "sampled_to_s"]
        rows = read_trace(self.path / schema.file, schema, self.warn, columns)
        if rows.is_empty():
            return RunClock()
        start, end, first, last = rows.row(0)
        is_whole = last - first >= end - start - 1e-6 or last <= first
        return RunClock() if is_whole else RunClock(Sampling(end - start, last - first, rows["end_s"][-1]))

    @cached_property
    def segments(self) -> Segments:
        """The steady windows that stand for skipped time; raises TraceError when they are missing or inconsistent."""
        path = self.path / SCHEMAS["segments"].file
        if not path.exists() and (self.manifest.summary or {}).get("simulated_s") is not None:
            raise TraceError(path, "is missing, and a sampled run cannot be weighted without it")
        try:
            return Segments(self.trace("segments"))
        except ValueError as error:
            raise TraceError(path, str(error)) from error

    @property
    def is_sampled(self) -> bool:
        """Whether only parts of the run were simulated."""
        return self.has_gaps or self.is_weighted

    @property
    def is_weighted(self) -> bool:
        """Whether it is a sampled run whose weights stand for the skipped time (since format 3)."""
        return len(self.segments) > 0 or self.has("segments")

    @property
    def has_gaps(self) -> bool:
        """Whether it is a sampled run of format 1 or 2, which says nothing about the time between its parts."""
        return self.clock.sampling is not None

    def counted(self, start: float, end: float) -> float:
        """The seconds that an interval counts for in totals: skipped time by weight, gaps not at all."""
        if self.has_gaps:
            return float(self.clock.lasting(start, end))
        return float(self.segments.integral(end) - self.segments.integral(start))

    @cached_property
    def load_end(self) -> float:
        """When the load ended by the run's clock: at the spec's duration, or when the run was cut short."""
        if self.manifest.load_end_s is not None:
            return self.manifest.load_end_s
        duration = seconds(self.manifest.spec.get("duration"))
        return self.duration if duration is None else min(duration, self.duration)

    @property
    def measured(self) -> float:
        """The seconds from the end of the warm-up to that of the load, without the gaps of format 1 and 2."""
        return max(float(self.clock.lasting(self.manifest.warmup_s, self.load_end)), 0.0)

    @cached_property
    def duration(self) -> float:
        """The run's length in seconds: as the manifest says, or longer if a window or an event ends later."""
        told = self.manifest.duration_s
        if told and self.manifest.has_weights and self.manifest.summary is not None:
            # The run has ended, so its traces, which may have millions of rows, need not be read.
            return told
        if told is not None and self.manifest.is_old:
            told = float(self.clock.run_end(told))
        faults = self.trace("faults").filter(pl.col("outcome") == "injected")
        ends = [
            self.trace("latency_windows")["end_s"].max(),
            self.trace("availability")["end_s"].max(),
            self.trace("traffic", ["end_s"])["end_s"].max(),
            self.trace("outages")["end_s"].max(),
            self.trace("elections")["won_s"].max(),
            faults["at_s"].max(),
            self.trace("epochs")["end_s"].max() if self.has_gaps else None,
            told,
        ]
        return max((float(end) for end in ends if isinstance(end, int | float)), default=0.0) or 1.0

    @cached_property
    def sites(self) -> list[str]:
        """The sites with clients or nodes, in the order in which the traces name them."""
        return self._names("site")

    @cached_property
    def site_numbers(self) -> dict[str, int]:
        """The series number of each site, which gives it one look in all figures: its place in the spec."""
        named = self.manifest.spec.get("sites")
        sites = [*map(str, named if isinstance(named, list) else []), *self.sites]
        sites += [election.site for election in self.elections]
        return {site: number for number, site in enumerate(dict.fromkeys(sites))}

    @cached_property
    def operations(self) -> list[str]:
        """The operations that the clients did; reads first."""
        names = self._names("operation")
        return sorted(names, key=lambda name: (name not in READS, names.index(name)))

    def _names(self, column: str) -> list[str]:
        found: list[str] = []
        sources = [self.trace("latency_windows"), self.trace("availability")]
        for rows in sources + ([self.trace("traffic", [column])] if column == "site" else []):
            found += rows[column].unique(maintain_order=True).to_list()
        return [name for name in dict.fromkeys(found) if name != ALL]

    @cached_property
    def faults(self) -> list[Fault]:
        """The faults that were injected, by time."""
        rows = self.trace("faults").filter(pl.col("outcome") == "injected").sort("at_s", maintain_order=True)
        return [
            Fault(
                kind=row["fault"],
                label=" ".join(part for part in (row["fault"], row["resolved"] or row["target"]) if part),
                start=row["at_s"],
                end=row["until_s"] if row["until_s"] is not None and row["until_s"] > row["at_s"] else None,
            )
            for row in rows.iter_rows(named=True)
        ]

    @cached_property
    def elections(self) -> list[Election]:
        """The elections that produced a leader, by time."""
        rows = self.trace("elections")
        return [
            Election(
                group=row["group"],
                term=row["term"],
                trigger=row["trigger"],
                old_leader=row["old_leader"],
                leader=row["new_leader"],
                site=row["new_site"],
                lost=row["lost_s"],
                started=row["started_s"],
                won=row["won_s"],
                rounds=row["rounds"],
                leaderless_ms=self._leaderless_ms(row["lost_s"], row["won_s"], row["leaderless_ms"]),
                weight=row["weight"],
            )
            for row in rows.sort("won_s", maintain_order=True).iter_rows(named=True)
        ]

    def _leaderless_ms(self, lost: float, won: float, weighted_ms: float) -> float:
        return 1000 * self.segments.single(lost, won, weighted_ms / 1000) if self.is_weighted else weighted_ms

    def slo_ms(self, operation: str) -> float | None:
        """The latency that an operation must keep to count as goodput, in ms; None when the run sets none."""
        slo = self.manifest.slo_ms
        return slo.get(operation, slo.get("read" if operation in READS else "write"))


def _with_weights(path: Path, rows: pl.DataFrame) -> pl.DataFrame:
    """Give weight 1 to the rows of a file without weights; raises TraceError when only some rows lack one."""
    if rows["weight"].null_count() == len(rows):
        return rows.with_columns(pl.col("weight").fill_null(1))
    wrong = (rows["weight"].fill_null(0) == 0).arg_true()
    if len(wrong):
        raise TraceError(path, "expected a whole number of at least 1", line=wrong[0] + 2, column="weight")
    return rows


def _warn(message: str) -> None:
    print(f"warning: {message}", file=sys.stderr)
