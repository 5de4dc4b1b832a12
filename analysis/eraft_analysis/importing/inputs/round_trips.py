"""The round trips of one link over time: the output of `ping`, or a table."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs import clock, delays, ping, spacing
from eraft_analysis.importing.inputs.delays import Meaning
from eraft_analysis.importing.inputs.options import SECOND
from eraft_analysis.importing.inputs.sheet import Sheet
from eraft_analysis.importing.inputs.trace import Request, Trace, fixed, listing, seconds, span
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice

#: So many successive lost pings, over at least a second, are an outage rather than the loss of single packets.
_OUTAGE_PINGS = 3
#: The gap before a mistyped year would fill the memory.
_MOST_MISSING = 10**6


def read(request: Request) -> Trace:
    """Equal round trips all stay, since the spacing of the rows says how long the last one holds."""
    options = request.options
    if options.gaps not in (None, "hold"):
        raise AnalysisError(f"--gaps: found {options.gaps}, expected hold for round trips")
    if ping.recognizes(request.sources[0]):
        options.reject(("time_column", "value_column"), "the output of ping")
        pings = ping.read(request)
    else:
        options.reject(["period"], "a table with times")
        pings = _table(request)
    replies = [(at, round_trip) for at, round_trip in pings if round_trip is not None]
    if len(replies) < 2:
        raise AnalysisError(f"{request.name}: found {len(replies)} round trips, expected at least two")
    origin = replies[0][0]
    start, stop = span(options, replies[-1][0] - origin)
    start, stop = origin + start, pings[-1][0] + 1 if stop is None else origin + stop
    _check_losses(request, [(at - origin, one) for at, one in pings if at < stop and (at >= start or start == origin)])
    part = [(0, [round_trip for at, round_trip in replies if at <= start][-1])]
    part += [(at - start, round_trip) for at, round_trip in replies if start < at < stop]
    if len(part) < 2:
        raise AnalysisError("--from, --to: found one round trip, expected at least two")
    return listing("at_s,rtt_ms", part, lambda round_trip: fixed(round_trip, 6))


def _table(request: Request) -> list[tuple[int, int | None]]:
    options = request.options
    sheet = Sheet.open(request.sources[0], clock.needed(options, delays.find_round_trip), options, request.warn)
    time = sheet.find(clock.find_time, options.time_column, "--time-column")
    value = sheet.find(delays.find_round_trip, options.chosen_column, "--value-column")
    if time is None or value is None:
        raise sheet.missing("the output of ping, or at_s or timestamp, and rtt_ms")
    times = clock.read(sheet, time, [value], options.unit)
    meaning = Meaning.of_column(sheet.table.names[value])
    round_trips = meaning.round_trips(sheet, value, times.mark, sheet.names[value])
    sheet.require(round_trips.fill_null(1) > 0, value, "a positive round trip, or nothing for a lost ping")
    sheet.note_unused([time, value, sheet.unit_column])
    rows = clock.in_order(sheet, time, times, value, may_repeat=False)
    pings: list[tuple[int, int | None]] = [(at, round_trips[index]) for at, index in rows]
    # A monitor writes no row for a lost ping. Without dates, the rows may be only the changes.
    if times.is_dated:
        pings += [(at, None) for at in _unlisted(rows)]
    return sorted(pings, key=lambda one: one[0])


def _unlisted(rows: Sequence[tuple[int, int]]) -> Iterator[int]:
    """The times of the pings that have no row. Rows without a period show them only in a pause."""
    spacings = spacing.spacings_of(rows)
    if period := spacing.usual_spacing(rows):
        lacking = dict(enumerate(spacing.missing(spacings, period)))
    elif pauses := spacing.pauses(spacings):
        period = sorted(spacings)[len(spacings) // 2]
        lacking = {index: spacings[index] // period - 1 for index in pauses}
    else:
        return
    for index, count in lacking.items():
        yield from (rows[index][0] + period * (lost + 1) for lost in range(min(count, _MOST_MISSING)))


def _check_losses(request: Request, pings: Sequence[tuple[int, int | None]]) -> None:
    """A replay loses no packets, so a link that was down would seem perfect."""
    answered = [index for index, (_, round_trip) in enumerate(pings) if round_trip is not None]
    if request.options.gaps or len(answered) == len(pings):
        return
    for before, after in pairwise([-1, *answered, len(pings)]):
        if (count := after - before - 1) < _OUTAGE_PINGS:
            continue
        start, end = pings[before + 1][0], pings[min(after, len(pings) - 1)][0]
        if end - start >= SECOND:
            raise AmbiguityError(
                f"{request.name}: found {count} lost pings in a row, for {(end - start) / SECOND:.3g} s from "
                f"{seconds(max(start, 0))}, expected a link that was up, since a replay loses no packets; "
                "cut them with --from or --to, or add a partition to the spec's faults and import with --gaps",
                [Choice("--gaps", "hold", "to keep the previous round trip")],
            )
    lost = len(pings) - len(answered)
    request.warn(
        f"found {lost} lost ping{'s' * (lost > 1)} in {request.name}, read as an unchanged round trip; "
        "set the link's loss to lose packets"
    )
