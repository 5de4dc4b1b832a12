"""Joins the pages of a price history, and selects from it."""

from __future__ import annotations

from collections.abc import Sequence
from difflib import get_close_matches

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.inputs.options import Options
from eraft_analysis.importing.inputs.prices import aws, catalogues, table
from eraft_analysis.importing.inputs.prices.records import Record
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request, Trace, fixed, instant, stepped, timestamp
from eraft_analysis.importing.tables.values import listed

_HEADER = "timestamp,zone,instance,product,usd_per_hour"
_SELECTIONS = ("instance", "product", "zone")
_MOST_REPORTED = 5


def read(request: Request) -> Trace:
    """One series, or a history of several pools."""
    options = request.options
    records: list[Record] = []
    parts: list[catalogues.Part] = []
    for source in request.sources:
        if source.keys & {"SpotPriceHistory", "SpotPrice", "Items", "skus"}:
            options.reject(("time_column", "value_column"), "JSON")
            _read_json(source, records, parts)
            continue
        printed = None if options.time_column or options.value_column else aws.printed(source)
        history, steps = table.read(source, request) if printed is None else (printed, [])
        records += history
        if steps and len(request.sources) > 1:
            raise TraceError(source.name, "found prices without zones, expected pages of one price history")
        if steps:
            options.reject(_SELECTIONS, "one series of prices")
            return stepped("at_s,usd_per_hour", steps, None, lambda price: fixed(price, 9), options)
    records += catalogues.google_machines(parts, request.warn)
    if not records and any(source.keys & {"Items", "skus"} for source in request.sources):
        raise AnalysisError(
            f"{request.name}: found a price list without a spot price, expected the pages that have one"
        )
    records = _ordered(records, request)
    if request.is_for_spec:
        return Trace(_HEADER, list(map(_row, records)))
    records = _cut(_selected(records, options), options)
    period = f"period: {timestamp(records[0].time)} to {timestamp(records[-1].time)}"
    return Trace(_HEADER, list(map(_row, _changes(records))), [period])


def _read_json(source: Source, records: list[Record], parts: list[catalogues.Part]) -> None:
    with source.objects("a price with time, instance type and zone") as objects:
        for page in objects:
            records += map(aws.of_json, page.get("SpotPriceHistory", ()))
            records += catalogues.azure(page.get("Items", ()))
            parts += catalogues.google_parts(page.get("skus", ()))
            if page.keys().isdisjoint(("SpotPriceHistory", "Items", "skus")):
                records.append(aws.of_json(page))


def _ordered(records: Sequence[Record], request: Request) -> list[Record]:
    """Of two prices of a pool at one time the first is kept, because files list the newest first."""
    kept: dict[tuple[object, ...], Record] = {}
    dropped = [one for one in dict.fromkeys(records) if kept.setdefault((one.time, one.pool), one) != one]
    for one in dropped[:_MOST_REPORTED]:
        request.warn(
            f"{request.name}: two prices of {one.instance} with {one.product} in {one.zone} at {timestamp(one.time)}: "
            f"{fixed(kept[one.time, one.pool].price, 9)} and {fixed(one.price, 9)} USD/h; the first one is kept"
        )
    if len(dropped) > _MOST_REPORTED:
        request.warn(f"{request.name}: {len(dropped) - _MOST_REPORTED} more such contradictions")
    return sorted(kept.values())


def _selected(records: list[Record], options: Options) -> list[Record]:
    if not records:
        raise AnalysisError(
            "found no price, expected one or more: a provider answers so for a region, type, product or time of which "
            "it has none"
        )
    for field in _SELECTIONS:
        wanted, there = getattr(options, field), sorted({getattr(record, field) for record in records})
        for name in wanted:
            if name not in there:
                hint = "".join(f"; did you mean {near}?" for near in get_close_matches(name, there, 1))
                raise AnalysisError(f"--{field}: found no price for {name}, expected one of {listed(there)}{hint}")
        records = [record for record in records if not wanted or getattr(record, field) in wanted]
    return records


def _cut(records: Sequence[Record], options: Options) -> list[Record]:
    """A price that is in force at `--from` gets a record at that time."""
    try:
        start = instant(options.from_) if options.from_ else 0
        stop = instant(options.to) if options.to else max(start, records[-1].time) + 1
    except ValueError as error:
        raise AnalysisError(f"--from, --to: {error} for a history") from None
    moved = [record._replace(time=max(record.time, start)) for record in records]
    if part := sorted({(one.time, one.pool): one for one in moved if one.time < stop}.values()):
        return part
    whole = f"{timestamp(records[0].time)} to {timestamp(records[-1].time)}"
    raise AnalysisError(f"--from, --to: found no price in that time, expected a part of {whole}")


def _changes(records: Sequence[Record]) -> list[Record]:
    prices: dict[tuple[str, str, str], int] = {}
    changes = []
    for record in records:
        if prices.get(record.pool) != record.price:
            changes.append(record)
        prices[record.pool] = record.price
    return changes


def _row(record: Record) -> tuple[str, ...]:
    return timestamp(record.time), *record.pool, fixed(record.price, 9)
