"""Runs of one spec side by side, such as simulated, local and netns ones: a table, and one figure over the other.

Runs that differ only in their seeds are pooled. Across worlds, latencies are compared for the spans in which the same
sites led and the same faults were at work.
"""

from __future__ import annotations

import csv
import io
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from matplotlib.artist import Artist
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import account, frame, palette, theme
from eraft_analysis.plots.figures.windows import log_numbers
from eraft_analysis.plots.markup import plain
from eraft_analysis.results.comparison import Comparison, Pool, rows
from eraft_analysis.results.wording import origin_among, with_origin
from eraft_analysis.traces.cells import escaped
from eraft_analysis.traces.remarks import Code

_NOTHING = "-"
#: How the pools' lines differ. Where worlds agree, the first shows as a pale band under the others.
_TWO: tuple[dict[str, Any], ...] = ({"linestyle": "-"}, {"linestyle": "--"})
_MORE: tuple[dict[str, Any], ...] = (
    {"linestyle": "-", "linewidth": 3.6, "alpha": 0.35},
    {"linestyle": "-", "linewidth": 0.9},
    {"linestyle": (0, (3, 1.5)), "linewidth": 1.3},
    {"linestyle": (0, (1, 1)), "linewidth": 1.3},
)


def as_text(compared: Sequence[Comparison]) -> str:
    """Give the table for people, with a ratio after each pool but the first, and what was compared, for each spec."""
    blocks = [
        "\n".join([*_lines(comparison, is_named=len(compared) > 1), *account.account(comparison)])
        for comparison in compared
    ]
    pools = compared[0].pools
    are_two = len(compared) == 1 and [len(pool.runs) for pool in pools] == [1, 1]
    ratio = "ratio is the second run over the first"
    if not are_two:
        ratio = f"ratios are to {pools[0].name}; times without a leader are means over runs [95 % interval]"
    # No code tells what these remarks mean for a comparison, so that is left to the reader.
    runs = {run.path: run for comparison in compared for run in comparison.runs}
    notes = [
        f"{path}: {plain(text)}" for path, run in runs.items() for text in run.manifest.remarks_with(Code.UNCLASSIFIED)
    ]
    return "\n".join(["\n\n".join(blocks), f"{ratio}; successful operations in the compared spans", *notes])


def write_csv(compared: Sequence[Comparison], path: Path) -> None:
    """Write the table as CSV: a row for each number."""
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    writer.writerow(["spec", "measure", "operation", "site", "world", "runs", "value_ms", "ratio", "compared_s"])
    for comparison in compared:
        for row in rows(comparison):
            for number, (pool, value) in enumerate(zip(comparison.pools, row.values, strict=True)):
                ratio = row.ratio(number)
                numbers = ["" if value is None else f"{value:.3f}", "" if ratio is None else f"{ratio:.6f}"]
                place = [comparison.spec, row.measure, row.operation, row.site, pool.name, len(pool.runs)]
                # Elections are compared whole.
                seconds = f"{sum(map(comparison.compared, comparison.places(number))):.6f}" if row.operation else ""
                writer.writerow([*(escaped(str(cell)) for cell in place), *numbers, seconds])
    result_folder.write(path, text.getvalue())


def draw_comparisons(
    compared: Sequence[Comparison], out: Path, formats: Sequence[str], style: theme.Style = theme.SCREEN
) -> list[Path]:
    """Draw the distributions of latency, a figure for each spec; returns the files."""
    with theme.applied(style):
        figures = {"comparison" + f"-{each.spec}" * (len(compared) > 1): figure(each) for each in compared}
        return theme.publish(figures, out, formats)


