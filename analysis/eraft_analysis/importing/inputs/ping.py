"""The output of `ping` on Linux, BusyBox, macOS or Windows, in any language."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from itertools import pairwise

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.delays import LONGEST_ROUND_TRIP
from eraft_analysis.importing.inputs.options import SECOND
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request

#: The words for the time and for its unit are translated, but `ttl` is not. IPv6 on Windows has no TTL.
_REPLY = re.compile(r"(?i)\b(ttl|hlim)=\d|: time[=<]\d+ms")
#: Its unit is the only text that follows a field's number.
_ROUND_TRIP = re.compile(r"([=<])(\d+(?:[.,]\d+)?) ?[^\W\d]+(?![\w=<])")
_COUNTERS = re.compile(r"(?i)\S*(seq|req|ttl|hlim)=\d+")
#: What `ping -D` puts in front of a line.
_STAMP = re.compile(r"\[(\d{9,10}[.,]?\d*)\]")
#: The last word before the colon that the fields follow.
_HOST = re.compile(r"(\S+?) ?[:：] ?[^\d:=]+[=<]")
_TOTALS = re.compile(r"(\d+) packets transmitted")
#: How many pings a late reply can be behind.
_MOST_OVERTAKEN = 64


@dataclass(frozen=True)
class _Reply:
    #: Counted on where the 16 bits of `icmp_seq` wrap around.
    number: int
    #: With `ping -D`.
    sent: int | None
    round_trip: int


def recognizes(source: Source) -> bool:
    """Whether a file has a reply."""
    return any(_REPLY.search(line) and _round_trip(line) for line in source.file.head.splitlines()[:10_000])


def read(request: Request) -> list[tuple[int, int | None]]:
    """When each ping was sent, and its round trip; None if it was lost."""
    source, interval = request.sources[0], request.options.duration("period")
    # A slow reply can arrive after the next.
    replies = sorted(_replies(source), key=lambda reply: reply.number)
    first = replies[0]
    is_stamped = all(reply.sent is not None for reply in replies)
    if is_stamped:
        request.options.reject(["period"], "pings with timestamps")
    elif interval is None:
        advice = "use ping -D, or eraft import --period"
        request.warn(f"found pings without the timestamps of -D in {source.name}, read as one per second; {advice}")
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
    totals = _TOTALS.findall(source.text())
    if totals and (outside := int(totals[-1]) - len(pings)) > 0:
        request.warn(f"found {outside} pings before the first reply or after the last in {source.name}, left out")
    return pings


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
        yield _Reply(numbers[-1], _scaled(stamp[1], SECOND) - round_trip if stamp else None, round_trip)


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
