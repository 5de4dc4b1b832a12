"""Figures over the run's time: their axis, and the faults and elections marked on every panel.

Above the panels runs a strip that names each fault next to its bar; the panels carry the same faults as tints.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.ticker import MaxNLocator

from eraft_analysis.plots import boxes, frame, palette, theme
from eraft_analysis.traces.run import Run

_LANE = 0.16
#: Faults that do not fit in this many lanes share one more, without names.
_MOST_LANES = 5
_MOST_ELECTION_LINES = 30
_LABEL_SIZE = theme.SMALLEST_TEXT


@dataclass(frozen=True)
class Clock:
    """The unit of a time axis, chosen by the run's length."""

    unit: str
    seconds: float

    @classmethod
    def of(cls, duration: float) -> Clock:
        """Choose the unit for a run of the given duration."""
        for unit, size, least in (("days", 86400.0, 4), ("hours", 3600.0, 3), ("min", 60.0, 20)):
            if duration >= size * least:
                return cls(unit, size)
        return cls("s", 1.0)

    @property
    def steps(self) -> list[float]:
        """What ticks may be apart, times a power of ten."""
        return [1, 2, 5, 10] if self.unit in ("s", "days") else [1, 2, 3, 6, 10]

    @property
    def label(self) -> str:
        """The label of the axis."""
        return f"Time since the start of the run ({self.unit})"


@dataclass
class Timeline:
    """A figure whose panels share one time axis; draw in units of `clock`."""

    figure: Figure
    panels: list[Axes]
    strip: Axes | None
    clock: Clock
    handles: list[Artist]

    def finish(self, handles: Sequence[Artist] = (), title: str = "") -> Figure:
        """Add the legend: the given series, which `title` names, then the events."""
        frame.legend(self.figure, [*handles, *self.handles], legend_title(title, self.handles))
        self.figure.align_ylabels(self.panels)
        return self.figure


def legend_title(series: str, events: Sequence[Artist]) -> str:
    """The title of a legend of series, events or both."""
    return f"{series} and events" if series and events else series or "Events"


def timeline(
    run: Run, title: str, heights: Sequence[float], tinted: bool = True, rows_of_text: Sequence[int] = ()
) -> Timeline:
    """Make a figure with a panel of each height, in inches, under a strip of events when the run has any.

    `rows_of_text` has the indices of the panels that need their full height in every style.
    """
    clock = Clock.of(run.shown)
    lanes = _lanes(run)
    if frame.is_narrow() or theme.current()[0].zoom > 1:
        # Height is scarce in a column and on a slide.
        heights = [height if number in rows_of_text else 0.7 * height for number, height in enumerate(heights)]
    depth = 1 + max((lane for lane, _, _ in lanes), default=-1)
    has_strip = depth > 0 or bool(run.elections)
    rows = depth + (1 if run.elections else 0)
    ratios = [*([rows * _LANE + 0.08] if has_strip else []), *heights]
    made = frame.figure(run, title, height=sum(ratios) + 0.22 * len(heights) + 1.05)
    axes = made.subplots(len(ratios), 1, sharex=True, squeeze=False, gridspec_kw={"height_ratios": ratios})[:, 0]
    strip, panels = (axes[0], list(axes[1:])) if has_strip else (None, list(axes))
    panels[-1].set_xlim(run.start / clock.seconds, run.duration / clock.seconds)
    panels[-1].set_xlabel(clock.label + sampled_text(run))
    panels[-1].xaxis.set_major_locator(
        MaxNLocator(nbins=7 if frame.is_narrow() else 13, steps=clock.steps, min_n_ticks=4)
    )
    if strip is not None:
        _draw_strip(strip, run, clock, lanes, rows)
    if tinted:
        for panel in panels:
            tint(panel, run, clock)
    else:
        # Among bars, a shaded time would pass for one of them.
        _mark_warm_up(strip or panels[0], run, clock)
    return Timeline(made, panels, strip, clock, event_handles(run, tinted))


def sampled_text(run: Run) -> str:
    """What an axis of time says of a sampled run; nothing of others."""
    if not run.is_sampled:
        return ""
    share = 1 - run.segments.skipped_between(run.start, run.duration) / run.shown
    return f"; estimated from the {_percent(share)} % that was simulated" if share else "; estimated"


def _percent(share: float) -> str:
    return f"{float(f'{100 * share:.2g}'):g}"


def time_span(length: float) -> str:
    """A length of time in the largest unit that it has a whole number of: `6 h`, `90 s`."""
    for unit, size in (("d", 86400), ("h", 3600), ("min", 60)):
        if length % size == 0:
            return f"{length / size:g} {unit}"
    return f"{length:g} s"


def _mark_warm_up(panel: Axes, run: Run, clock: Clock) -> None:
    if run.warm_up:
        start, end = (time / clock.seconds for time in run.warm_up)
        panel.axvspan(start, end, zorder=0.1, gid="warm-up", **palette.WARM_UP)


