"""A run directory as figures see it: its manifest, its traces, its events, and what is common to all of them."""

from __future__ import annotations

import sys
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.basis import DERIVED, basis_of
from eraft_analysis.traces.excerpt import Excerpt
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.migration import open_traces
from eraft_analysis.traces.schema import ALL, READS, SCHEMAS, UNKNOWN
from eraft_analysis.traces.scope import Scope
from eraft_analysis.traces.segments import Segments

#: A fault that hits more nodes than this is one event, not one per node.
_MOST_NAMED = 2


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
    #: 0 if an imported election does not state it.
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


@dataclass(frozen=True)
class Reign:
    """The time under one leader, from its election or the start of the run to its loss."""

    group: str
    leader: str
    site: str
    #: 0 if no election states it.
    term: int
    start: float
    end: float


class Run:
    """One run directory. Traces are read when first asked for; what is odd about them is told to `warn`."""

    def __init__(self, path: Path, warn: Warn | None = None, scope: Scope | None = None) -> None:
        """Open a run directory; raises AnalysisError when it is none, or when the scope does not fit it."""
        self.path = path
        self.warn = warn or _warn
        self.scope = scope or Scope()
        self._files = open_traces(path, self.warn, self.scope)
        self._basis = basis_of(self._files, self.scope)
        self._frames: dict[tuple[str, tuple[str, ...] | None], pl.DataFrame] = {}
        self.manifest = self._basis.manifest

    def trace(self, name: str, columns: list[str] | None = None) -> pl.DataFrame:
        """Give a trace's rows by the run's clock, without any when the run has no such file.

        Counts are raw: multiply them by the column `weight`.
        """
        key = (name, None if columns is None else tuple(columns))
        if key not in self._frames:
            self._frames[key] = self._read(name, columns, self._basis.excerpt)
        return self._frames[key]

    def whole_trace(self, name: str) -> pl.DataFrame:
        """A trace's rows, also those outside an excerpt."""
        return self._read(name, None, None)

    def all_operations(self, columns: list[str]) -> pl.DataFrame:
        """The rows of `latency.csv`, also those that start outside an excerpt, since they may end in it."""
        key = ("all operations", tuple(columns))
        if key not in self._frames:
            self._frames[key] = self._read("latency", columns, None)
        return self._frames[key]

    def counted_operations(self, columns: list[str]) -> pl.DataFrame:
        """The rows of `latency.csv` after the warm-up. There may be millions, so texts are categories."""
        names = list(dict.fromkeys(["intended_s", "weight", *columns]))
        rows = self._files.read("latency", names, is_compact=True)
        if self._basis.is_recomputed:
            return Excerpt(self.manifest.warmup_s, self.load_end, self.segments).rows("latency", rows).select(columns)
        return rows.lazy().filter(pl.col("intended_s") >= self.manifest.warmup_s).select(columns).collect()

    def require_complete(self) -> None:
        """Raise AnalysisError if it ended early; for results that have no place to say so."""
        if not self.manifest.complete:
            raise AnalysisError(f"{self.path}: the run is incomplete; run it again")

    def release(self) -> None:
        """Free the traces that were read; they are read again on demand."""
        self._frames.clear()

    def _read(self, name: str, columns: list[str] | None, excerpt: Excerpt | None) -> pl.DataFrame:
        wanted = [column.name for column in SCHEMAS[name].select(columns)]
        rows = self._basis.derived.get(name)
        if rows is None and self._is_ignored(name):
            rows = self._files.read(name).clear()
        elif rows is None:
            rows = self._files.read(name, None if excerpt else columns)
            recorded = self._files.recorded_rows(name)
            if name != "latency" and recorded not in (None, len(rows)) and self._files.has(name):
                advice = "; the summary still has all" if name in DERIVED else ""
                self._files.warn(f"{self.path / SCHEMAS[name].file} has {len(rows):,} of its {recorded:,} rows{advice}")
        return (excerpt.rows(name, rows) if excerpt else rows).select(wanted)

    def has(self, name: str) -> bool:
        """Tell whether the run recorded a trace at all, or has the operations from which it follows."""
        return name in self._basis.derived or (self._files.has(name) and not self._is_ignored(name))

    def _is_ignored(self, name: str) -> bool:
        return self._basis.is_detached and name != "latency"

    def why_empty(self, name: str) -> str:
        """Say why a trace has no rows."""
        file = SCHEMAS[name].file
        if not self.has(name):
            return f"the run has no {file}"
        return f"{file} has no rows{f' from {self.start:g} s to {self.duration:g} s' if self.is_excerpt else ''}"

    @property
    def segments(self) -> Segments:
        """The steady windows that stand for skipped time; raises TraceError when they are missing or inconsistent."""
        return self._files.segments

    @property
    def is_excerpt(self) -> bool:
        """Whether it is only a part of the recorded time."""
        return self._basis.excerpt is not None

    @property
    def is_recomputed(self) -> bool:
        """Whether its results may differ from the recorded ones, because of a scope or an edit."""
        return self._basis.is_recomputed

    @property
    def has_only_operations(self) -> bool:
        """Whether it comes from a table of operations, so that the traces of nodes are not to be expected."""
        is_alone = self.is_recomputed and not self._files.has_manifest and not self._files.has("membership")
        return self.manifest.is_imported or self._basis.is_detached or is_alone

    @property
    def is_sampled(self) -> bool:
        """Whether only parts of the run were simulated."""
        return self.is_weighted or self._files.is_sampled

    @property
    def is_weighted(self) -> bool:
        """Whether it is a sampled run whose weights stand for the skipped time."""
        return len(self.segments) > 0 or self.has("segments")

    def counted(self, start: float, end: float) -> float:
        """The seconds that an interval counts for in totals, with skipped time by weight."""
        return float(self.segments.integral(end) - self.segments.integral(start))

    @property
    def start(self) -> float:
        """When its figures start by the run's clock."""
        return self.manifest.start_s

    @property
    def warm_up(self) -> tuple[float, float] | None:
        """The start and the end of the time that its figures show and its results omit, if there is any."""
        end = min(self.manifest.warmup_s, self.duration)
        return (self.start, end) if end > self.start else None

    @cached_property
    def load_end(self) -> float:
        """When the load ended by the run's clock: at the spec's duration, or when the run was cut short."""
        return self._files.load_end if self.manifest.load_end_s is None else self.manifest.load_end_s

    @property
    def measured(self) -> float:
        """The seconds that the traces stand for from the end of the warm-up to that of the load."""
        return max(float(self.segments.covered(self.manifest.warmup_s, self.load_end)), 0.0)

    @cached_property
    def duration(self) -> float:
        """When its figures end by the run's clock."""
        return (self._basis.end if self._basis.end is not None else self._files.end) or 1.0

    @property
    def shown(self) -> float:
        """The length of a time axis in seconds."""
        return self.duration - self.start

    @cached_property
    def sites(self) -> list[str]:
        """The sites with clients or nodes, in the order in which the traces name them."""
        return self._names("site")

    @cached_property
    def site_numbers(self) -> dict[str, int]:
        """The series number of each site, which gives it one look in all figures: its place in the spec."""
        named = self.manifest.spec.get("sites")
        sites = [*map(str, named if isinstance(named, list) else []), *self.sites]
        sites += [reign.site for reign in self.reigns if reign.site != UNKNOWN]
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
        """The faults that were injected, by time. `faults.csv` has a row for each node of a target such as `all`."""
        rows = self.trace("faults").filter(pl.col("outcome") == "injected").sort("at_s", maintain_order=True)
        same = pl.struct("at_s", "fault", "target", pl.col("until_s").is_null())
        count = pl.len().over(same)
        counted = pl.when(count > _MOST_NAMED).then(pl.format("{} ({} nodes)", "target", count))
        last = pl.when(count > _MOST_NAMED).then(pl.col("until_s").max().over(same))
        rows = rows.with_columns(resolved=pl.coalesce(counted, "resolved"), until_s=pl.coalesce(last, "until_s"))
        rows = rows.filter((count <= _MOST_NAMED) | same.is_first_distinct())
        return [
            Fault(
                kind=row["fault"],
                label=" ".join(part for part in (row["fault"], row["resolved"] or row["target"]) if part),
                start=max(row["at_s"], self.start),
                end=row["until_s"] if row["until_s"] is not None and row["until_s"] > row["at_s"] else None,
            )
            for row in rows.iter_rows(named=True)
        ]

    @cached_property
    def elections(self) -> list[Election]:
        """The elections that produced a leader, by time. Those with which a run starts were before it."""
        found = self._elections(self.trace("elections"))
        return [each for each in found if each.won > 0 or not self.manifest.has_lead_in]

    @cached_property
    def reigns(self) -> list[Reign]:
        """Who led when, by time; an excerpt begins under a leader that was elected earlier."""
        elections = self._elections(self.whole_trace("elections"))
        found = []
        lost: dict[str, float] = {}
        for won in reversed(elections):
            end = max(lost.get(won.group, self.duration), won.won)
            found.append(Reign(won.group, won.leader, won.site, won.term, won.won, end))
            lost[won.group] = won.lost
        found.reverse()
        return [
            replace(reign, start=max(reign.start, self.start), end=min(reign.end, self.duration))
            for reign in found
            if not self.is_excerpt or (reign.start < self.duration and reign.end > self.start)
        ]

    def _elections(self, rows: pl.DataFrame) -> list[Election]:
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


def _warn(message: str) -> None:
    print(f"warning: {message}", file=sys.stderr)
