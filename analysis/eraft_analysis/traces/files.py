"""The files of a run directory, as they are on disk."""

from __future__ import annotations

import math
import zlib
from functools import cached_property
from pathlib import Path

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.traces.cells import ESCAPED
from eraft_analysis.traces.load import Warn, read_trace
from eraft_analysis.traces.manifest import Digest, Manifest, read_manifest, seconds
from eraft_analysis.traces.schema import SCHEMAS, TEXT
from eraft_analysis.traces.segments import Segments

MANIFEST = "manifest.json"


class TraceFiles:
    """Reads the traces of the current format; `migration.open_traces` opens those of any."""

    def __init__(self, path: Path, warn: Warn) -> None:
        """Open a run directory; raises AnalysisError when it is none."""
        self.path = path
        self._warn = warn
        self._warned: set[str] = set()
        self._is_changed: dict[str, bool] = {}
        if path.is_file():
            raise AnalysisError(f"{path}: expected a run directory; eraft import --kind operations makes one of a file")
        if not path.is_dir():
            raise AnalysisError(f"{path}: there is no such run directory")
        manifest = read_manifest(path / MANIFEST)
        self.has_manifest = manifest is not None
        if manifest is None and not any(map(self.has, SCHEMAS)):
            raise AnalysisError(f"{path}: not a run directory: it has neither a manifest.json nor a trace")
        self.manifest = manifest or Manifest(name=path.resolve().name)
        self._checksum = self._manifest_checksum()

    def warn(self, message: str) -> None:
        """Warn once, although a file is read again for each set of columns."""
        if message not in self._warned:
            self._warned.add(message)
            self._warn(message)

    def has(self, name: str) -> bool:
        """Whether the directory has a trace's file."""
        return (self.path / SCHEMAS[name].file).exists()

    def has_changed(self, name: str) -> bool:
        """Whether a trace is missing or has other bytes than the manifest lists. Each is compared only once."""
        if name not in self._is_changed:
            self._is_changed[name] = self._differs_from_manifest(name)
        return self._is_changed[name]

    def _differs_from_manifest(self, name: str) -> bool:
        recorded, path = self._digest(name), self.path / SCHEMAS[name].file
        if recorded is None:
            return False
        if not path.is_file() or path.stat().st_size != recorded.size:
            return True
        # The manifest is written last, so this spares reading all traces of a sweep.
        is_older = path.stat().st_mtime_ns <= (self.path / MANIFEST).stat().st_mtime_ns
        return not is_older and checksum(path) != recorded.crc32

    def recorded_rows(self, name: str) -> int | None:
        """The number of rows that the manifest lists for a trace."""
        return None if (recorded := self._digest(name)) is None else recorded.rows

    def read(self, name: str, columns: list[str] | None = None, is_compact: bool = False) -> pl.DataFrame:
        """A trace's rows; none if it has no file. A compact frame has categories in place of texts."""
        rows = self._stored(name, columns, is_compact)
        free = [column.name for column in SCHEMAS[name].select(columns) if column.type is TEXT and not column.values]
        return rows.with_columns(_unescaped(rows[text]) for text in free)

    def _stored(self, name: str, columns: list[str] | None, is_compact: bool = False) -> pl.DataFrame:
        # Traces are read on demand, in a notebook perhaps after another run has taken the directory.
        if self.manifest.complete and self._manifest_checksum() != self._checksum:
            raise AnalysisError(f"{self.path} was replaced or removed after it was loaded; load it again")
        schema = SCHEMAS[name]
        rows = read_trace(self.path / schema.file, schema, self.warn, columns, is_compact)
        return _with_weights(self.path / schema.file, rows) if "weight" in rows.columns else rows

    @property
    def is_sampled(self) -> bool:
        """Whether only parts of the run were simulated."""
        return self.has("segments")

    @cached_property
    def segments(self) -> Segments:
        """The steady windows that stand for skipped time; raises TraceError when they are missing or inconsistent."""
        path = self.path / SCHEMAS["segments"].file
        if not path.exists() and (self.manifest.summary or {}).get("simulated_s") is not None:
            raise TraceError(path, "is missing, and a sampled run cannot be weighted without it")
        try:
            return Segments(self.read("segments"))
        except ValueError as error:
            raise TraceError(path, str(error)) from error

    @cached_property
    def load_end(self) -> float:
        """When the load ended by the run's clock: at the spec's duration, or when the run was cut short."""
        if self.manifest.load_end_s is not None:
            return self.manifest.load_end_s
        return min(seconds(self.manifest.spec.get("duration")) or math.inf, self.end or 1.0)

    @cached_property
    def end(self) -> float:
        """When the run ended: as the manifest says, or later if a window or an event does; 0 if nothing says."""
        if self.manifest.duration_s and self.manifest.summary is not None:
            # The run has ended, so its traces, which may have millions of rows, need not be read.
            return self.manifest.duration_s
        return self._last_time()

    def _last_time(self) -> float:
        names = ["latency_windows", "availability", "traffic", "outages"]
        ends = [
            *(self.read(name, ["end_s"])["end_s"].max() for name in names),
            self.read("elections")["won_s"].max(),
            self.read("faults").filter(outcome="injected")["at_s"].max(),
            self.manifest.duration_s,
        ]
        return max((float(end) for end in ends if isinstance(end, int | float)), default=0.0)

    def _digest(self, name: str) -> Digest | None:
        return self.manifest.files.get(SCHEMAS[name].file) if self.manifest.complete else None

    def _manifest_checksum(self) -> str | None:
        return checksum(self.path / MANIFEST) if (self.path / MANIFEST).exists() else None


def checksum(path: Path) -> str:
    """A file's CRC-32, as a manifest has it."""
    value = 0
    with path.open("rb") as file:
        while block := file.read(1 << 20):
            value = zlib.crc32(block, value)
    return f"{value:08x}"


def _unescaped(cells: pl.Series) -> pl.Series:
    if cells.dtype != TEXT and not cells.unique().cast(TEXT).str.contains(ESCAPED).any():
        return cells
    return cells.cast(TEXT).str.replace(ESCAPED, "${1}").cast(cells.dtype)


def _with_weights(path: Path, rows: pl.DataFrame) -> pl.DataFrame:
    """Give weight 1 to the rows of a file without weights; raises TraceError when only some rows lack one."""
    if rows["weight"].null_count() == len(rows):
        return rows.with_columns(pl.col("weight").fill_null(1))
    wrong = (rows["weight"].fill_null(0) == 0).arg_true()
    if len(wrong):
        raise TraceError(path, "expected a whole number of at least 1", line=wrong[0] + 2, column="weight")
    return rows
