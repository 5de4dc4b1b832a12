"""The table of verdicts, as CSV for machines and as Markdown for people."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable, Sequence

from eraft_analysis.plots.markup import markdown
from eraft_analysis.reproduce import reference
from eraft_analysis.reproduce.experiment import LOCAL, NOT_RUN, SOURCES, Row
from eraft_analysis.reproduce.verdicts import number

COLUMNS = (
    *("id", "claim", "published", "ours", "low", "high", "mode", "verdict", "remarks", "world", "local", "source"),
    *("simpler_design", "simpler_result"),
)


def cells(row: Row) -> tuple[str, ...]:
    """The fields of a row in the order of the columns."""
    ours = row.finding.ours if row.finding else None
    return (
        row.id,
        row.claim.text,
        row.claim.published,
        number(ours.mean) if ours else "",
        number(ours.low) if ours else "",
        number(ours.high) if ours else "",
        row.claim.mode,
        row.verdict,
        row.remarks,
        row.world,
        row.real,
        row.claim.source,
        {True: "yes", False: "no", None: ""}[row.finding.is_simpler_enough if row.finding else None],
        number(row.finding.simpler if row.finding else None),
    )


def simpler_text(answer: str, result: str) -> str:
    """The two columns on simpler designs, as one."""
    return f"{answer} ({result})" if answer and result else answer


def as_csv(lines: Iterable[Sequence[str]]) -> str:
    """A table as CSV."""
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(lines)
    return text.getvalue()


def as_markdown(rows: Sequence[Row]) -> str:
    """One table for each source of claims, with how to read them."""
    missing = list(dict.fromkeys(row.id for row in rows if row.verdict == NOT_RUN))
    lines = [f"# {reference.TITLE}", "", reference.AVAILABLE, "", reference.METHOD, ""]
    if missing:
        lines += [f"Not run: {', '.join(missing)}.", ""]
    for title, table in _by_source([row for row in rows if row.verdict != NOT_RUN]):
        lines += [
            f"## {title}",
            "",
            "| id | claim | published | ours | 95 % | mode | verdict | simpler design too | remarks | world | local |",
            "| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |",
        ]
        for row in table:
            name, claim, published, ours, low, high, mode, verdict, *rest, _, answer, result = map(markdown, cells(row))
            span = f"{low} to {high}" if low else ""
            line = [name, claim, published, ours, span, mode, verdict, simpler_text(answer, result), *rest]
            lines.append(f"| {' | '.join(line)} |")
        lines.append("")
    return "\n".join(lines)


def as_text(rows: Sequence[Row]) -> str:
    """The tables for a terminal, without remarks. The abstracts' claims come last, where the reader is."""
    lines = []
    for title, table in reversed(_by_source(rows)):
        lines += [f"== {title}"]
        for row in table:
            name, claim, published, ours, low, high, mode, verdict, _, world, local, _, answer, result = cells(row)
            span = f" ({low} to {high})" if low else ""
            lines.append(f"{name:<4} {verdict}")
            lines.append(f"     {claim} [{mode}]: target {published}; ours {ours or '-'}{span}")
            if row.finding and row.finding.handicap:
                lines.append(f"     {row.finding.handicap}")
            if answer:
                lines.append(f"     a simpler design gets it too: {simpler_text(answer, result)}")
            if local or world == LOCAL:
                lines.append(f"     real processes: {local or 'the verdict comes from them'}")
        lines.append("")
    return "\n".join(lines)


def _by_source(rows: Sequence[Row]) -> list[tuple[str, list[Row]]]:
    tables = [(title, [row for row in rows if row.claim.source == source]) for source, title in SOURCES.items()]
    return [(title, table) for title, table in tables if table]
