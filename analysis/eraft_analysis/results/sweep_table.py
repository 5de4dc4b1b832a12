"""Reads `sweep.csv`."""

from __future__ import annotations

import csv
import io
from collections.abc import Mapping, Sequence
from contextlib import suppress
from itertools import takewhile
from pathlib import Path
from typing import TYPE_CHECKING

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.cells import unescaped
from eraft_analysis.traces.quantity import Scale, scale
from eraft_analysis.traces.resaved import as_written, is_as_written

if TYPE_CHECKING:
    from eraft_analysis.results.study import Study

FILE = "sweep.csv"
#: The columns that every sweep.csv has. The axes of the sweep follow the first; later versions add results at the end.
COLUMNS = (
    "run",
    "measured_s",
    "operations",
    "ok",
    "failed",
    "unknown",
    "goodput_per_s",
    "read_p50_ms",
    "read_p95_ms",
    "read_p99_ms",
    "write_p50_ms",
    "write_p95_ms",
    "write_p99_ms",
    "elections",
    "leaderless_ms",
    "outages",
    "unavailable_ms",
    "leader_egress_bytes_per_s",
    "revocations",
    "cost_usd",
    "verdict",
)


def read_rows(path: Path, columns: Sequence[str] = COLUMNS) -> list[dict[str, str]]:
    """The unescaped rows of a table file that must have these columns; none if the file does not exist."""
    try:
        data = path.read_bytes()
        # People look at this table in a spreadsheet, and save it there.
        if not is_as_written(data.split(b"\n", 1)[0]):
            data = as_written(data)
        reader = csv.DictReader(io.StringIO(data.decode(), newline=""), strict=True)
        header = reader.fieldnames or []
        for name in columns:
            if name not in header:
                raise AnalysisError(f"{path}: line 1: the column {name} is missing from the header")
        # The release that added this column to sweeps was the first to escape cells.
        is_escaped = "within_slo_ratio" in header or columns is not COLUMNS
        rows = []
        for cells in reader:
            if None in cells or None in cells.values():
                raise AnalysisError(f"{path}: line {reader.line_num}: not as many fields as the header names")
            # pandas saves its index as a column, which would pass for an axis.
            cells = {name: text for name, text in cells.items() if name and not name.startswith("Unnamed: ")}
            rows.append({unescaped(name): unescaped(text) for name, text in cells.items()} if is_escaped else cells)
    except FileNotFoundError:
        return []
    except (OSError, UnicodeDecodeError, csv.Error) as error:
        raise AnalysisError(f"{path}: cannot be read: {error}") from error
    return rows


def swept(cells: Mapping[str, str]) -> dict[str, str]:
    """A row's value on each axis of the sweep, including the seed."""
    names = (name for name in cells if name != "run")
    return {name: cells[name] for name in takewhile(lambda name: name not in COLUMNS, names)}


def metrics(cells: Mapping[str, str]) -> dict[str, float | None]:
    """A row's numeric results; None where one is unknown."""
    found: dict[str, float | None] = {}
    texts = {"run", "verdict", "remarks", "remark_codes", *swept(cells)}
    for name, text in cells.items():
        if name not in texts:
            with suppress(ValueError):
                found[name] = float(text) if text else None
    return found


def column_scale(results: Study, name: str) -> Scale:
    """The cells of a column that are numbers, in one unit."""
    return scale([text for text in results.values(name) if scale([text])]) or Scale("", {}, 1)
