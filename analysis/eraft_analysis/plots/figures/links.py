"""Whether the links were what the run says: configured and measured delay of each, and how far the two are apart."""

from __future__ import annotations

from functools import partial

import numpy as np
import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.ticker import FixedLocator, FuncFormatter, MaxNLocator, NullLocator

from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.figures.windows import log_milliseconds
from eraft_analysis.traces.run import Run

NAME = "links"
TITLE = "Links: configured and measured delay"

#: A verdict's colour and mark; both differ, so that print in grey still tells them apart.
_LOOKS = {
    "ok": (theme.BLUE, "o"),
    "late": (theme.VERMILLION, "^"),
    "early": (theme.ORANGE, "v"),
    "lossy": (theme.PURPLE, "X"),
    "leaky": (theme.BLACK, "P"),
    "repeating": (theme.SKY, "p"),
    "disordered": (theme.SKY, "*"),
    "slow": (theme.GREEN, "s"),
    "fast": (theme.GREEN, "D"),
    "unchecked": (theme.GREY, "."),
}
#: The maximum number of deviating links that are named.
_MOST_NAMED = 3
#: Errors up to this many microseconds are drawn to scale, larger ones logarithmically.
_TO_SCALE = 100.0
_LABEL_SIZE = theme.SMALLEST_TEXT
#: A logarithmic axis has no zero: delays are drawn from this many milliseconds.
_LEAST_MS = 0.01


def draw(run: Run) -> Figure | None:
    """Draw a column of marks for each directed link; no figure at all for a run whose links were not verified."""
    rows = run.trace("links").sort(["delay_ms", "from", "to"])
    if rows.is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("links")]) if run.has("links") else None
    if rows["p50_ms"].is_null().all():
        return frame.without_data(run, TITLE, [f"no packet came through any of {len(rows)} links"])
    made = frame.figure(run, TITLE, height=4.4)
    above, below = made.subplots(2, 1, sharex=True, gridspec_kw={"height_ratios": [1, 1]})
    places = np.arange(1, len(rows) + 1)
    configured = np.maximum(rows["delay_ms"].to_numpy(), _LEAST_MS)
    step: theme.LineLook = {"color": theme.BLACK, "linewidth": 0.8}
    above.hlines(configured, places - 0.5, places + 0.5, gid="configured", **step)
    _marks(above, rows, rows["p50_ms"].clip(_LEAST_MS), rows["p99_ms"].clip(_LEAST_MS))
    log_milliseconds(above)
    above.set_ylim(top=above.get_ylim()[1] * 2)
    _name_delays(above, rows)
    above.set_ylabel("One-way delay (ms)")
    frame.panel_title(above, f"delay of links: {verdict_text(rows)}")
    below.axhline(0, **step)
    _marks(below, rows, rows["error_p50_us"], rows["error_p99_us"])
    _error_axis(below, rows)
    frame.panel_title(below, "error: measured minus modelled delay")
    below.set_xlim(0.3, len(rows) + 0.7)
    below.xaxis.set_major_locator(MaxNLocator(nbins=6 if frame.is_narrow() else 12, integer=True, min_n_ticks=1))
    below.set_xlabel("\n".join(["Directed links, by configured delay", *_exceptions(rows)]))
    for panel in (above, below):
        panel.grid(axis="x", visible=False)
    frame.legend(made, [Line2D([], [], label="configured", **step), *_handles(rows)], "Delay and verdict")
    made.align_ylabels([above, below])
    return made


def verdict_text(rows: pl.DataFrame) -> str:
    """How many links were what the run says, and what the others were, such as `18 of 20 ok, 1 late, 1 slow`."""
    counts = [(name, (rows["verdict"] == name).sum()) for name in _LOOKS if name != "ok"]
    others = [f"{count} {name}" for name, count in counts if count]
    return ", ".join([f"{(rows['verdict'] == 'ok').sum()} of {len(rows)} ok", *others])


