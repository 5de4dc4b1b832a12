"""What a leader sends to replicate, as it was on the wire, compared with the formula of elastic Raft.

A leader with S secretaries and U followers that none of them serves should send its log S + U times.
"""

from __future__ import annotations

import csv
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Patch

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import frame, theme
from eraft_analysis.traces.cells import escaped
from eraft_analysis.traces.run import Run

TITLE = "What leaders send to replicate, on the wire"
_STEM = "wire-egress"
_COLUMNS = ["sent_s", "from", "to", "group", "message", "first_index", "last_index", "bytes"]
#: With more runs than this, value labels do not fit on the bars.
_MOST_NUMBERED = 6
_FORMULA: theme.FillLook = {"facecolor": "none", "edgecolor": theme.BLACK, "linewidth": 0.9, "hatch": "////"}


@dataclass(frozen=True)
class Egress:
    """What the leaders of a run sent after its warm-up; numbers of nodes are means, weighted by the log's bytes."""

    run: Run
    duration_s: float
    secretaries: float
    unassigned: float
    #: The frames that carried an entry for the first time: what a single follower must get.
    log_bytes: float
    formula_bytes: float
    #: All frames with entries or a new commit index from a leader to others, sent again or not.
    wire_bytes: int

    @property
    def ratio(self) -> float:
        """What was sent over what the formula says."""
        return self.wire_bytes / self.formula_bytes


def measure(run: Run) -> Egress:
    """Measure a run; raises AnalysisError when its capture shows no replication after the warm-up.

    Who is served by whom is looked at second by second: by a secretary if most of its bytes came from one.
    """
    run.require_complete()
    rows = run.trace("wire", _COLUMNS)
    rows = rows.filter(
        pl.col("message").is_in(["append-entries", "relay-append"]) & (pl.col("sent_s") >= run.manifest.warmup_s)
    ).sort("sent_s", maintain_order=True)
    # Only leaders hand batches to secretaries, and secretaries hand them on as the entries they are.
    secretaries = rows.filter(pl.col("message") == "relay-append")["to"].unique()
    rows = rows.with_columns(
        pl.col("from").is_in(secretaries.implode()).alias("is_relayed"), pl.col("sent_s").floor().alias("second")
    )
    sent = rows.filter(~pl.col("is_relayed"))
    carrying = rows.filter(pl.col("last_index").is_not_null())
    if carrying.filter(~pl.col("is_relayed")).is_empty():
        reason = run.why_empty("wire") if run.trace("wire", _COLUMNS).is_empty() else "wire.csv has no entries"
        raise AnalysisError(f"{run.path}: what the leader sent cannot be measured: {reason} after the warm-up")
    seconds = (
        _log(carrying.filter(~pl.col("is_relayed")))
        .join(_receivers(carrying), on=["group", "second"], how="left")
        .with_columns((pl.col("log") * (pl.col("secretaries") + pl.col("unassigned"))).alias("formula"))
    )
    log = float(seconds["log"].sum())
    return Egress(
        run=run,
        duration_s=max(run.duration - run.manifest.warmup_s, 1e-9),
        secretaries=float((seconds["log"] * seconds["secretaries"]).sum()) / log,
        unassigned=float((seconds["log"] * seconds["unassigned"]).sum()) / log,
        log_bytes=log,
        formula_bytes=float(seconds["formula"].sum()),
        wire_bytes=int(sent["bytes"].sum()),
    )


def _log(carrying: pl.DataFrame) -> pl.DataFrame:
    """The bytes of entries that a leader sends for the first time, by group and second."""
    first, last = (pl.col(name).cast(pl.Int64) for name in ("first_index", "last_index"))
    known = last.cum_max().shift(1).over("group").fill_null(first - 1)
    news = (last - pl.max_horizontal(known, first - 1)).clip(0) / (last - first + 1)
    return (
        carrying.with_columns((pl.col("bytes") * news).alias("log"))
        .group_by(["group", "second"], maintain_order=True)
        .agg(pl.col("log").sum())
    )


def _receivers(carrying: pl.DataFrame) -> pl.DataFrame:
    """How many secretaries got entries, and how many followers most of theirs from the leader, by group and second."""
    relayed = pl.col("bytes").filter(pl.col("is_relayed")).sum()
    direct = pl.col("bytes").filter(~pl.col("is_relayed")).sum()
    is_secretary = (pl.col("message") == "relay-append").any()
    return (
        carrying.group_by(["group", "second", "to"], maintain_order=True)
        .agg(is_secretary.alias("is_secretary"), (direct > relayed).alias("is_direct"))
        .group_by(["group", "second"], maintain_order=True)
        .agg(
            pl.col("is_secretary").sum().cast(pl.Float64).alias("secretaries"),
            (pl.col("is_direct") & ~pl.col("is_secretary")).sum().cast(pl.Float64).alias("unassigned"),
        )
    )


