"""The numbers and remarks in the cells of `sweep.csv`."""

from __future__ import annotations

from collections.abc import Sequence

from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.traces.manifest import read_manifest
from eraft_analysis.traces.quantity import Scale, scale
from eraft_analysis.traces.remarks import Remark, grouped


def column_scale(results: Results, name: str) -> Scale:
    """The cells of a column that are numbers, in one unit. A cost of 0 is what old tables have for unknown."""
    numbers = {text: one for text in results.values(name) if (one := scale([text]))}
    known = [text for text, one in numbers.items() if name != "cost_usd" or one.values[text]]
    return scale(known) or Scale("", {}, 1)


def remarks_of(results: Results) -> list[Remark]:
    """The remarks of all runs; from their manifests if the table is too old to have them."""
    return grouped((row["run"], text) for row in results for text in _remarks(row))


def _remarks(row: RunRow) -> Sequence[str]:
    if "remarks" in row.cells:
        return [row["remarks"]] if row["remarks"] else []
    manifest = read_manifest(row.directory / row["run"] / "manifest.json")
    return () if manifest is None else manifest.remarks
