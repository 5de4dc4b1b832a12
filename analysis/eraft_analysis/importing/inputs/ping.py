"""The output of `ping` on Linux, BusyBox, macOS or Windows, in any language."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import pairwise

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.delays import LONGEST_ROUND_TRIP
from eraft_analysis.importing.inputs.options import SECOND
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice

#: The words for the time and for its unit are translated, but `ttl` is not. IPv6 on Windows has no TTL.
_REPLY = re.compile(r"(?i)\b(ttl|hlim)=\d|: time[=<]\d+ms")
#: Its unit is the only text that follows a field's number.
_ROUND_TRIP = re.compile(r"([=<])(\d+(?:[.,]\d+)?) ?[^\W\d]+(?![\w=<])")
_COUNTERS = re.compile(r"(?i)\S*(seq|req|ttl|hlim)=\d+")
#: What `ping -D` puts in front of a line.
_STAMP = re.compile(r"\[(\d{9,10}[.,]?\d*)\]")
#: The last word before the colon that the fields follow.
_HOST = re.compile(r"(\S+?) ?[:：] ?[^\d:=]+[=<]")
_TOTALS = re.compile(r"(\d+) packets transmitted(?:.*time (\d+)ms)?")
#: In what a script puts in front of a line. An IPv6 address has further colons or letters around it.
_TIME_OF_DAY = re.compile(r"(?:^|[\s\[T])(\d\d):(\d\d):(\d\d)(?!:?\w)")
#: How many pings a late reply can be behind.
_MOST_OVERTAKEN = 64
#: By this share, the time between pings may differ from the one that was asked for.
_DRIFT = 0.01


@dataclass(frozen=True)
class _Reply:
    #: Counted on where the 16 bits of `icmp_seq` wrap around.
    number: int
    #: With `ping -D`.
    sent: int | None
    round_trip: int
    #: The seconds since midnight, if its line has a time of day.
    printed: int | None


def recognizes(source: Source) -> bool:
    """Whether a file has a reply."""
    return any(_REPLY.search(line) and _round_trip(line) for line in source.file.head.splitlines()[:10_000])


def read(request: Request) -> list[tuple[int, int | None]]:
    """When each ping was sent, and its round trip; None if it was lost."""
    source, interval = request.sources[0], request.options.duration("period")
    # A slow reply can arrive after the next.
    replies = sorted(_replies(source), key=lambda reply: reply.number)
    first = replies[0]
    sent, milliseconds = (_TOTALS.findall(source.text()) or [("0", "")])[-1]
    is_stamped = all(reply.sent is not None for reply in replies)
    if is_stamped:
        request.options.reject(["period"], "pings with timestamps")
    elif interval is None and not _shows_default_period(replies, int(sent), milliseconds):
        raise AmbiguityError(
            TraceError(source.name, "found pings without the timestamps of ping -D, expected --period"),
            [Choice("--period", "1s", "if ping ran without -i"), Choice("--period", "DURATION", "with that of -i")],
        )
    pings: list[tuple[int, int | None]] = [(0, first.round_trip)]
    for before, reply in pairwise(replies):
        at = (interval or SECOND) * (reply.number - first.number)
        if is_stamped:
            at = ((reply.sent or 0) - (first.sent or 0)) // 1000 * 1000
        # Round trips are printed with three digits, so the times of a flood of pings can be out of order.
        last, count = pings[-1][0], reply.number - before.number
        at = max(at, last + 1)
        pings += [(last + (at - last) * lost // count, None) for lost in range(1, count)]
        pings.append((at, reply.round_trip))
    # Only the totals show the pings that were lost before the first reply or after the last.
    outside = max(int(sent) - len(pings), 0)
    early, end = min(outside, max(first.number - 1, 0)), pings[-1][0]
    spacing = end // (len(pings) - 1) if end else SECOND
    return [
        *((lost * spacing, None) for lost in range(-early, 0)),
        *pings,
        *((end + lost * spacing, None) for lost in range(1, outside - early + 1)),
    ]


def _shows_default_period(replies: Sequence[_Reply], sent: int, milliseconds: str) -> bool:
    """Whether the time in the totals, or else those in front of the lines, are those of one ping per second."""
    first, last = replies[0], replies[-1]
    if milliseconds:
        return math.isclose(int(milliseconds) / 1000, sent - 1, rel_tol=_DRIFT)
    if first.printed is None or last.printed is None:
        return False
    return math.isclose(last.printed - first.printed, last.number - first.number, rel_tol=_DRIFT)


def _round_trip(line: str) -> re.Match[str] | None:
    """The last candidate, since Windows has the size before it."""
    return next(reversed(list(_ROUND_TRIP.finditer(_COUNTERS.sub("", line)))), None)


def _replies(source: Source) -> Iterator[_Reply]:
    hosts: set[str] = set()
    numbers: list[int] = []
    probes = 0
    for place, line in enumerate(source.text().split("\n"), 1):
        # Windows numbers no pings, but prints a line for each.
        probes += bool(numbers and line)
        if not _REPLY.search(line) or (numbers and "(DUP!)" in line):
            continue
        try:
            round_trip = _nanoseconds(line)
            hosts.update(_HOST.findall(line)[-1:])
            if len(hosts) > 1:
                raise ValueError("replies from one host, as above")
            numbers.append(_number(line, numbers, probes))
        except ValueError as error:
            raise TraceError(source.name, f"found {line[:96]!r}, expected {error}", line=place) from None
        stamp = _STAMP.match(line)
        clock = _TIME_OF_DAY.search(line)
        printed = 3600 * int(clock[1]) + 60 * int(clock[2]) + int(clock[3]) if clock else None
        yield _Reply(numbers[-1], _scaled(stamp[1], SECOND) - round_trip if stamp else None, round_trip, printed)


def _nanoseconds(line: str) -> int:
    found = _round_trip(line)
    if found and found[1] == "<":
        raise ValueError("a measured round trip: one below 1 ms needs another ping program")
    if not found or not 0 < _scaled(found[2], 10**6) <= LONGEST_ROUND_TRIP:
        raise ValueError("a round trip such as time=72.5 ms")
    return _scaled(found[2], 10**6)


def _scaled(number: str, factor: int) -> int:
    return int(Decimal(number.replace(",", ".")) * factor)


def _number(line: str, before: list[int], probes: int) -> int:
    if not (sequence := re.search(r"[sr]eq=(\d+)", line)):
        return probes
    if not before:
        return int(sequence[1])
    number = before[-1] + (int(sequence[1]) - before[-1] + 2**15) % 2**16 - 2**15
    if number <= before[-1] - _MOST_OVERTAKEN or number in before[-_MOST_OVERTAKEN:]:
        raise ValueError("one run of ping, but its numbers start again")
    return number
