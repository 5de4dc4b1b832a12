"""Who led when, and how long each group was without a leader."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Patch
from matplotlib.ticker import FuncFormatter

from eraft_analysis.plots import boxes, frame, palette, theme
from eraft_analysis.plots.timeline import Clock, timeline
from eraft_analysis.traces.run import Election, Run
from eraft_analysis.traces.schema import UNKNOWN

NAME = "elections"
TITLE = "Leaders, elections and leaderless time"

#: More rows than this are not told apart; those that led longest are shown.
_MOST_ROWS = 16
_ROW = 0.2
#: How much wider node names are than other axis labels, in inches.
_ROW_LABELS = 0.35
#: The space around an election's caption, in inches.
_CAPTION_PAD = 0.14
_LABEL_SIZE = theme.SMALLEST_TEXT


@dataclass(frozen=True)
class _Reign:
    """A time under one leader, from its election to its loss."""

    row: str
    site: str
    term: int
    start: float
    end: float


def draw(run: Run) -> Figure | None:
    """Draw a bar per reign above, and a bar per election as long as the leaderless time before it below."""
    elections = run.elections
    reigns = _reigns(run)
    if not reigns:
        is_expected = run.is_excerpt or run.has_only_operations
        return None if is_expected else frame.without_data(run, TITLE, [run.why_empty("elections")])
    rows = _rows(reigns)
    sites = list(dict.fromkeys([*run.sites, *(reign.site for reign in reigns)]))
    sites = [site for site in sites if any(reign.site == site for reign in reigns)]
    heights = [max(0.75, _ROW * len(rows) + 0.15), *([1.35] if elections else [])]
    made = timeline(run, TITLE, heights, tinted=False, rows_of_text=[0])
    above = made.panels[0]
    colours = dict.fromkeys(sites, palette.ROLES["leader"]) | {s: palette.site(n) for s, n in run.site_numbers.items()}
    clock = made.clock
    bars: dict[str, list[boxes.Box]] = {}
    for reign in reigns:
        if reign.row not in rows:
            continue
        place = rows.index(reign.row)
        start, end = reign.start / clock.seconds, reign.end / clock.seconds
        bars.setdefault(reign.site, []).append((start, place - 0.36, end, place + 0.36))
        _inside(above, reign, place, run, clock)
    for site, extents in bars.items():
        boxes.draw(above, extents, facecolor=(colours[site], 0.75), linewidth=0, gid="reign")
    leaderless = [
        (election.lost / clock.seconds, (election.lost + election.leaderless_ms / 1000) / clock.seconds)
        for election in elections
        if election.leaderless_ms > 0
    ]
    boxes.shade(above, leaderless, facecolor=(theme.BLACK, 0.35), linewidth=0, zorder=0.6, gid="leaderless")
    above.set_yticks(range(len(rows)), rows)
    above.set_ylim(len(rows) - 0.4, -0.6)
    above.tick_params(axis="y", length=0)
    above.grid(axis="y", visible=False)
    title = "leader" if len({reign.group for reign in run.reigns}) == 1 else "leader by group"
    count = len({reign.row for reign in reigns})
    frame.panel_title(above, title if count == len(rows) else f"{title}: {len(rows)} of {count:,}")
    handles = [Patch(facecolor=(colours[site], 0.75), label=palette.leader_label(site)) for site in sites]
    if elections:
        _leaderless(made.panels[1], run, clock)
        handles.append(Patch(facecolor=(theme.BLACK, 0.35), label="no leader"))
    return made.finish(handles, "Leaders")


def _reigns(run: Run) -> list[_Reign]:
    """The reigns of all groups; a row is a node, or a group when there are several."""
    has_groups = len({reign.group for reign in run.reigns}) > 1
    return [
        _Reign(reign.group if has_groups else reign.leader, reign.site, reign.term, reign.start, reign.end)
        for reign in sorted(run.reigns, key=lambda reign: reign.group)
    ]


def _rows(reigns: list[_Reign]) -> list[str]:
    """The rows of the upper panel by name; only those with the longest time in office when there are too many."""
    time: dict[str, float] = {}
    for reign in reigns:
        time[reign.row] = time.get(reign.row, 0.0) + reign.end - reign.start
    longest = sorted(time, key=lambda row: (-time[row], row))[:_MOST_ROWS]
    return sorted(longest)


def _inside(panel: Axes, reign: _Reign, place: int, run: Run, clock: Clock) -> None:
    """Write the term into a reign's bar when it fits."""
    text = f"term {reign.term}"
    room = (reign.end - reign.start) / run.shown * (frame.panel_width() - _ROW_LABELS) - 0.1
    if reign.term and room > 0 and frame.text_width(text, _LABEL_SIZE) < room:
        middle = (reign.start + reign.end) / 2 / clock.seconds
        label = panel.text(
            middle, place, text, ha="center", va="center_baseline", fontsize=frame.scaled(_LABEL_SIZE), gid="term"
        )
        if reign.site not in run.site_numbers:
            label.set_color("white")


