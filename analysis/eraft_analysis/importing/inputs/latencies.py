"""Round trips between sites: a list of pairs, or a matrix with a row for each sender."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs import delays, matrix
from eraft_analysis.importing.inputs.delays import Meaning
from eraft_analysis.importing.inputs.sheet import Sheet, is_summary, named, site_name
from eraft_analysis.importing.inputs.trace import Request, Trace, fixed
from eraft_analysis.importing.tables.header import Name

_FROM = named("from", "source", "src", "origin", "from_region", "source_region", "src_region", "from_site")
_TO = named("to", "destination", "dest", "dst", "target", "to_region", "destination_region", "dst_region", "to_site")
_ALL_COLUMNS = "all"
_MOST_SITES = 512
#: The round trip that a spec assumes for a site without a row to itself.
_WITHIN_SITE = 200_000


class _Pair(NamedTuple):
    #: The index of its row, and the column to blame for its receiver.
    row: int
    column: int
    sender: str
    receiver: str
    round_trip: int


def read(request: Request) -> Trace:
    """A direction without a row has the round trip of the other."""
    options, (source,) = request.options, request.sources
    options.reject(("from_", "to", "time_column"), "latencies, which have no times")
    if options.unit:
        request.warn("--unit: not used, since latencies have no times")
    if found := None if source.keys else matrix.find(source):
        if options.chosen_column not in (None, _ALL_COLUMNS):
            raise AnalysisError(f"--value-column: found a matrix, expected all its columns: {_ALL_COLUMNS}=rtt_ms")
        sheet = Sheet(found.table(source), options, request.warn, found.separator in ";\t").without_summaries([0])
        round_trips = _by_site(sheet, 0, _cells(sheet, found.title))
    else:
        delay = [] if options.value_column else [_find_delay]
        sheet = Sheet.open(source, [_FROM, _TO, *delay], options, request.warn)
        sender, receiver = sheet.find(_FROM), sheet.find(_TO)
        value = sheet.find(_find_delay, options.chosen_column, "--value-column")
        if sender is None or receiver is None or value is None:
            raise sheet.missing("from, to, and rtt_ms or one_way_ms")
        sheet = sheet.without_summaries([sender, receiver])
        round_trips = _by_site(sheet, sender, _rows(sheet, sender, receiver, value))
    if not request.is_for_spec:
        round_trips = _sorted(round_trips)
    return Trace("from,to,rtt_ms", [(*pair, fixed(round_trip, 6)) for pair, round_trip in round_trips.items()])


def _find_delay(names: Sequence[Name]) -> int | None:
    one_way = delays.find_one_way(names)
    return delays.find_round_trip(names) if one_way is None else one_way


def _rows(sheet: Sheet, sender: int, receiver: int, value: int) -> Iterator[_Pair]:
    names = sheet.table.names
    other = None if sheet.options.value_column else sheet.find(delays.find_round_trip)
    if other not in (None, value) and Meaning.of_column(names[other or 0]).is_one_way is not None:
        raise sheet.error(f"found {names[other or 0].text} and {names[value].text}, expected one of them")
    meaning = Meaning.of_column(names[value])
    round_trips = meaning.round_trips(sheet, value, sheet.decimal_mark([value]), names[value].text)
    sheet.require(round_trips.is_not_null(), value, "a delay")
    sheet.note_unused([sender, receiver, value, sheet.unit_column])
    for row, cells in enumerate(zip(sheet.texts(sender), sheet.texts(receiver), round_trips, strict=True)):
        yield _Pair(row, receiver, *cells)


def _cells(sheet: Sheet, title: str) -> list[_Pair]:
    meaning = Meaning.of_matrix(sheet, title)
    columns = [column for column in sheet.others([0]) if not is_summary(sheet.names[column])]
    if summaries := [repr(sheet.names[column]) for column in sheet.others([0, *columns])]:
        sheet.note(", ".join(summaries), "a summary and left out", "rename it if it is not one")
    mark, senders = sheet.decimal_mark(columns), sheet.texts(0)
    read = {column: meaning.round_trips(sheet, column, mark, _ALL_COLUMNS) for column in columns}
    pairs = sorted(
        _Pair(row, column, senders[row], sheet.names[column], round_trip)
        for column, round_trips in read.items()
        for row, round_trip in enumerate(round_trips)
        if round_trip is not None
    )
    if zero := next((pair for pair in pairs if pair.round_trip == 0 and pair.sender != pair.receiver), None):
        expected = "a delay between two sites, or an empty cell if it was not measured; a list of pairs can have 0"
        raise sheet.cell_error(zero.row, zero.column, expected)
    return pairs


def _by_site(sheet: Sheet, senders: int, pairs: Iterator[_Pair] | Sequence[_Pair]) -> dict[tuple[str, str], int]:
    """With the names as specs write them."""
    sites: dict[str, str] = {}
    round_trips: dict[tuple[str, str], int] = {}
    for pair in pairs:
        for text, column in ((pair.sender, senders), (pair.receiver, pair.column)):
            if text in sites:
                continue
            if (name := site_name(text)) is None:
                raise sheet.cell_error(pair.row, column, "a site's name of 1 to 64 Latin letters and digits")
            if name in sites.values():
                raise sheet.cell_error(pair.row, column, f"one spelling of the site {name}")
            if len(sites) == _MOST_SITES:
                raise sheet.cell_error(pair.row, column, f"at most {_MOST_SITES} sites")
            sites[text] = name
        key = sites[pair.sender], sites[pair.receiver]
        if key in round_trips:
            raise sheet.cell_error(pair.row, pair.column, f"one row per ordered pair, but {' to '.join(key)} has two")
        round_trips[key] = pair.round_trip
    if not round_trips:
        raise sheet.error("found no row, expected a row per pair of sites")
    return round_trips


def _sorted(given: dict[tuple[str, str], int]) -> dict[tuple[str, str], int]:
    """With a row within each site, and one row for two directions that are equal."""
    complete = {(site, site): _WITHIN_SITE for pair in given for site in pair}
    complete |= {(receiver, sender): round_trip for (sender, receiver), round_trip in given.items()} | given
    return {
        (sender, receiver): round_trip
        for (sender, receiver), round_trip in sorted(complete.items())
        if sender <= receiver or complete[receiver, sender] != round_trip
    }
