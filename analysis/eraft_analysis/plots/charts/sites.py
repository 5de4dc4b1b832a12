"""Tail latency and SLO attainment at each client site."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots import palette
from eraft_analysis.plots.charts import curves, references
from eraft_analysis.plots.charts.model import Chart, Panel, Series, is_wide
from eraft_analysis.plots.charts.view import View
from eraft_analysis.results.statistics import bounds_of, interval
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.run import ALL, Run
from eraft_analysis.traces.totals import Totals

#: A run's metrics by site and operation.
_Rows = dict[tuple[str, str], dict[str, float | None]]


def site_latency(view: View) -> Chart:
    """The p99 of the main kind of read and of write, with their SLOs."""
    rows = {member.run: _rows(member) for member in view.study}
    grid = []
    for operation in curves.main_operations(view.study):
        own = _panels(view, rows, operation, "p99_ms", f"{operation.capitalize()} p99 (ms)")
        if any(panel.has_values for panel in own):
            rules = references.slo(view.study, operation, is_guide=False)
            own = [replace(panel, series=[*panel.series, *rules]) for panel in own]
            is_log = is_wide([one.y for panel in own for one in panel.series])
            grid.append([replace(panel, y_log=is_log) for panel in own])
    if not grid:
        raise NothingToDrawError("no operation succeeded after the warm-up")
    has_site_panels, has_rows = len(grid[0]) > 1, grid[0][0].is_horizontal
    if has_rows or len(grid[0]) > 3:
        # The sites do not fit side by side.
        grid = [list(row) for row in zip(*grid, strict=True)]
    panels = [panel for row in grid for panel in row]
    caption = f"Latency is that of successful operations.{curves.hollow_sentence(panels)}"
    chart = _chart(view, rows, "Tail latency by client site", caption, panels)
    return replace(chart, columns=len(grid[0]), panel_height=0 if has_rows else 1.1) if has_site_panels else chart


def site_slo(view: View) -> Chart:
    """The share of each site's operations that succeeded within the SLO."""
    rows = {member.run: _rows(member) for member in view.study}
    panels = [replace(panel, has_zero=False) for panel in _panels(view, rows, ALL, "within_slo_ratio", view.slo_label)]
    if not any(panel.has_values for panel in panels):
        raise NothingToDrawError("no operation was offered after the warm-up")
    caption = f"The share of each site's operations that succeeded{view.slo_clause}."
    return _chart(view, rows, "SLO attainment by client site", caption, panels)


def _chart(view: View, rows: Mapping[Run, _Rows], title: str, caption: str, panels: list[Panel]) -> Chart:
    chart = view.chart(title, caption, panels)
    if len(_sites(rows)) == 1:
        chart = replace(chart, degenerate="all clients are at one site")
    return chart if view.by and view.x else replace(chart, legend_title="client site")


def _rows(member: Member) -> _Rows:
    """From the summary, which is weighted and has every operation even if `latency.csv` is a sample."""
    run, summary = member.run, member.run.manifest.summary
    rows = (
        summary.get("operations", []) if summary else [vars(line) | dict(line.latencies) for line in Totals(run).lines]
    )
    return {
        (str(row["site"]), str(row["operation"])): {
            "p99_ms": row.get("p99_ms"),
            "success_ratio": row["ok"] / row["offered"],
            "within_slo_ratio": row["good"] / row["offered"] if member.is_judged else None,
        }
        for row in rows
        if row["site"] != ALL and row["offered"]
    }


def _sites(rows: Mapping[Run, _Rows]) -> dict[str, int]:
    """The sites with clients, and their series numbers."""
    named = dict.fromkeys(site for own in rows.values() for site, _ in own)
    if not named:
        raise NothingToDrawError("no operation was recorded by site", is_expected=True)
    numbers = palette.site_numbers(rows)
    for site in named:
        numbers.setdefault(site, max(numbers.values(), default=-1) + 1)
    order = dict.fromkeys([*next(iter(rows)).site_numbers, *named])
    return {site: numbers[site] for site in order if site in named}


def _panels(view: View, rows: Mapping[Run, _Rows], operation: str, metric: str, label: str) -> list[Panel]:
    """A panel for each site if the runs differ on two axes; otherwise one panel, with the sites as its series."""

    def series(name: str, number: int, site: str, parts: Mapping[float, Study]) -> Series:
        def values(part: Study, key: str) -> list[float]:
            return [one for run in part.runs if (one := rows[run].get((site, operation), {}).get(key)) is not None]

        factor = 1 if metric == "p99_ms" else 100
        found = [values(part, metric) for part in parts.values()]
        means = [interval(own, bounds_of(metric)).scaled(factor) if own else None for own in found]
        shares = [values(part, "success_ratio") for part in parts.values() if metric == "p99_ms"]
        hollow = [sum(own) < curves.COMPLETE * len(own) for own in shares]
        return replace(Series.of(name, "points", list(parts), means, number), hollow=hollow)

    sites, along = _sites(rows), view.along(view.x or view.by)
    if not (view.by and view.x):
        parts = along.parts(view.study)
        own = [
            replace(series(site, number, site, parts), colour=palette.site(number)) for site, number in sites.items()
        ]
        return [along.panel(label, label, own)]
    groups = [(group, along.parts(group.study)) for group in view.groups]
    return [
        along.panel(site, label, [series(group.name, group.number, site, parts) for group, parts in groups])
        for site in sites
    ]
