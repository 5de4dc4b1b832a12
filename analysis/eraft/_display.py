"""How results look in a notebook and in a terminal."""

from __future__ import annotations

import base64
from dataclasses import dataclass
from html import escape

from eraft_analysis.plots.markup import aligned
from eraft_analysis.results import wording
from eraft_analysis.results.statistics import Interval
from eraft_analysis.results.study import Study, latency_metric
from eraft_analysis.traces.remarks import notable

_MOST_ROWS = 40


@dataclass(frozen=True)
class Overview:
    """A study's main metrics, with a row for each configuration, and every caveat on them."""

    title: str
    #: The first is the header.
    rows: list[list[str]]
    notes: list[str]

    @staticmethod
    def of(study: Study) -> Overview:
        """Runs that are incomplete or failed a check are named, and not averaged."""
        metrics = ["goodput_per_s", "within_slo_ratio", *(latency_metric(kind, "p99") for kind in study.operations)]
        metrics += ["unavailable_ms", "cost_usd"]
        notes = [f"{member.name} is left out: {member.flaw}" for member in study.members if member.flaw][:_MOST_ROWS]
        notes += [f"remark: {remark}" for remark in notable(study.remarks)]
        if any(member.metrics.get("cost_usd") for member in study):
            notes.append(wording.COST_PERIOD)
        rows, parts = [[*study.axes, "runs", *metrics]], list(study.split(study.axes).items())
        for labels, part in parts[:_MOST_ROWS]:
            sound = part.part(member for member in part.members if not member.flaw)
            rows.append(
                [*labels, str(len(sound)), *(_cell(name, sound.mean(name) if sound else None) for name in metrics)]
            )
        if len(parts) > _MOST_ROWS:
            notes.append(f"{len(parts) - _MOST_ROWS} more configurations; see summary()")
        where = study.runs[0].path.name if len(study) == 1 else f"{len(study)} runs"
        return Overview(where + ": means over seeds, with 95 % intervals" * (len(study) > len(parts)), rows, notes)

    def as_text(self) -> str:
        """For a terminal."""
        return "\n".join([self.title, aligned(self.rows), *self.notes])

    def as_html(self) -> str:
        """For a notebook."""
        header, rows = _html_row("th", self.rows[0]), [_html_row("td", row) for row in self.rows[1:]]
        notes = "".join(f"<p>{escape(note)}</p>" for note in self.notes)
        return f"<p>{escape(self.title)}</p><table><thead>{header}</thead><tbody>{''.join(rows)}</tbody></table>{notes}"


def summary_as_html(summary: str, png: bytes | None) -> str:
    """A command's output, followed by its figure."""
    image = (
        f'<img style="max-width: 800px" src="data:image/png;base64,{base64.b64encode(png).decode()}">' if png else ""
    )
    return f"<pre>{escape(summary)}</pre>{image}"


def _html_row(tag: str, cells: list[str]) -> str:
    return "<tr>" + "".join(f"<{tag}>{escape(cell)}</{tag}>" for cell in cells) + "</tr>"


def _cell(metric: str, value: Interval | None) -> str:
    if value is None:
        return "-"
    digits = {"within_slo_ratio": ".5f", "cost_usd": "#.4g"}.get(metric, ",.1f")
    has_spread = value.low is not None and f"{value.low:{digits}}" != f"{value.high:{digits}}"
    return f"{value.mean:{digits}}" + (f" ({value.low:{digits}} to {value.high:{digits}})" if has_spread else "")