def figure(comparison: Comparison) -> Figure:
    """Make the figure: a panel for each operation, a colour and marker for each site, a dash for each pool."""
    pools, operations = comparison.pools, comparison.operations
    title = _title(comparison)
    if not comparison.has_latencies:
        comparison = replace(comparison, is_matched=False)
        title = "Latency of the whole runs, which never had the same leaders and faults"
    if not comparison.has_latencies:
        names = " and ".join(str(run.path) for run in comparison.runs)
        raise AnalysisError(f"{names}: nothing to draw: their latency.csv files share no kind of successful operation")
    made = frame.titled(title, "", height=3.9 + 0.2 * len(comparison.runs))
    above, below = made.subfigures(2, 1, height_ratios=[0.2 * len(comparison.runs) + 0.55, 2.9], squeeze=False).flat
    account.strip(above.subplots(), comparison)
    panels = below.subplots(1, len(operations), sharey=True, squeeze=False)[0]
    colours = account.site_colours(comparison)
    looks: dict[str, theme.LineLook] = {
        site: {"color": colour, "marker": theme.marker(number), "markersize": 3.5}
        for number, (site, colour) in enumerate(colours.items())
    }
    styles = list(_TWO) if len(pools) == 2 else [_MORE[number % len(_MORE)] for number in range(len(pools))]
    limits = []
    drawn = set()
    for panel, operation in zip(panels, operations, strict=True):
        for number, style in enumerate(styles):
            for site, look in looks.items():
                ordered = comparison.weighted_latencies(number, operation, site).sort("latency_ms")
                if len(ordered):
                    drawn.add(site)
                    passed = ordered["weight"].cum_sum().to_numpy()
                    panel.step(
                        ordered["latency_ms"].to_numpy(),
                        passed / passed[-1],
                        where="post",
                        markevery=0.25,
                        **look,
                        **style,
                    )
        frame.panel_title(panel, operation)
        if not panel.has_data():
            frame.say_no_data(panel, "No operation to compare")
            continue
        slos = sorted({limit for run in comparison.runs if (limit := run.slo_ms(operation)) is not None})
        limits += [panel.axvline(limit, label="SLO" + "s" * (len(slos) > 1), **palette.SLO) for limit in slos]
        panel.set_xscale("log")
        log_numbers(panel.xaxis)
        panel.set_xlabel("Latency (ms)")
    panels[0].set_ylabel("Share of successes")
    origins = [origin_among(pool.runs, comparison.runs) for pool in pools]
    handles: list[Artist] = [
        Line2D([], [], label=f"at {site}", **look) for site, look in looks.items() if site in drawn
    ]
    # The strip above has the colours of the leaders' sites, which need not have clients.
    led = dict.fromkeys(reign.site for run in comparison.runs for reign in run.reigns)
    handles += [
        Patch(facecolor=(colours.get(site, palette.ROLES["leader"]), 0.85), label=palette.leader_label(site))
        for site in led
        if site not in drawn
    ]
    handles += [
        Line2D([], [], color=theme.GREY, label=with_origin(_column(pool), origin), **style)
        for pool, origin, style in zip(pools, origins, styles, strict=True)
    ]
    frame.legend(made, [*handles, *limits], "Client site and runs")
    return made


def _title(comparison: Comparison) -> str:
    runs = comparison.runs
    if len(runs) == 2 and runs[0].manifest.label != runs[1].manifest.label:
        return f"Latency: {' and '.join(run.manifest.label for run in runs)}"
    return f"Latency: {comparison.spec}, {len(runs)} runs"


def _column(pool: Pool) -> str:
    return pool.name if len(pool.runs) == 1 else f"{pool.name} ({len(pool.runs)} runs)"


def _lines(comparison: Comparison, is_named: bool) -> list[str]:
    """Align the table of one spec: labels to the left, numbers to the right."""
    first, *others = [_column(pool) for pool in comparison.pools]
    cells = [[comparison.spec if is_named else "what", first, *(cell for name in others for cell in (name, "ratio"))]]
    for row in rows(comparison):
        numbers = [_NOTHING if value is None else f"{value:,.1f}" for value in row.values]
        numbers = [
            f"{number} [{mean.low:,.1f}, {mean.high:,.1f}]" if mean and mean.half else number
            for number, mean in zip(numbers, row.intervals or [None] * len(numbers), strict=True)
        ]
        ratios = [_NOTHING if (ratio := row.ratio(n)) is None else f"{ratio:.3f}" for n in range(len(numbers))]
        pairs = zip(numbers[1:], ratios[1:], strict=True)
        cells.append([row.label, numbers[0], *(cell for pair in pairs for cell in pair)])
    widths = [max(len(line[place]) for line in cells) for place in range(len(cells[0]))]
    return [
        "  ".join(
            [line[0].ljust(widths[0]), *(cell.rjust(width) for cell, width in zip(line[1:], widths[1:], strict=True))]
        )
        for line in cells
    ]
