"""What happened in a run at each time, as far as it explains a loss."""

from __future__ import annotations

import json
import math
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

import yaml

from eraft_analysis.evaluate.losses.items import Span, overlap
from eraft_analysis.program.specs import Spec
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.manifest import YAML_LOADER
from eraft_analysis.traces.placement import DOWN, Tenure, tenures

Row = dict[str, str]


class Fault(NamedTuple):
    """An injected fault. One that is never undone has no end."""

    start: float
    end: float
    kind: str
    target: str
    #: The node, or the nodes and sites of a partition.
    resolved: str


class History:
    """The traces of a complete run with one group."""

    def __init__(self, run: Path) -> None:
        """Files are read when they are first needed."""
        self._run = run
        self._tables: dict[str, list[Row]] = {}
        manifest = json.loads((run / "manifest.json").read_text(encoding="utf-8"))
        self.summary = manifest["summary"]
        self.spec: Spec = yaml.load(manifest["spec"], YAML_LOADER)
        #: The time that is scored.
        self.measured: Span = (self.summary["warmup_s"], self.summary["load_s"])

    def rows(self, name: str) -> list[Row]:
        """Of a trace; none if the run has no such file."""
        if name not in self._tables:
            path = self._run / f"{name}.csv"
            self._tables[name] = table(path) if path.exists() else []
        return self._tables[name]

    def span(self, window: Row) -> Span:
        """The time that a row of a windowed trace stands for. In a sampled run, that includes what was skipped."""
        start, end = float(window["start_s"]), float(window["end_s"])
        if int(window.get("weight") or 1) == 1:
            return start, end
        return self._segments[bisect_right(self._segments, (start, math.inf)) - 1]

    @cached_property
    def _segments(self) -> list[Span]:
        return [(float(row["start_s"]), float(row["resume_s"])) for row in self.rows("segments")]

    @cached_property
    def traffic(self) -> dict[Span, list[Row]]:
        """The rows of `traffic.csv`, by the time that they stand for."""
        windows = defaultdict(list)
        for row in self.rows("traffic"):
            windows[self.span(row)].append(row)
        return dict(windows)

    def traffic_during(self, span: Span) -> Iterator[tuple[Span, list[Row]]]:
        """The items of `traffic` that overlap a time."""
        first = max(0, bisect_right(self._windows, (span[0], math.inf)) - 1)
        for window in self._windows[first : bisect_right(self._windows, (span[1], math.inf))]:
            if overlap(window, span):
                yield window, self.traffic[window]

    @cached_property
    def _windows(self) -> list[Span]:
        return sorted(self.traffic)

    @cached_property
    def tenures(self) -> list[Tenure]:
        """Of all nodes."""
        return tenures(*map(self.rows, ("membership", "revocations", "faults", "stops")))

    def present(self, at: float) -> list[Tenure]:
        """The nodes at a moment, including members that are down."""
        return [each for each in self.tenures if each.start <= at < each.end]

    def leader_site(self, at: float) -> str | None:
        """That of the last winner of an election."""
        return next((row["new_site"] for row in reversed(self.rows("elections")) if float(row["won_s"]) <= at), None)

    @cached_property
    def faults(self) -> list[Fault]:
        """In the order of their starts."""
        return [
            Fault(float(row["at_s"]), float(row["until_s"] or math.inf), row["fault"], row["target"], row["resolved"])
            for row in self.rows("faults")
            if row["outcome"] == "injected"
        ]

    @cached_property
    def quorum_losses(self) -> list[tuple[Span, list[str]]]:
        """The times without a quorum, each with the voters that did not count."""
        rows = self.rows("tolerance")
        spans = pairwise([*(float(row["at_s"]) for row in rows), self.measured[1]])
        return [
            (span, row["ineffective"].split()) for row, span in zip(rows, spans, strict=True) if not row["tolerance"]
        ]

    def absence(self, node: str, at: float) -> str:
        """A clause that says why a node does not count at a moment."""
        stops = [row for row in self.rows("stops") if row["node"] == node]
        if any(float(row["start_s"]) <= at < float(row["started_s"] or math.inf) for row in stops):
            return f"{node} is stopped"
        if not stops and any(row["node"] == node and float(row["at_s"]) <= at for row in self.rows("revocations")):
            return f"{node} was revoked"
        for fault in self.faults:
            if fault.resolved == node and fault.start <= at < fault.end and fault.kind in (*DOWN, "disk"):
                return f"{node} has a faulty disk" if fault.kind == "disk" else f"{node} is down ({fault.kind})"
        return f"{node} is cut off or lags"
