"""A study's results as a table of means with intervals, and its figures with captions, in LaTeX and Markdown."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.charts.curves import main_operations
from eraft_analysis.plots.charts.model import flaw_sentence
from eraft_analysis.plots.charts.view import View
from eraft_analysis.plots.markup import latex, markdown
from eraft_analysis.results import wording
from eraft_analysis.results.statistics import Interval
from eraft_analysis.results.study import Study, latency_metric
from eraft_analysis.traces.remarks import notable
from eraft_analysis.traces.schema import READS

#: In inches: the narrowest page of the styles, the part of it that labels may take, and the space between columns.
_PAGE = min(style.double for style in theme.STYLES.values())
_LABELS, _GAP = 0.45 * _PAGE, 8 / 72
#: What fits on a page below a long caption.
_MOST_LINES = 60


@dataclass(frozen=True)
class Table:
    """Text cells; the first columns are labels, the others numbers."""

    #: The name and the unit of each column.
    header: Sequence[tuple[str, str]]
    rows: Sequence[Sequence[str]]
    labels: int
    caption: str

    def markdown(self) -> str:
        """The table and its caption."""
        header = [f"{name} ({unit})" if unit else name for name, unit in self.header]
        rule = ["---" if place < self.labels else "---:" for place in range(len(header))]
        lines = [[*map(markdown, header)], rule, *([*map(markdown, row)] for row in self.rows)]
        return "".join(f"| {' | '.join(line)} |\n" for line in lines) + f"\n{markdown(self.caption)}\n"

    def latex(self) -> str:
        """Floats across the page, which need no package. Excess columns continue below, and rows in another float."""
        names, units = zip(*self.header, strict=True)
        header = [names, [unit and f"({unit})" for unit in units]]
        widths = [max(map(_width, column)) for column in zip(*header, *self._lines(self.rows), strict=True)]
        limit = _label_limit(widths[: self.labels])
        kinds = ["l" if width <= limit else f"p{{{limit:.2f}in}}" for width in widths[: self.labels]]
        room = _PAGE - sum(min(width, limit) + _GAP for width in widths[: self.labels])
        kinds += "r" * (len(names) - self.labels)

        def line(row: Sequence[str], columns: Sequence[int]) -> str:
            cells = (_paragraph(row[index]) if kinds[index][0] == "p" else latex(row[index]) for index in columns)
            return f"{' & '.join(cells)} \\\\"

        def height(row: Sequence[str]) -> int:
            wrapped = max((math.ceil(_width(cell) / limit) for cell in row[: self.labels]), default=1)
            return max(wrapped, 1) + len(self._lines([row])) - 1

        blocks, lines = _blocks(widths, self.labels, room), []
        count = max((_MOST_LINES // len(blocks) - 3) // max(map(height, self.rows), default=1), 1)
        for start in range(0, len(self.rows) or 1, count):
            lines += [r"\begin{table*}", r"\centering\footnotesize\setlength{\tabcolsep}{4pt}"]
            if start:
                lines.append(r"\caption{Table~\ref{tab:results}, continued.}")
            else:
                lines += [f"\\caption{{{latex(self.caption)}}}", r"\label{tab:results}"]
            for block in blocks:
                columns = [*range(self.labels), *block]
                lines += [r"\par\smallskip", f"\\begin{{tabular}}{{{''.join(kinds[index] for index in columns)}}}"]
                for part in (header, self._lines(self.rows[start : start + count])):
                    lines += [r"\hline\noalign{\vskip 1.5pt}", *(line(row, columns) for row in part)]
                lines += [r"\hline", r"\end{tabular}"]
            lines.append(r"\end{table*}")
        return "\n".join(lines) + "\n"

    def _lines(self, rows: Sequence[Sequence[str]]) -> list[list[str]]:
        """The rows, with their intervals on a line below the means."""
        lines = []
        for row in rows:
            parts = [cell.partition(" [") for cell in row[self.labels :]]
            lines.append([*row[: self.labels], *(mean for mean, _, _ in parts)])
            if any(intervals := [rest and f"[{rest}" for _, _, rest in parts]):
                lines.append([""] * self.labels + intervals)
        return lines


def table(view: View) -> Table:
    """A row for each configuration. Columns in which every run has nothing to report are left out."""
    study = view.study
    metrics = [("goodput_per_s", "Goodput", "ops/s", 1), ("success_ratio", "Succeeded", "%", 100)]
    # No spec says what load another tool offered.
    if len(study) > 1 and any(run.has_only_operations for run in study.runs):
        metrics.insert(0, ("offered_per_s", "Offered", "ops/s", 1))
    if any(run.manifest.slo_ms for run in study.runs):
        metrics.append(("within_slo_ratio", "Within SLO", "%", 100))
    metrics += [
        (latency_metric(operation, name), f"{operation.capitalize()} {name}", "ms", 1)
        for operation in _operations(study)
        for name in ("p50", "p99")
    ]
    optional = (("unavailable_ms", "Unavailable", "ms", 1), ("cost_usd", wording.COST, "USD", 1))
    metrics += [column for column in optional if any(member.metrics[column[0]] for member in study.members)]
    axes = sorted(
        dict.fromkeys([*study.axes, *filter(None, (view.by, view.x))]),
        key=lambda axis: (axis == view.x, axis == view.by),
    )
    remarks = notable(study.remarks)
    rows = []
    for key, part in study.split(axes).items():
        names = {member.name for member in part.members}
        marks = "".join(f" [{number}]" for number, remark in enumerate(remarks, 1) if names.intersection(remark.runs))
        *first, last = [view.names(axis)[value] for axis, value in zip(axes, key, strict=True)] or [view.groups[0].name]
        cells = [_cell(part.mean(metric, factor), len(part), unit) for metric, _, unit, factor in metrics]
        rows.append([*first, wording.with_origin(last, wording.origin_among(part.runs, study.runs)) + marks, *cells])
    header = [(wording.key(axis), "") for axis in axes or ["system"]]
    context = replace(view, by=None, x=None).context
    times = {(run.manifest.warmup_s, run.load_end) for run in study.runs}
    is_chosen = len(times) == 1 and all(run.is_recomputed for run in study.runs)
    when = "from {:,.12g} s to {:,.12g} s".format(*min(times)) if is_chosen else f"after the warm-up{view.periods}"
    caption = f"Results {when}{context and f' ({context})'}. {view.statistic}"
    if study.flaw:
        caption = f"{flaw_sentence(study.flaw)} {caption}"
    if view.slo_clause and (view.has_several_slos or any(run.is_recomputed for run in study.runs)):
        caption += f" Goodput counts successes{view.slo_clause}."
    caption += " Latency is that of successful operations."
    if any(metric == "cost_usd" for metric, *_ in metrics):
        caption += f" {wording.COST_PERIOD}"
    if any("–" in row[len(header) :] for row in rows):
        caption += " A dash is unknown."
    for number, remark in enumerate(remarks, 1):
        which = "Remark" if len(remark.runs) == 1 else f"Remarks on {len(remark.runs)} runs, such as"
        caption += f" [{number}] {which}: {remark.text.rstrip('.')}."
    return Table([*header, *((name, unit) for _, name, unit, _ in metrics)], rows, len(header), caption)


def _operations(study: Study) -> list[str]:
    """The main kinds of read and write, and those of each run that has no success of these."""
    chosen = main_operations(study)
    for member in study:
        known = {name in READS for name in chosen if member.operations.get(name, {}).get("ok")}
        own = main_operations(study.part([member]))
        chosen += [name for name in own if (name in READS) not in known and member.operations[name]["ok"]]
    return sorted(chosen, key=lambda name: name not in READS)


def latex_figures(figures: Sequence[tuple[str, str]], is_double: bool) -> str:
    """A float for each file name and caption, at its natural size."""
    kind = "figure*" if is_double else "figure"
    return "\n".join(
        f"\\begin{{{kind}}}\n\\centering\n\\includegraphics{{{name}}}\n\\caption{{{latex(caption)}}}\n"
        f"\\label{{fig:{name}}}\n\\end{{{kind}}}\n"
        for name, caption in figures
    )


def _width(text: str) -> float:
    """In inches, in Times at 8 points, with a margin for other fonts. Symbols are taken to be wide."""
    return 1.08 * frame.text_width(re.sub(r"[^ -~]", "M", text), 8, theme.STYLES["ieee"].font)


def _label_limit(widths: Sequence[float]) -> float:
    """The width at which labels wrap; narrow columns leave their space to the others."""
    ordered = sorted(widths)
    return max(((_LABELS - sum(ordered[:count])) / (len(ordered) - count) for count in range(len(ordered))), default=0)


def _paragraph(text: str) -> str:
    """A cell that wraps, also within dotted keys and paths."""
    parts = re.split(r"(?<=[._/,=])(?=[^\d\s])", text)
    return r"\rightskip=0pt plus 1fil\relax\hspace{0pt}" + r"\allowbreak{}".join(map(latex, parts)) if text else ""


def _blocks(widths: Sequence[float], first: int, room: float) -> list[list[int]]:
    """The columns from `first` on, in as few groups of equal size as fit."""
    columns = list(range(first, len(widths)))
    for count in range(1, len(columns)):
        size = math.ceil(len(columns) / count)
        blocks = [columns[start : start + size] for start in range(0, len(columns), size)]
        if all(sum(widths[index] + _GAP for index in block) <= room for block in blocks):
            return blocks
    return [[index] for index in columns] or [[]]


def _cell(mean: Interval | None, runs: int, unit: str) -> str:
    """A mean with three significant digits and its interval, and its count if some runs lack the metric."""
    if mean is None:
        return "–"
    places = max(2 - math.floor(math.log10(abs(mean.mean))), 0) if mean.mean else 0
    if unit == "%":
        places = 2
    elif 0.05 <= mean.half * 10**places < 0.5:
        places += 1
    text = f"{mean.mean:,.{places}f}"
    if mean.high is not None:
        text += f" [{mean.low:,.{places}f}, {mean.high:,.{places}f}]"
    return text if mean.count == runs else f"{text} (n = {mean.count})"