def _marks(panel: Axes, rows: pl.DataFrame, middles: pl.Series, tails: pl.Series) -> None:
    """Draw a full mark at each link's median and an open one at its 99th percentile, with a line between them."""
    usual = float(np.clip(240 / len(rows), 1.6, 4.5))
    for verdict, (colour, marker) in _LOOKS.items():
        chosen = (rows["verdict"] == verdict).to_numpy() & middles.is_not_null().to_numpy()
        if not chosen.any():
            continue
        places = np.flatnonzero(chosen) + 1
        low, high = middles.to_numpy()[chosen], tails.to_numpy()[chosen]
        # What is wrong must be seen among hundreds of links that are right.
        size = usual if verdict == "ok" else 4.5
        panel.vlines(places, low, high, color=colour, linewidth=size / 6, alpha=0.6)
        style: theme.LineLook = {
            "color": colour,
            "marker": marker,
            "linestyle": "",
            "markersize": size,
            "markeredgewidth": 0.7,
        }
        panel.plot(places, high, markerfacecolor="white", gid="p99", **style)
        panel.plot(places, low, gid=f"links-{verdict}", **style)


def _name_delays(panel: Axes, rows: pl.DataFrame) -> None:
    """Write each configured delay over the links that have it, where they are enough to make room for it."""
    start = 0.5
    for delay, count in rows.group_by("delay_ms", maintain_order=True).len().iter_rows():
        text = f"{delay:,.3g} ms"
        tallest = rows.filter(pl.col("delay_ms") == delay)["p99_ms"].quantile(0.5, "linear") or delay
        if frame.text_width(text, _LABEL_SIZE) + 0.08 < count / len(rows) * frame.panel_width():
            place = (start + count / 2, max(delay, tallest, _LEAST_MS))
            panel.annotate(
                text,
                place,
                xytext=(0, 4),
                textcoords="offset points",
                ha="center",
                va="bottom",
                fontsize=frame.scaled(_LABEL_SIZE),
                gid="delay",
            )
        start += count


def _error_axis(panel: Axes, rows: pl.DataFrame) -> None:
    """Make an axis in microseconds that shows small errors to scale, and has room for links that are far off."""
    values = [value for name in ("error_p50_us", "error_p99_us") for value in rows[name].drop_nulls()]
    low, high = min([0.0, *values]), max([1.0, *values])
    if high > 5 * _TO_SCALE or low < -5 * _TO_SCALE:
        panel.set_yscale("symlog", linthresh=_TO_SCALE, linscale=1.5)
        # The range may end before the next power of ten: steps between them show that the axis is not to scale there.
        steps = (1, 2, 5) if max(high, -low) < 30 * _TO_SCALE else (1,)
        tens = [sign * step * _TO_SCALE * 10**power for power in range(8) for step in steps for sign in (-1, 1)]
        halves = [-_TO_SCALE / 2, 0, _TO_SCALE / 2]
        panel.yaxis.set_major_locator(FixedLocator([tick for tick in (*halves, *tens) if low * 2 <= tick <= high * 2]))
        panel.yaxis.set_minor_locator(NullLocator())
        panel.set_ylim(low * 1.6 if low < -_TO_SCALE else min(low, -_TO_SCALE / 5), high * 1.6)
    else:
        room = 0.08 * (high - low)
        panel.set_ylim(low - room, high + room)
    panel.yaxis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:,.10g}".replace("-", "−")))
    panel.set_ylabel("Error (µs)")


def _handles(rows: pl.DataFrame) -> list[Line2D]:
    mark = partial(Line2D, [], [], color=theme.GREY, marker="o", linestyle="", markersize=4, markeredgewidth=0.7)
    drawn = set(rows.filter(pl.col("p50_ms").is_not_null())["verdict"])
    present = [(name, look) for name, look in _LOOKS.items() if name in drawn]
    handles = [mark(color=colour, marker=marker, label=f"link {name}") for name, (colour, marker) in present]
    return [
        *handles,
        mark(label="full: p50"),
        mark(label="open: p99", markerfacecolor="white"),
    ]


def _exceptions(rows: pl.DataFrame) -> list[str]:
    """A line for each of the first links that were not as configured, by its place on the axis."""
    wrong = rows.with_row_index("place", 1).filter(~pl.col("verdict").is_in(["ok", "unchecked"]))
    lines = []
    for row in wrong.head(_MOST_NAMED).iter_rows(named=True):
        reason = f" ({row['detail']})" if row["detail"] else ""
        line = f"{row['place']}: {row['from']} to {row['to']} {row['verdict']}{reason}"
        lines.append(frame.shorten(line, theme.WIDTH - 1.4, 8))
    if len(wrong) > _MOST_NAMED:
        lines.append(f"and {len(wrong) - _MOST_NAMED} more that were not as configured")
    return lines
