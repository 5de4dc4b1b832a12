"""Draws a moment as a sequence diagram: time runs downwards, each node has a lane, each message is an arrow."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
import polars as pl
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.text import Text
from matplotlib.transforms import Bbox
from matplotlib.typing import LineStyleType

from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.sequence.frames import COLUMNS, SHOWN, Frame, frames
from eraft_analysis.plots.sequence.moments import Mark, Moment
from eraft_analysis.plots.sequence.thinning import thin
from eraft_analysis.traces.run import Run

HEIGHT = 5.2
_LABEL_SIZE = 7
#: More lanes than this cannot be told apart.
MOST_LANES = 9
#: The maximum number of omitted message types that are counted by name.
_MOST_COUNTED = 5
#: Where along its arrow a label may stand, best first.
_PLACES = (0.5, 0.35, 0.65, 0.22, 0.78)

#: Under a label, so that no line runs through it.
PAPER = {"facecolor": "white", "edgecolor": "none", "pad": 0.3}

_ANSWER = (0, (3, 1.2))
#: The colour and dash of each kind of message: a colour for what it is about, and dashes for answers.
_LOOKS: dict[str, tuple[str, LineStyleType]] = {
    "pre-vote-request": (theme.ORANGE, "-"),
    "pre-vote-response": (theme.ORANGE, _ANSWER),
    "vote-request": (theme.VERMILLION, "-"),
    "vote-response": (theme.VERMILLION, _ANSWER),
    "timeout-now": (theme.BLACK, "-"),
    "relay-append": (theme.GREEN, "-"),
    "append-entries": (theme.BLUE, "-"),
    "append-accepted": (theme.BLUE, _ANSWER),
    "append-rejected": (theme.BLACK, _ANSWER),
    "relay-notice": (theme.GREEN, _ANSWER),
    "carried-responses": (theme.GREEN, (0, (1, 1))),
    "heartbeat": (theme.PURPLE, "-"),
    "heartbeat-response": (theme.PURPLE, _ANSWER),
    "install-snapshot": (theme.SKY, "-"),
    "snapshot-received": (theme.SKY, _ANSWER),
    "enlistment": (theme.GREY, "-"),
    "enlistment-answer": (theme.GREY, _ANSWER),
    "request": (theme.BLACK, "-"),
    "reply": (theme.BLACK, (0, (1, 1))),
    "read-index-request": (theme.SKY, "-"),
    "read-index-response": (theme.SKY, _ANSWER),
    "lease-request": (theme.SKY, "-"),
    "lease-grant": (theme.SKY, _ANSWER),
    "invalidation": (theme.SKY, "-"),
    "invalidation-ack": (theme.SKY, _ANSWER),
    "lease-recall": (theme.SKY, "-"),
    "lease-release": (theme.SKY, _ANSWER),
    "quorum-read-request": (theme.ORANGE, "-"),
    "quorum-read-response": (theme.ORANGE, _ANSWER),
    "feed-request": (theme.GREY, (0, (1, 1))),
    "feed-entries": (theme.GREEN, "-"),
    "feed-snapshot": (theme.SKY, (0, (1, 1))),
    "feed-refusal": (theme.GREY, _ANSWER),
}
#: The look of any other kind, such as one that a variant of the protocol adds.
_OTHER: tuple[str, LineStyleType] = (theme.GREY, "-")
#: The marker on an arrow stands for its colour in greyscale.
_MARKERS = {colour: theme.marker(number) for number, colour in enumerate((*theme.PALETTE, theme.GREY))}


@dataclass(frozen=True)
class Lanes:
    """Where each node's lane is, and how a time in seconds becomes a height in the diagram."""

    places: dict[str, int]
    start: float
    unit: float

    #: How long a message is drawn that never arrived.
    usual: float

    def point(self, node: str, time: float) -> tuple[float, float]:
        """Give the position of a node at a time."""
        return self.places[node], (time - self.start) / self.unit

    def ends(self, message: Frame) -> tuple[tuple[float, float], tuple[float, float]]:
        """Give where an arrow begins and ends; one of a message that was lost ends on its way."""
        start = self.point(message.sender, message.sent)
        if message.arrived is not None:
            return start, self.point(message.receiver, message.arrived)
        x, y = self.point(message.receiver, message.sent + self.usual)
        return start, (start[0] + 0.75 * (x - start[0]), start[1] + 0.75 * (y - start[1]))