def as_text(rows: Sequence[Egress]) -> str:
    """Give the table for people."""
    cells: list[tuple[str, ...]] = [
        ("run", "secretaries", "followers alone", "log MB/s", "formula MB/s", "wire MB/s", "wire / formula")
    ]
    for row in rows:
        rates = [value / row.duration_s / 1e6 for value in (row.log_bytes, row.formula_bytes, row.wire_bytes)]
        counts = [f"{value:.3g}" for value in (row.secretaries, row.unassigned)]
        cells.append((row.run.manifest.label, *counts, *(f"{rate:,.3f}" for rate in rates), f"{row.ratio:.3f}"))
    widths = [max(len(line[column]) for line in cells) for column in range(len(cells[0]))]
    lines = [
        "  ".join(
            cell.rjust(width) if column else cell.ljust(width)
            for column, (cell, width) in enumerate(zip(line, widths, strict=True))
        )
        for line in cells
    ]
    lines.append("formula is (secretaries + followers alone) x log; log is every entry once, as the leader frames it")
    return "\n".join(lines)


def write(rows: Sequence[Egress], out: Path, formats: Sequence[str], style: theme.Style = theme.SCREEN) -> list[Path]:
    """Write the table as CSV and the figure; returns the files."""
    with result_folder.draft(out, figures_of="") as draft:
        table = draft / f"{_STEM}.csv"
        with table.open("w", encoding="utf-8", newline="") as file:
            writer = csv.writer(file, lineterminator="\n")
            names = "run world seed duration_s secretaries unassigned_followers log_bytes formula_bytes wire_bytes"
            writer.writerow([*names.split(), "wire_over_formula_ratio"])
            for row in rows:
                manifest = row.run.manifest
                counts = [f"{row.secretaries:.3f}", f"{row.unassigned:.3f}"]
                sizes = [round(row.log_bytes), round(row.formula_bytes), row.wire_bytes]
                place = [escaped(manifest.name), manifest.world, manifest.seed, f"{row.duration_s:.6f}"]
                writer.writerow([*place, *counts, *sizes, f"{row.ratio:.6f}"])
        with theme.applied(style):
            return [out / path.name for path in (table, *theme.save(figure(rows), draft / _STEM, formats))]


def figure(rows: Sequence[Egress]) -> Figure:
    """Make the figure: bars for what was sent, next to the formula's value; as a rate, and as copies of the log."""
    labels = list(dict.fromkeys(row.run.manifest.label for row in rows))
    # Side by side, two panels fit a few runs; more need the whole width.
    across = 2 if len(rows) <= _MOST_NUMBERED else 1
    label = labels[0] if len(labels) == 1 else f"{len(rows)} runs"
    made = frame.titled(TITLE, label, height=3.1 if across == 2 else 5.2)
    left, right = made.subplots(2 // across, across).flat
    rates = [8e-6 / row.duration_s for row in rows]
    _bars(left, rows, rates)
    left.set_ylabel("Egress to replicate (Mbit/s)")
    frame.panel_title(left, "rate after the warm-up")
    _bars(right, rows, [1 / row.log_bytes for row in rows])
    right.set_ylabel("Egress / log bytes")
    frame.panel_title(right, "copies of the log that the leader sends")
    handles = [
        Patch(facecolor=theme.BLUE, label="on the wire"),
        Patch(label="formula: (S secretaries + U followers that none serves) × log bytes", **_FORMULA),
    ]
    frame.legend(made, handles, "Egress")
    return made


def _bars(panel: Axes, rows: Sequence[Egress], scales: Sequence[float]) -> None:
    """Draw two bars for each run, in the unit that its scale makes of bytes."""
    places = range(len(rows))
    for side, values, style in (
        (-0.2, [row.wire_bytes for row in rows], {"facecolor": theme.BLUE, "gid": "wire"}),
        (0.2, [row.formula_bytes for row in rows], {**_FORMULA, "gid": "formula"}),
    ):
        heights = [value * scale for value, scale in zip(values, scales, strict=True)]
        bars = panel.bar([place + side for place in places], heights, 0.36, **style)
        if len(rows) <= _MOST_NUMBERED:
            panel.bar_label(
                bars,
                [f"{height:,.{2 if height < 100 else 0}f}" for height in heights],
                fontsize=frame.scaled(7),
                padding=1.5,
            )
    panel.set_xticks(places, _names(rows, frame.full_width() / (2 if len(rows) <= _MOST_NUMBERED else 1)))
    panel.tick_params(axis="x", length=0)
    panel.grid(axis="x", visible=False)
    panel.margins(y=0.12)


def _names(rows: Sequence[Egress], width: float) -> list[str]:
    """Say which fleet a run had, and which run it was unless the figure's title says it of all."""
    names = []
    are_alike = len({row.run.manifest.label for row in rows}) == 1
    room = (width - 0.6) / len(rows) - 0.05
    for row in rows:
        lines = [f"S = {row.secretaries:.2g}", f"U = {row.unassigned:.2g}"]
        if not are_alike:
            lines += [row.run.manifest.name, "" if row.run.manifest.seed is None else f"seed {row.run.manifest.seed}"]
        names.append("\n".join(frame.shorten(line, room, 7.5) for line in lines))
    return names
