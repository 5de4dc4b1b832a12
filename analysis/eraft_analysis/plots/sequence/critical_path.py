"""Draws the critical path that `eraft explain` found, among the other messages of that time."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from matplotlib.axes import Axes
from matplotlib.figure import Figure

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.sequence import diagram
from eraft_analysis.plots.sequence.frames import SHOWN, Frame
from eraft_analysis.plots.sequence.moments import Mark, Moment
from eraft_analysis.plots.sequence.thinning import thin
from eraft_analysis.traces.run import Run

#: A wait is labelled if it is this share of the whole.
_LABELLED_SHARE = 0.04
_MARGIN = 0.03


def write(run: Run, directory: Path, formats: Sequence[str], style: theme.Style = theme.SCREEN) -> list[Path]:
    """Draw the `explanation.json` of a directory into it; returns the files."""
    path = directory / "explanation.json"
    try:
        explanation = json.loads(path.read_text(encoding="utf-8"))
        with theme.applied(style), result_folder.draft(directory) as draft:
            return [directory / each.name for each in theme.save(draw(run, explanation), draft / "sequence", formats)]
    except OSError as error:
        raise AnalysisError(f"{error.filename or path}: {error.strerror}") from error
    except (ValueError, KeyError, TypeError) as error:
        raise AnalysisError(f"{path}: expected what eraft explain writes: {error!r}") from error


def draw(run: Run, explanation: Mapping[str, Any]) -> Figure:
    """Draw the path's messages in bold, its waits as bars on the lanes, and one of each kind of the other messages."""
    start, length = explanation["start_s"], max(explanation["latency_ms"], 0.001) / 1000
    messages = sorted(explanation["messages"], key=lambda message: message["sent_ms"])
    critical = [_frame(message, start) for message in messages if message["critical"]]
    others = [_frame(message, start) for message in messages if not message["critical"]]
    marks = tuple(
        Mark(start + mark["at_ms"] / 1000, mark["node"], mark["kind"], mark["text"]) for mark in explanation["marks"]
    )
    on_path = [node for one in critical for node in (one.sender, one.receiver)]
    on_path += [step["where"] for step in explanation["steps"]]
    protocol = [one for one in others if one.message in SHOWN]
    peers = [one.receiver for one in protocol if one.sender in on_path]
    marked = [mark.node for mark in marks]
    if len({*on_path, *marked}) > diagram.MOST_LANES:
        # Revocations elsewhere in a large fleet must not displace the node whose crash caused the wait.
        path = set(on_path)
        contacts = Counter(peers + [one.sender for one in protocol if one.receiver in path])
        marked.sort(key=lambda node: -contacts[node])
    nodes = tuple(dict.fromkeys([*on_path, *marked, *peers]))[: diagram.MOST_LANES]
    if not nodes:
        return frame.without_data(run, "Critical path", ["the operation took no time"])

    def among(frames: Sequence[Frame]) -> list[Frame]:
        return [one for one in frames if one.sender in nodes and one.receiver in nodes]

    bold = among(critical)
    shown = bold + thin(among(protocol), [mark.at for mark in marks])
    total = len(messages) + explanation["omitted_messages"]
    caption = f"Bold arrows and bars: the critical path. Drawn: {len(shown)} of {total:,} traced messages."
    if hidden := len({*on_path, *marked} - set(nodes)):
        caption += f"\nNodes on the path or with events that have no lane: {hidden:,}."
    moment = Moment(explanation["title"], start, start + length * (1 + _MARGIN), nodes, marks=marks)
    made = frame.figure(run, "Critical path", height=diagram.HEIGHT)
    panel, lanes = diagram.compose(made, moment, shown, caption, bold=bold)
    for step in explanation["steps"]:
        if not step["in_flight"] and step["where"] in nodes:
            _wait(panel, lanes, step, start, is_labelled=_length(step) >= _LABELLED_SHARE * explanation["latency_ms"])
    return made


def _frame(message: Mapping[str, Any], start: float) -> Frame:
    arrived = None if message["arrived_ms"] is None else start + message["arrived_ms"] / 1000
    route = (message["from"], message["to"], message["message"])
    return Frame(start + message["sent_ms"] / 1000, arrived, *route, message["term"], message["round"])


def _length(step: Mapping[str, Any]) -> float:
    return float(step["end_ms"] - step["start_ms"])


def _wait(panel: Axes, lanes: diagram.Lanes, step: Mapping[str, Any], start: float, is_labelled: bool) -> None:
    (x, top), (_, bottom) = (lanes.point(step["where"], start + step[edge] / 1000) for edge in ("start_ms", "end_ms"))
    panel.plot([x, x], [top, bottom], color=theme.BLACK, linewidth=5, solid_capstyle="butt", zorder=3, gid="wait")
    if not is_labelled:
        return
    panel.plot([x, x], [top, bottom], "_", color=theme.BLACK, markersize=10, zorder=3)
    is_right = x < len(lanes.places) - 1 or x == 0
    panel.annotate(
        f"{step['part']}\n{_length(step):,.1f} ms",
        (x, (top + bottom) / 2),
        xytext=(frame.scaled(7 if is_right else -7), 0),
        textcoords="offset points",
        ha="left" if is_right else "right",
        va="center",
        fontsize=frame.scaled(7),
        fontweight="bold",
        bbox=diagram.PAPER,
        zorder=5,
        gid="wait-label",
    )