def draw(run: Run, title: str, moment: Moment) -> Figure:
    """Draw the messages that tell the moment's story, and say how many others there were."""
    rows = run.trace("wire", COLUMNS).filter(pl.col("sent_s").is_between(moment.start, moment.end))
    nodes = moment.nodes[:MOST_LANES]
    among = pl.col("from").is_in(nodes) & pl.col("to").is_in(nodes) & pl.col("message").is_in(SHOWN)
    if moment.group is not None:
        among &= pl.col("group") == moment.group
    shown = thin(frames(rows.filter(among).sort("sent_s", maintain_order=True)), [mark.at for mark in moment.marks])
    if not shown:
        return frame.without_data(run, title, [f"no messages {moment.title}"])
    made = frame.figure(run, title, height=HEIGHT)
    compose(made, moment, shown, _left_out(rows, shown))
    return made


def compose(
    made: Figure, moment: Moment, shown: Sequence[Frame], caption: str, bold: Sequence[Frame] = ()
) -> tuple[Axes, Lanes]:
    """Draw lanes, marks and messages into a figure; if some messages are `bold`, the others are faint."""
    nodes = moment.nodes[:MOST_LANES]
    panel = made.subplots()
    length = moment.end - moment.start
    unit, name = (1.0, "s") if length > 10 else (0.001, "ms")
    usual = float(np.median([one.arrived - one.sent for one in shown if one.arrived is not None] or [0.05 * length]))
    lanes = Lanes({node: place for place, node in enumerate(nodes)}, moment.start, unit, usual)
    _prepare(panel, moment, nodes, length / unit)
    panel.set_ylabel(f"Time since {moment.start:,.3f} s of the run ({name})")
    frame.panel_title(panel, moment.title, pad=7, has_labels=True)
    panel.set_xlabel(caption, fontsize=frame.scaled(7), color=theme.GREY)
    for node in nodes:
        _lane(panel, lanes, moment, node)
    labels = [label for mark in moment.marks if mark.node in nodes for label in [_mark(panel, lanes, mark)]]
    for message in shown:
        _arrow(panel, lanes, message, *((1.7, 1.0) if message in bold else (0.7, 0.45) if bold else (0.9, 1.0)))
    frame.legend(made, _handles(shown), "Message")
    # Labels follow their arrows, whose slopes are known once everything else has its place.
    FigureCanvasAgg(made).draw()
    _label(panel, lanes, bold or shown, labels)
    return panel, lanes


def _prepare(panel: Axes, moment: Moment, nodes: Sequence[str], height: float) -> None:
    panel.set_xlim(-0.5, len(nodes) - 0.5)
    panel.set_ylim(height, 0)
    room = (frame.full_width() - 0.8) / len(nodes) - 0.06
    names = [f"{node}\n{moment.roles.get(node, '')}" if moment.roles else node for node in nodes]
    is_turned = max(frame.text_width(name, _LABEL_SIZE) for name in names) > room
    panel.set_xticks(range(len(nodes)), names, fontsize=frame.scaled(_LABEL_SIZE), rotation=90 if is_turned else 0)
    panel.tick_params(axis="x", top=False, bottom=False, labeltop=True, labelbottom=False, pad=2)
    panel.grid(axis="x", visible=False)
    panel.spines["bottom"].set_visible(False)


def _lane(panel: Axes, lanes: Lanes, moment: Moment, node: str) -> None:
    """Draw a node's line through time: thick while it leads, dotted when it is gone."""
    edges = [moment.start, *(mark.at for mark in moment.marks if mark.node == node), moment.end]
    kinds = ["", *(mark.kind for mark in moment.marks if mark.node == node)]
    styles: dict[str, dict[str, Any]] = {"leads": {"linewidth": 3.0}, "gone": {"linestyle": (0, (1, 2))}}
    for kind, start, end in zip(kinds, edges[:-1], edges[1:], strict=True):
        x, y = zip(lanes.point(node, start), lanes.point(node, end), strict=True)
        style = {"color": theme.GREY, "linewidth": 0.8, "zorder": 1, **styles.get(kind, {})}
        panel.plot(x, y, gid="lane", **style)


def _mark(panel: Axes, lanes: Lanes, mark: Mark) -> Text:
    marker = {"gone": "X", "leads": "*"}.get(mark.kind, "o")
    place = lanes.point(mark.node, mark.at)
    colour = palette.FAULT if mark.kind == "gone" else theme.BLACK
    panel.plot(*place, marker, color=colour, markersize=6 if marker != "o" else 4, zorder=4, gid="mark")
    right = place[0] < (len(lanes.places) / 2 if frame.is_narrow() else len(lanes.places) - 1)
    # Above the first instant are the names of the lanes.
    is_below = place[1] < 0.05 * max(panel.get_ylim())
    return panel.annotate(
        mark.text,
        place,
        xytext=(frame.scaled(6 if right else -6), -1 if is_below else 1),
        textcoords="offset points",
        ha="left" if right else "right",
        va="top" if is_below else "bottom",
        fontsize=frame.scaled(_LABEL_SIZE),
        fontweight="bold",
        bbox=PAPER,
        zorder=5,
        gid="mark-label",
    )