def _leaderless(panel: Axes, run: Run, clock: Clock) -> None:
    """Draw a stem per election, as high as the time without a leader before it, and name those with room for it."""
    elections = run.elections
    times = [election.won / clock.seconds for election in elections]
    lengths = [election.leaderless_ms for election in elections]
    panel.vlines(times, 0, lengths, color=palette.FAULT, linewidth=1.8, gid="leaderless-stem")
    panel.plot(times, lengths, "o", color=palette.FAULT, markersize=3)
    panel.set_ylim(0, max(max(lengths) * 1.28, 1.0))
    panel.yaxis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:,.10g}"))
    panel.set_ylabel("Leaderless (ms)")
    frame.panel_title(panel, "leaderless time before each election")
    for number, side in _captions([election.won - run.start for election in elections], elections, run.shown).items():
        panel.annotate(
            _caption(elections[number]),
            (times[number], lengths[number]),
            xytext=(4 * side, 0),
            textcoords="offset points",
            ha="left" if side > 0 else "right",
            va="bottom" if lengths[number] < panel.get_ylim()[1] * 0.25 else "center",
            fontsize=frame.scaled(_LABEL_SIZE),
            linespacing=1.15,
            gid="election-label",
        )


def _captions(won: Sequence[float], elections: Sequence[Election], duration: float) -> dict[int, int]:
    """Choose which elections are named, and on which side of their stem: 1 is right, -1 left.

    The longest leaderless times come first; a name may not reach over another stem, another name or an edge.
    """
    seconds = duration / (frame.panel_width() - _ROW_LABELS)
    chosen: dict[int, int] = {}
    taken: list[tuple[float, float]] = []
    # The edges are the neighbours of the first and the last stem.
    gaps = np.diff([0, *won, duration])
    for number in sorted(range(len(elections)), key=lambda number: (-elections[number].leaderless_ms, number)):
        room = {1: gaps[number + 1], -1: gaps[number]}
        # Measuring a text is slow, and of many elections few have any room.
        if max(room.values()) < _CAPTION_PAD * seconds:
            continue
        width = (frame.text_width(_caption(elections[number]), _LABEL_SIZE) * 1.08 + _CAPTION_PAD) * seconds
        for side in (1, -1):
            if width >= room[side]:
                continue
            start, stop = sorted((won[number], won[number] + side * width))
            if all(stop <= other_start or start >= other_stop for other_start, other_stop in taken):
                chosen[number] = side
                taken.append((start, stop))
                break
    return chosen


def _caption(election: Election) -> str:
    """Say what made an election, how long it took, and how many rounds when more than one."""
    rounds = f", {election.rounds} rounds" if election.rounds > 1 else ""
    known = [f"term {election.term}"] * bool(election.term) + [election.trigger] * (election.trigger != UNKNOWN)
    return f"{election.leaderless_ms:,.0f} ms{rounds}\n{', '.join(known)}".rstrip()
