"""A study's results as a table of means with intervals, and its figures with captions, in LaTeX and Markdown."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from eraft_analysis.plots.charts.curves import main_operations
from eraft_analysis.plots.charts.view import View
from eraft_analysis.results import labels
from eraft_analysis.results.statistics import Interval
from eraft_analysis.results.study import latency_metric

_LATEX = {character: f"\\{character}" for character in "$%&#_{}"} | {
    "\\": r"\textbackslash{}",
    "~": r"\textasciitilde{}",
    "^": r"\textasciicircum{}",
    "<": r"\textless{}",
    ">": r"\textgreater{}",
    "|": r"\textbar{}",
    # After a line break these would start an argument of it.
    "[": "{[}",
    "*": "{*}",
    "±": r"$\pm$",
    "–": "--",
    "\n": " ",
}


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
        lines = [[*map(_markdown, header)], rule, *([*map(_markdown, row)] for row in self.rows)]
        return "".join(f"| {' | '.join(line)} |\n" for line in lines) + f"\n{_markdown(self.caption)}\n"

    def latex(self) -> str:
        """A float across the page, which needs no package."""
        names, units = zip(*self.header, strict=True)
        header = [names, [unit and f"({unit})" for unit in units]]
        body = [[f"{' & '.join(map(latex, row))} \\\\" for row in rows] for rows in (header, self.rows)]
        columns = "l" * self.labels + "r" * (len(names) - self.labels)
        lines = [
            r"\begin{table*}",
            rf"\centering\footnotesize\setlength{{\tabcolsep}}{{{3 if len(names) > 9 else 5}pt}}",
        ]
        lines += [
            f"\\caption{{{latex(self.caption)}}}",
            r"\label{tab:results}\smallskip",
            f"\\begin{{tabular}}{{{columns}}}",
        ]
        lines += [r"\hline", *body[0], r"\hline", *body[1], r"\hline", r"\end{tabular}", r"\end{table*}"]
        return "\n".join(lines) + "\n"


def table(view: View) -> Table:
    """A row for each configuration. Columns in which every run has nothing to report are left out."""
    study = view.study
    metrics = [("goodput_per_s", "Goodput", "ops/s", 1), ("success_ratio", "Succeeded", "%", 100)]
    metrics += [
        (latency_metric(operation, name), f"{operation.capitalize()} {name}", "ms", 1)
        for operation in main_operations(study)
        for name in ("p50", "p99")
    ]
    optional = (("unavailable_ms", "Unavailable", "ms", 1), ("cost_usd", "Cost", "USD", 1))
    metrics += [column for column in optional if any(member.metrics[column[0]] for member in study.members)]
    axes = sorted(study.axes, key=lambda axis: (axis == view.x, axis == view.by))
    remarks = study.remarks
    rows = []
    for key, part in study.split(axes).items():
        names = {member.name for member in part.members}
        marks = "".join(f" [{number}]" for number, remark in enumerate(remarks, 1) if names.intersection(remark.runs))
        *first, last = key or (view.groups[0].name,)
        cells = [_cell(part.mean(metric, factor), len(part), unit) for metric, _, unit, factor in metrics]
        rows.append([*first, last + marks, *cells])
    header = [(labels.short(axis), "") for axis in axes or ["system"]]
    context = replace(view, by=None, x=None).context
    caption = f"Results after the warm-up{context and f' ({context})'}. {view.statistic}"
    caption += " Latency is that of successful operations."
    if any("–" in row[len(header) :] for row in rows):
        caption += " A dash is unknown."
    for number, remark in enumerate(remarks, 1):
        which = "Remark" if len(remark.runs) == 1 else f"Remarks on {len(remark.runs)} runs, such as"
        caption += f" [{number}] {which}: {remark.text.rstrip('.')}."
    return Table([*header, *((name, unit) for _, name, unit, _ in metrics)], rows, len(header), caption)


def latex_figures(figures: Sequence[tuple[str, str]], is_double: bool) -> str:
    """A float for each file name and caption, at its natural size."""
    kind = "figure*" if is_double else "figure"
    return "\n".join(
        f"\\begin{{{kind}}}\n\\centering\n\\includegraphics{{{name}}}\n\\caption{{{latex(caption)}}}\n"
        f"\\label{{fig:{name}}}\n\\end{{{kind}}}\n"
        for name, caption in figures
    )


def latex(text: str) -> str:
    """Text that LaTeX prints as typed."""
    return "".join(_LATEX.get(character, character) for character in text)


def _markdown(text: str) -> str:
    return re.sub(r"([\\`*_<>|$&~]|\](?=\())", r"\\\1", text).replace("\n", " ")


def _cell(mean: Interval | None, runs: int, unit: str) -> str:
    """A mean with three significant digits, and half its interval to the same place; with its count if runs lack it."""
    if mean is None:
        return "–"
    places = max(2 - math.floor(math.log10(abs(mean.mean))), 0) if mean.mean else 0
    if unit == "%":
        places = 2
    elif 0.05 <= mean.half * 10**places < 0.5:
        places += 1
    text = f"{mean.mean:,.{places}f}"
    if mean.high is not None:
        text += f" ± {mean.half:,.{places}f}"
    return text if mean.count == runs else f"{text} (n = {mean.count})"
