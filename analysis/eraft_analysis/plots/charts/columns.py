"""Any column of a sweep's table against another. It needs no run directory."""

from __future__ import annotations

from dataclasses import replace

from eraft_analysis.errors import AnalysisError, NothingToDrawError
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.plots.charts.view import View, marks_sentence, spread_of
from eraft_analysis.results import sweep_table, wording
from eraft_analysis.results.statistics import Interval, bounds_of, interval
from eraft_analysis.results.study import Study

#: The unit of a column by the end of its name; the first match counts.
_UNITS = (
    ("_bytes_per_s", "B/s"),
    ("goodput_per_s", "operations/s"),
    ("_per_s", "1/s"),
    ("_ms", "ms"),
    ("_usd", "USD"),
    ("_s", "s"),
)


def against(study: Study, x: str, y: str, by: str | None, panels: str | None = None) -> Chart:
    """Every run and each configuration's mean, with a series for each value of `by` and a panel for each of `panels`.

    Runs that failed or lack a number are left out with a warning. Raises AnalysisError for an unknown column.
    """
    cells, table = study.members[0].cells, study.members[0].path.parent / sweep_table.FILE
    for name in filter(None, (x, y, by, panels)):
        if name not in cells:
            expected = ", ".join(dict.fromkeys([*sweep_table.swept(cells), *cells]))
            raise AnalysisError(f"{table}: found no column {name}, expected one of {expected}")
    scales = {name: sweep_table.column_scale(study, name) for name in (x, y)}
    kept = []
    for member in study:
        missing = [name for name in scales if member[name] not in scales[name].values]
        if member.flaw or missing:
            study.warn(f"{member.name} is left out: {member.flaw or f'{member.name} has no {missing[0]}'}")
        else:
            kept.append(member)
    if not kept:
        raise NothingToDrawError(f"{table}: no sound run has both {x} and {y}")

    def means(parts: list[Study], name: str) -> list[Interval]:
        return [interval([scales[name].values[member[name]] for member in part], bounds_of(name)) for part in parts]

    view = View(study.part(kept), by, None, None)
    x_label, y_label = (scales[name].label(wording.key(name)) if scales[name].unit else _label(name) for name in (x, y))
    made = []
    counts: list[int] = []
    for key, shown in view.study.split([panels] if panels else []).items():
        series = []
        groups = [(one.name, one.number, one.study) for one in replace(view, study=shown).groups] if by else []
        for name, number, runs in groups or [("", 0, shown)]:
            parts = list(runs.split([*runs.axes, *({"seed"} & {x, y})]).values())
            series.append(Series.scatter(name, means(parts, x), means(parts, y), number))
            counts += map(len, parts)
        made.append(
            Panel(f"{wording.key(panels)}: {view.names(panels)[key[0]]}" if panels else "", x_label, y_label, series)
        )
    has_intervals = spread_of(counts) == "intervals" and max(counts) > 1
    return Chart(
        f"{_label(y).partition(' (')[0]} against {_label(x).partition(' (')[0].lower()}",
        marks_sentence(counts),
        made,
        name=f"{y}-against-{x}",
        context="runs, means and 95 % intervals" if has_intervals else "runs and means" if max(counts) > 1 else "",
        legend_title=view.legend_title,
        spread="both" if has_intervals else "seeds",
    )


def _label(column: str) -> str:
    """The name of a column in words, with its unit."""
    ending, unit = next((one for one in _UNITS if column.endswith(one[0])), ("", ""))
    stem = column.removesuffix("_per_s").removesuffix("_bytes").removesuffix(ending) if unit else column
    words = wording.COST if column == "cost_usd" else wording.key(stem)
    return words[:1].upper() + words[1:] + (unit and f" ({unit})")