def _arrow(panel: Axes, lanes: Lanes, message: Frame, width: float, alpha: float) -> None:
    """Draw a message from its sending to its arrival; one that was lost ends in a cross on its way."""
    colour, dash = _LOOKS.get(message.message, _OTHER)
    start, end = lanes.ends(message)
    marked = ((start[0] + 4 * end[0]) / 5, (start[1] + 4 * end[1]) / 5)
    panel.scatter(*marked, s=frame.scaled(3.5) ** 2, color=colour, marker=_MARKERS[colour], alpha=alpha, linewidth=0)
    if message.arrived is None:
        panel.plot(*end, "x", color=colour, markersize=5, markeredgewidth=1.4, alpha=alpha, zorder=3, gid="lost")
    arrow: dict[str, Any] = {
        "arrowstyle": "-" if message.arrived is None else "-|>",
        "color": colour,
        "linestyle": dash,
    }
    arrow |= {
        "linewidth": frame.scaled(width),
        "alpha": alpha,
        "mutation_scale": frame.scaled(6.5),
        "shrinkA": 0,
        "shrinkB": 0.5,
    }
    drawn = panel.annotate("", end, start, arrowprops=arrow, annotation_clip=False, zorder=2, gid="message")
    assert drawn.arrow_patch is not None
    drawn.arrow_patch.set(clip_on=True, clip_box=panel.bbox)


def _label(panel: Axes, lanes: Lanes, shown: Sequence[Frame], others: Sequence[Text]) -> None:
    """Write terms and rounds along arrows, once for all that a node sends at the same time, where there is room."""
    taken = [text.get_window_extent() for text in others]
    said = set()
    for message in shown:
        text = _words(message)
        wave = (message.sender, message.message, text)
        if not text or wave in said:
            continue
        start, end = lanes.ends(message)
        (x0, y0), (x1, y1) = panel.transData.transform([start, end])
        angle = np.degrees(np.arctan2(y1 - y0, x1 - x0))
        angle = angle - 180 if angle > 90 else angle + 180 if angle < -90 else angle
        label = panel.text(
            0,
            0,
            text,
            ha="center",
            va="center",
            rotation=angle,
            rotation_mode="anchor",
            fontsize=frame.scaled(_LABEL_SIZE),
            color=_LOOKS.get(message.message, _OTHER)[0],
            zorder=3,
            gid="message-label",
            bbox=PAPER,
        )
        for share in _PLACES:
            label.set_position((start[0] + share * (end[0] - start[0]), start[1] + share * (end[1] - start[1])))
            box = label.get_window_extent()
            if panel.bbox.containsx(box.x0) and panel.bbox.containsx(box.x1) and _is_free(box, taken, panel.bbox):
                taken.append(box)
                said.add(wave)
                break
        else:
            label.remove()


def _is_free(box: Bbox, taken: Sequence[Bbox], whole: Bbox) -> bool:
    return box.y0 > whole.y0 and box.y1 < whole.y1 and not any(box.overlaps(other) for other in taken)


def _words(message: Frame) -> str:
    """The term of what asks for votes, and the round of what a leader or a secretary sends."""
    if "vote" in message.message and message.message.endswith("request") and message.term is not None:
        return f"term {message.term}"
    if message.message in ("append-entries", "relay-append", "heartbeat") and message.round is not None:
        return f"round {message.round:,}"
    return ""


def _left_out(rows: pl.DataFrame, shown: Sequence[Frame]) -> str:
    """Count what is not drawn, by kind of message."""
    counts = dict(rows.group_by("message").len().iter_rows())
    for message in shown:
        counts[message.message] -= 1
    names = sorted((name for name, count in counts.items() if count > 0), key=lambda name: (-counts[name], name))
    total = sum(counts.values())
    if not total:
        return f"All {len(shown)} messages are drawn."
    parts = [f"{counts[name]:,} {name}" for name in names[:_MOST_COUNTED]]
    rest = sum(counts[name] for name in names[_MOST_COUNTED:])
    parts += [f"{rest:,} others"] if rest else []
    return f"Drawn: {len(shown)} of {len(rows):,} messages. Omitted as repeated or unrelated:\n{', '.join(parts)}"


def _handles(shown: Sequence[Frame]) -> list[Line2D]:
    present = {message.message for message in shown}
    handles = [
        Line2D([], [], color=colour, linestyle=dash, linewidth=1.2, marker=_MARKERS[colour], markersize=3, label=name)
        for name, (colour, dash) in _LOOKS.items()
        if name in present
    ]
    if any(message.arrived is None for message in shown):
        handles.append(Line2D([], [], color=theme.BLACK, marker="x", linestyle="", markersize=5, label="never arrived"))
    return handles
