"""Opens a run directory of any format as one of the current format. No code beyond this module knows an old one.

Columns and manifest keys that a format lacks need no code here: they read as empty. docs/guides/upgrading.md lists
the differences.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from typing import Any

import numpy as np
import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.files import TraceFiles
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.manifest import seconds
from eraft_analysis.traces.remarks import RunRemark
from eraft_analysis.traces.schema import ALL, READS
from eraft_analysis.traces.scope import Scope
from eraft_analysis.traces.segments import Segments

#: Traces have six decimals: a time that is closer than this to a boundary is on it.
_NEAR = 5e-7
#: The columns of format 1 that hold an instant or a start, and those that hold an end.
_STARTS = ("at_s", "noticed_s", "rebalance_s", "intended_s", "started_s", "start_s", "lost_s", "won_s", "sent_s")
_ENDS = ("end_s", "until_s")
_VOTERS = ("leader", "follower", "candidate", "voter")


def open_traces(path: Path, warn: Warn, scope: Scope) -> TraceFiles:
    """Raises AnalysisError if it is no run directory, or if its format does not allow the scope."""
    files = TraceFiles(path, warn)
    number = files.manifest.format or 0
    if number < 3:
        files = _Format1(path, warn) if number == 1 else _Format2(path, warn)
        if files.windows is not None and (scope.has_bounds or scope.warmup is not None):
            raise AnalysisError(f"{path}: a sampled run of format 1 or 2 takes no --from, --to or --warmup")
    if number < 7:
        files.manifest = replace(files.manifest, has_lead_in=False)
    return files


class FixedWindows(Segments):
    """The sampling of formats 1 and 2: `window` seconds at the start of each `epoch`, until the load's `end`.

    The simulation went on from one window to the next, so the time between them counts for nothing. Weighting the
    windows would invent results: a fault that was injected in between took effect in the next one.
    """

    def __init__(self, epoch: float, window: float, end: float) -> None:
        """All are seconds."""
        super().__init__(pl.DataFrame(schema=dict.fromkeys(("start_s", "end_s", "resume_s", "weight"), pl.Float64)))
        self.epoch = epoch
        self.window = window
        self.end = end
        epochs = (end + _NEAR) // epoch
        self._simulated = epochs * window + min(max(end - epochs * epoch, 0.0), window)

    def integral(self, moment: Any) -> Any:
        """The time that was simulated until a time on the run's clock."""
        number = np.floor((moment + _NEAR) / self.epoch)
        before = number * self.window + np.clip(moment - number * self.epoch, 0, self.window)
        return np.where(moment + _NEAR >= self.end, self._simulated + moment - self.end, before)

    def covered(self, start: Any, end: Any) -> Any:
        """Only the simulated seconds."""
        return self.integral(end) - self.integral(start)

    def skipped_between(self, start: float, end: float) -> float:
        """The seconds of an interval that lie between the windows."""
        return end - start - float(self.covered(start, end))

    def on_the_clock(self, simulated: Any, is_end: bool = False) -> Any:
        """The inverse of `integral`. Between two windows, an end belongs to the earlier one."""
        nudged = simulated - _NEAR if is_end else simulated + _NEAR
        number = np.maximum(np.floor(nudged / self.window), 0)
        during = number * self.epoch + np.clip(simulated - number * self.window, 0, self.window)
        return np.where(nudged >= self._simulated, self.end + simulated - self._simulated, during)


