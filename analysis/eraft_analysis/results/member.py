"""One run of a study: its labels and its results."""

from __future__ import annotations

import warnings
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results import sweep_table
from eraft_analysis.results.selection import as_text
from eraft_analysis.traces.load import read_trace
from eraft_analysis.traces.manifest import CUT_OFF, Manifest, read_manifest, verdict_of
from eraft_analysis.traces.remarks import ERROR, Code, RunRemark, from_cells
from eraft_analysis.traces.run import ALL, Run
from eraft_analysis.traces.schema import ACTIONS
from eraft_analysis.traces.tolerance import tolerance
from eraft_analysis.traces.totals import SHARES, Totals


def latency_metric(operation: str, percentile: str) -> str:
    """The name of a metric such as `read_p99_ms`; `p99_ms` is that of all operations."""
    return f"{percentile}_ms" if operation == ALL else f"{operation.replace('-', '_')}_{percentile}_ms"


@dataclass(init=False, eq=False)
class Member:
    """A run, its value on each axis, and its row of `sweep.csv` if it has one."""

    run: Run
    #: The name of its directory; its path if another run has that name.
    name: str
    labels: Mapping[str, str]
    cells: Mapping[str, str]
    #: False if it has no SLO and is compared with runs that have one: its share within the SLO is then unknown.
    is_judged = True

    def __init__(
        self, run: Run | Path, name: str, labels: Mapping[str, str], cells: Mapping[str, str] | None = None
    ) -> None:
        """With a path in place of an open run, results come from `cells` alone, and the directory need not exist."""
        self._source = run
        self.path = run if isinstance(run, Path) else run.path
        self.name = name
        self.labels = labels
        self.cells = cells or {}
        self._judged: dict[object, Member] = {}
        if isinstance(run, Run) and run.is_recomputed:
            # The results in its row are those of the whole run as it was recorded.
            self.cells = {
                name: text for name, text in self.cells.items() if name in ("run", *sweep_table.swept(self.cells))
            }

    def __repr__(self) -> str:
        """Its name and labels, without opening the run."""
        return f"Member({self.name!r}, {dict(self.labels)})"

    def __getitem__(self, column: str) -> str:
        """Its label on an axis, or else the text in a column; raises AnalysisError if it has no such column."""
        if (text := self.get(column)) is None:
            raise AnalysisError(f"the sweep has no column {column}")
        return text

    def get(self, column: str) -> str | None:
        """The same text, which is empty for an unknown value; None if it has no such column."""
        for axis in (column, column.removeprefix("axis.")):
            if axis in self.labels:
                return self.labels[axis]
        if column == "run":
            return self.name
        if column in self.cells:
            return verdict_of(self.cells[column], self.complete) if column == "verdict" else self.cells[column]
        if column in ("seed", "verdict", "complete"):
            return as_text(getattr(self, column))
        if column == "remarks":
            return "; ".join(self.remarks)
        if column == "remark_codes":
            return " ".join(self.remark_codes)
        return as_text(self.metrics[column]) if column in self.metrics else None

    def number(self, column: str) -> float:
        """The number in a column; raises AnalysisError if there is none."""
        try:
            return float(self[column])
        except ValueError:
            raise AnalysisError(f"{self.name} has no {column}") from None

    @cached_property  # type: ignore[no-redef]
    def run(self) -> Run:
        """The run directory, opened on first use. It is also a field, for `dataclasses.replace`."""
        return self._source if isinstance(self._source, Run) else Run(self.path)

    @cached_property
    def _manifest(self) -> Manifest:
        """For facts that the row lacks. It is empty if the directory is gone."""
        if isinstance(self._source, Run):
            return self._source.manifest
        return read_manifest(self.path / "manifest.json") or Manifest(self.name)

    @property
    def slo_ms(self) -> Mapping[str, float] | None:
        """Its SLO, which may be empty; None for a row of a table."""
        return self._source.manifest.slo_ms if isinstance(self._source, Run) else None

    def judged_by(self, slo_ms: tuple[tuple[str, float], ...] | None) -> Member:
        """A run without an SLO next to others: judged by theirs if they have one in common and it is only a table."""
        run = self.run
        key = slo_ms if run.has_only_operations and not run.is_sampled else None
        if key not in self._judged:
            run = run if key is None else Run(self.path, run.warn, replace(run.scope, slo_ms=key))
            self._judged[key] = Member(run, self.name, self.labels, self.cells)
            self._judged[key].is_judged = key is not None
        return self._judged[key]

    @property
    def seed(self) -> int | None:
        """Its seed, if known."""
        return int(self.cells["seed"]) if self.cells.get("seed", "").isdecimal() else self._manifest.seed

    @property
    def verdict(self) -> str | None:
        """The result of its checks."""
        return self._manifest.verdict if isinstance(self._source, Run) else self.cells.get("verdict")

    @property
    def complete(self) -> bool:
        """Whether it ran to its end."""
        if isinstance(self._source, Run):
            return self._manifest.complete
        return self.verdict != "error" and Code.INCOMPLETE not in self.cells.get("remark_codes", "").split()

    @property
    def is_cut_off(self) -> bool:
        """Whether it has no results, because it was killed or is still running."""
        return isinstance(self._source, Run) and self._source.manifest.is_cut_off

    @property
    def remarks(self) -> Sequence[RunRemark]:
        """Its caveats, most serious first. If only its row is left, they are warnings without fields."""
        if isinstance(self._source, Run) or "remarks" not in self.cells:
            return self._manifest.remarks
        if self.cells.get("verdict") == "error" and self.cells["remarks"]:
            return [RunRemark(self.cells["remarks"], severity=ERROR)]
        listed = from_cells(self.cells)
        if all(remark.code == Code.UNCLASSIFIED for remark in listed):
            return listed
        recorded = self._manifest.remarks
        return recorded if [remark.code for remark in recorded] == self.remark_codes else listed

    @property
    def remark_codes(self) -> list[str]:
        """The code of each of its remarks."""
        if isinstance(self._source, Run) or not self.cells.get("remark_codes"):
            return [remark.code for remark in self.remarks]
        return self.cells["remark_codes"].split()

    def remarks_with(self, *codes: str) -> list[RunRemark]:
        """Its remarks that have one of these codes."""
        return [remark for remark in self.remarks if remark.code in codes]

    @property
    def flaw(self) -> str | None:
        """Why its results must not be averaged with those of others, if there is a reason."""
        if self.verdict in ("fail", "invalid", "error"):
            return f"its verdict is {self.verdict}"
        if not self.complete:
            return CUT_OFF if self.is_cut_off else "it is incomplete"
        # The run went on without the policy, so its results are not that policy's.
        return "its policy failed" if self._has_policy_failed else None

    @cached_property
    def _has_policy_failed(self) -> bool:
        if Code.UNCLASSIFIED not in self.remark_codes:
            return Code.POLICY_FAILED in self.remark_codes
        warn = self._source.warn if isinstance(self._source, Run) else warnings.warn
        return "fault" in read_trace(self.path / ACTIONS.file, ACTIONS, warn, ["outcome"])["outcome"]

    @cached_property
    def operations(self) -> dict[str, Mapping[str, Any]]:
        """The summary's row for each kind of operation, and for all; counted again only if none was recorded."""
        if self.is_cut_off:
            return {}
        summary = self.run.manifest.summary
        rows: list[Mapping[str, Any]]
        rows = [vars(line) | dict(line.latencies) for line in Totals(self.run).lines] if summary is None else []
        rows += (summary or {}).get("operations", [])
        return {row["operation"]: row for row in rows if row["site"] == ALL and row["offered"]}

    @cached_property
    def metrics(self) -> dict[str, float | None]:
        """Its results after the warm-up, weighted; None where one is unknown."""
        recorded = sweep_table.metrics(self.cells)
        if not isinstance(self._source, Run):
            return recorded
        run, totals, whole = self.run, Totals(self.run), self.operations.get(ALL)
        found: dict[str, float | None] = {}
        found["offered_per_s"] = whole["offered"] / run.measured if whole and run.measured > 0 else None
        found["throughput_per_s"] = totals.throughput if whole else None
        found["goodput_per_s"] = whole["good"] / run.measured if whole and run.measured > 0 else None
        for name, count in (("success_ratio", "ok"), ("within_slo_ratio", "good")):
            found[name] = whole[count] / whole["offered"] if whole else None
        if not self.is_judged:
            found["within_slo_ratio"] = None
        for operation, row in self.operations.items():
            found |= {latency_metric(operation, name.removesuffix("_ms")): row.get(name) for name in SHARES}
        found["unavailable_ms"] = 1000 * totals.unavailable("read", "write") if run.has("outages") else None
        found["elections"] = totals.elections if run.has("elections") else None
        found["revocations"] = len(run.trace("revocations", ["at_s"])) if run.has("revocations") else None
        found["cost_usd"] = None if totals.cost is None else totals.cost[0]
        if totals.sites:
            found["site_unavailable_ms"] = 1000 * max(times.any for times in totals.sites.values())
        if figure := tolerance(run):
            found |= {"lowest_tolerance": figure.lowest, "no_spare_ms": 1000 * figure.no_spare}
        run.release()
        found |= {name: value for name, value in recorded.items() if name not in found}
        return dict.fromkeys(found) if self.is_cut_off else found