def tint(panel: Axes, run: Run, clock: Clock) -> None:
    """Shade the warm-up and each fault that lasted, and draw a line at each other fault and at each election."""
    _mark_warm_up(panel, run, clock)
    for kind in _kinds(run):
        faults = [fault for fault in run.faults if fault.kind == kind]
        boxes.shade(
            panel,
            [(fault.start / clock.seconds, fault.end / clock.seconds) for fault in faults if fault.end is not None],
            facecolor=(palette.FAULT, 0.12),
            edgecolor=(palette.FAULT, 0.35),
            hatch=palette.fault_hatch(kind),
            linewidth=0,
            zorder=0.5,
            gid="fault-span",
        )
        if instants := [fault.start / clock.seconds for fault in faults if fault.end is None]:
            lines = LineCollection([[(at, 0), (at, 1)] for at in instants], transform=panel.get_xaxis_transform())
            lines.set(color=palette.FAULT, linewidth=0.9, linestyle=":", gid="fault-instant", label=f"fault: {kind}")
            panel.add_collection(lines, autolim=False)
    if len(run.elections) <= _MOST_ELECTION_LINES:
        for election in run.elections:
            panel.axvline(election.won / clock.seconds, color=theme.BLACK, linewidth=0.7, dashes=(3, 2), gid="election")


def event_handles(run: Run, tinted: bool = True) -> list[Artist]:
    """The legend's entries for the warm-up, the faults and the elections of a run."""
    handles: list[Artist] = [Patch(label="warm-up", **palette.WARM_UP)] if run.warm_up else []
    for kind in _kinds(run):
        colour, hatch = palette.FAULT, palette.fault_hatch(kind)
        if all(fault.end is None for fault in run.faults if fault.kind == kind):
            handles.append(
                Line2D([], [], color=colour, linewidth=0.9, linestyle=":", marker="|", label=f"fault: {kind}")
            )
            continue
        handles.append(
            Patch(facecolor=(colour, 0.25), edgecolor=(colour, 0.7), hatch=hatch, linewidth=0.4, label=f"fault: {kind}")
        )
    if run.elections:
        has_lines = tinted and len(run.elections) <= _MOST_ELECTION_LINES
        handles.append(
            Line2D(
                [],
                [],
                color=theme.BLACK,
                linestyle="--" if has_lines else "",
                linewidth=0.7,
                marker="v",
                markersize=3.5,
                label="election won",
            )
        )
    return handles


def _kinds(run: Run) -> list[str]:
    return list(dict.fromkeys(fault.kind for fault in run.faults))


def _lanes(run: Run) -> list[tuple[int, str, str]]:
    """The lane, the name and the name's alignment of each fault, so that no bars or names overlap.

    A name goes to the right of its bar, or to the left where the run's end is too near.
    """
    scale = run.shown / frame.panel_width()
    ends: list[float] = []
    placed = []
    for fault in run.faults:
        end = fault.end if fault.end is not None else fault.start
        bar_from, bar_to = min(fault.start, run.duration), min(end, run.duration)
        room = (max(bar_from - run.start, run.duration - bar_to) / scale - 0.11) / 1.08
        # A bar that leaves no space on either side has its name on it.
        is_inside = room < min(0.8, frame.text_width(fault.label, _LABEL_SIZE))
        if is_inside:
            room = (bar_to - bar_from) / scale - 0.1
        label = frame.shorten(fault.label, min(2.6, room), _LABEL_SIZE)
        width = (frame.text_width(label, _LABEL_SIZE) * 1.08 + 0.1) * scale
        align = "center" if is_inside else "left" if bar_to + width <= run.duration else "right"
        start, stop = bar_from - width * (align == "right"), bar_to + width * (align == "left")
        lane = next((number for number, busy in enumerate(ends) if busy <= start), None)
        if lane is None:
            if len(ends) == _MOST_LANES:
                placed.append((_MOST_LANES, "", align))
                continue
            lane = len(ends)
            ends.append(0.0)
        ends[lane] = stop + 0.04 * scale
        placed.append((lane, label, align))
    return placed


def _draw_strip(strip: Axes, run: Run, clock: Clock, lanes: list[tuple[int, str, str]], rows: int) -> None:
    strip.set_ylim(rows, 0)
    strip.set_yticks([])
    strip.grid(False)
    strip.tick_params(axis="x", bottom=False, labelbottom=False)
    for side in ("left", "bottom"):
        strip.spines[side].set_visible(False)
    pad = 0.05 * run.shown / clock.seconds / frame.panel_width()
    bars: dict[str, list[boxes.Box]] = {}
    instants: list[tuple[float, float]] = []
    for fault, (lane, label, align) in zip(run.faults, lanes, strict=True):
        start, middle = fault.start / clock.seconds, lane + 0.5
        end = min(fault.end if fault.end is not None else fault.start, run.duration) / clock.seconds
        if fault.end is None:
            instants.append((start, middle))
        else:
            bars.setdefault(fault.kind, []).append((start, lane + 0.18, end, lane + 0.82))
        if label:
            place = {"left": end + pad, "center": (start + end) / 2, "right": start - pad}[align]
            strip.text(
                place,
                middle,
                label,
                ha=align,
                va="center_baseline",
                fontsize=frame.scaled(_LABEL_SIZE),
                gid="fault-label",
            )
    for kind, extents in bars.items():
        look: theme.FillLook = {"facecolor": (palette.FAULT, 0.25), "edgecolor": (palette.FAULT, 0.7), "linewidth": 0.4}
        boxes.draw(strip, extents, hatch=palette.fault_hatch(kind), gid="fault-bar", **look)
    if instants:
        strip.plot(*zip(*instants, strict=True), "|", color=palette.FAULT, markersize=7, markeredgewidth=1.6)
    if run.elections:
        times = [election.won / clock.seconds for election in run.elections]
        strip.plot(times, [rows - 0.5] * len(times), "v", color=theme.BLACK, markersize=4, clip_on=False, gid="won")