class _Format2(TraceFiles):
    """It has no escaped cells, and samples fixed windows. A run that states no format is read as one too."""

    def __init__(self, path: Path, warn: Warn) -> None:
        super().__init__(path, warn)
        self.windows = None if self.has("segments") else self._fixed_windows()
        if self.windows is not None:
            self.segments = self.windows
            share = f"{self.windows.window:g} s of every {self.windows.epoch:g} s"
            text = f"only {share} were simulated, and the results of operations and outages are of that time alone"
            self.manifest = self.manifest.remarked(RunRemark(text))

    @property
    def is_sampled(self) -> bool:
        return self.windows is not None or super().is_sampled

    def read(self, name: str, columns: list[str] | None = None, is_compact: bool = False) -> pl.DataFrame:
        return self._stored(name, columns, is_compact)

    @cached_property
    def end(self) -> float:
        """The manifest's duration may omit the time in which the last operations ended."""
        last_epoch = self.read("epochs", ["end_s"])["end_s"].to_list()[-1:] if self.windows is not None else []
        return max([self._last_time(), *last_epoch])

    def _fixed_windows(self) -> FixedWindows | None:
        """As the spec says, or else as `epochs.csv` shows."""
        if spec := self.manifest.spec:
            if not isinstance(sampling := spec.get("sampling"), Mapping):
                return None
            epoch, window, end = map(seconds, (sampling.get("epoch"), sampling.get("window"), spec.get("duration")))
            return FixedWindows(epoch, window, end) if epoch and window and end and window < epoch else None
        rows = self._stored("epochs", ["start_s", "end_s", "sampled_from_s", "sampled_to_s"])
        if rows.is_empty():
            return None
        start, stop, first, last = rows.row(0)
        is_sampled = 0 < last - first < stop - start - 1e-6
        return FixedWindows(stop - start, last - first, rows["end_s"][-1]) if is_sampled else None


class _Format1(_Format2):
    """Its times omit what lies between the sampled windows, and its manifest has no remarks."""

    def __init__(self, path: Path, warn: Warn) -> None:
        super().__init__(path, warn)
        if self.windows is not None and self.manifest.duration_s is not None:
            duration = float(self.windows.on_the_clock(self.manifest.duration_s, is_end=True))
            self.manifest = replace(self.manifest, duration_s=duration)
        old = "recorded in format 1, by an earlier version: some of its metrics were defined otherwise"
        for text in (old, *self._failed_operations(), *self._stragglers()):
            self.manifest = self.manifest.remarked(RunRemark(text))

    def read(self, name: str, columns: list[str] | None = None, is_compact: bool = False) -> pl.DataFrame:
        rows = super().read(name, columns, is_compact)
        if self.windows is None:
            return rows
        # The epochs themselves are on the run's clock already.
        starts, ends = (("sampled_from_s",), ("sampled_to_s",)) if name == "epochs" else (_STARTS, _ENDS)
        moved = [
            pl.Series(column, self.windows.on_the_clock(rows[column].to_numpy(), column in ends), pl.Float64)
            for column in rows.columns
            if column in (*starts, *ends)
        ]
        return rows.with_columns(column.fill_nan(None) for column in moved)

    def _failed_operations(self) -> Iterator[str]:
        counts = self.read("availability").filter((pl.col("site") == ALL) & (pl.col("operation") != ALL))
        for (operation,), rows in counts.group_by("operation", maintain_order=True):
            if rows["offered"].sum() and not rows["ok"].sum():
                yield f"no {operation} succeeded"
        is_read = pl.col("operation").is_in(READS)
        if counts.filter(is_read)["ok"].sum() and not counts.filter(~is_read)["ok"].sum():
            yield "no read found a value: nothing was written"

    def _stragglers(self) -> Iterator[str]:
        if self.read("elections", ["group"])["group"].n_unique() != 1:
            # traffic.csv does not tell groups apart, and their indices have nothing to do with each other.
            return
        rows = self.read("traffic", ["start_s", "node", "role", "commit_index", "applied_index"])
        rows = rows.filter(pl.col("start_s") >= self.manifest.warmup_s, pl.col("role").is_in(_VOTERS)).sort("start_s")
        if rows.is_empty():
            return
        begun = rows.filter(pl.col("start_s") == rows["start_s"][0])["commit_index"].max()
        last = rows.group_by("node", maintain_order=True).last().filter(pl.col("start_s") == rows["start_s"][-1])
        for node in last.filter(pl.col("applied_index") < begun)["node"]:
            yield f"{node} never applied what was committed when the warm-up ended"
