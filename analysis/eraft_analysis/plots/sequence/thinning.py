"""Chooses the messages that tell a story once: a diagram of all of them would be black."""

from __future__ import annotations

from bisect import bisect
from collections.abc import Sequence

from eraft_analysis.plots.sequence.frames import CAUSES, Frame


def thin(frames: Sequence[Frame], marks: Sequence[float]) -> list[Frame]:
    """Keep the first message of each kind between two nodes, and its answer, before and after each of the marks.

    Heartbeats are kept only where a leader sends nothing else. `frames` are in the order of sending.
    """
    marks = sorted(marks)
    secretaries = {frame.receiver for frame in frames if frame.message == "relay-append"}
    busy = {
        (frame.sender, frame.receiver, bisect(marks, frame.sent)) for frame in frames if frame.message != "heartbeat"
    }
    kept: list[Frame] = []
    seen: set[tuple[object, ...]] = set()
    #: What each node was asked, with those to whom it has said something about it.
    asked: dict[str, list[tuple[Frame, set[str]]]] = {}
    for frame in frames:
        route = (frame.sender, frame.receiver, bisect(marks, frame.sent))
        if frame.message in CAUSES or (frame.message == "append-entries" and frame.sender in secretaries):
            requests = asked.get(frame.sender, [])
            told = next((told for one, told in requests if frame.receiver not in told and frame.answers(one)), None)
            if told is None:
                continue
            told.add(frame.receiver)
        else:
            series = (*route, frame.message, frame.term, frame.arrived is None)
            if series in seen or (frame.message == "heartbeat" and route in busy):
                continue
            seen.add(series)
        kept.append(frame)
        asked.setdefault(frame.receiver, []).append((frame, set()))
    return kept
