"""Tables of spot prices: a history if they have zones or several regions, and otherwise one series."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

import polars as pl

from eraft_analysis.importing.inputs import clock
from eraft_analysis.importing.inputs.prices.records import EXPECTED_PRICE, USUAL_PRODUCT, Record
from eraft_analysis.importing.inputs.sheet import Sheet, named, site_name
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request
from eraft_analysis.importing.tables import dates
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import Name

_CLEAR_NAMES = (
    *("usd_per_hour", "spot_price", "spot_price_usd", "usd_per_h"),
    *("price_usd_per_hour", "price_usd_per_h", "spot_price_usd_per_hour", "spot_price_usd_per_h"),
)
_PRICE = named(*_CLEAR_NAMES, "price", "price_usd", "price_per_hour", "hourly_price")
_ZONE = named("zone", "availability_zone", "az", "availability_zone_id", "az_id")
_REGION = named("region", "region_name", "site", "location")
_TYPE = named("instance", "instance_type", "machine_type", "type")
_PRODUCT = named("product", "product_description")
_UNITS = [dollar + per for dollar in ("", "$", "us$", "usd") for per in ("", "/h", "/hr", "/hour", "perhour")]
#: As price lists name the period in a column of units.
_UNITS += ["hour", "1hour", "hrs"]
#: Other dollars, and parts of a dollar.
_OTHER_MONEY = r"(?<![a-z])((?!us)[a-z]{1,3}\$|(cents?|ct|aud|cad|hkd|mxn|nzd|sgd|twd)(?![a-z]))"


def read(source: Source, request: Request) -> tuple[list[Record], list[tuple[int, int]]]:
    """The records of a history, or else the steps of a series."""
    options = request.options
    sheet = Sheet.open(source, clock.needed(options, _PRICE), options, request.warn)
    time = sheet.find(clock.find_time, options.time_column, "--time-column")
    value = sheet.find(_PRICE, options.chosen_column, "--value-column")
    if time is None or value is None:
        raise sheet.missing("at_s or timestamp, and usd_per_hour, or --time-column and --value-column")
    place, region, instance, product = map(sheet.find, (_ZONE, _REGION, _TYPE, _PRODUCT))
    if place is None and region is not None:
        pools = set(zip(*map(sheet.texts, (region, instance, product)), strict=True))
        place = region if len(pools) > 1 else None
    currency = sheet.find(named("currency", "currency_code"))
    sheet = sheet.without_summaries([time] if place is None else [time, place])
    if currency is not None:
        sheet.require(sheet.texts(currency).str.to_lowercase().is_in(["", "usd", "$"]), currency, "USD")
    sheet.note_unused([time, value, place, instance, product, currency, sheet.unit_column])
    times = clock.read(sheet, time, [value], options.unit)
    if times.is_local:
        raise AmbiguityError(
            sheet.cell_error(0, time, "a time zone such as Z after the time, timestamp_utc, or --time-zone"),
            dates.ZONE_CHOICES,
        )
    dollars, units = sheet.numbers(value, times.mark, _UNITS, EXPECTED_PRICE, sheet.unit_column)
    _check_unit(sheet, value, [*units.unique(), *sheet.texts(currency).unique()])
    sheet.require((dollars == 0) | dollars.is_between(5e-10, 1000, "right"), value, EXPECTED_PRICE)
    prices = (dollars * 1e9).round().cast(pl.Int64)
    if place is None:
        for column in {instance, product} - {None}:
            cells = sheet.texts(column)
            sheet.require(cells == cells[0], column or 0, f"{cells[0]}, as above, or a column zone")
        return [], [(at, prices[index]) for at, index in clock.in_order(sheet, time, times, value, may_repeat=True)]
    if not times.is_dated:
        expected = "timestamp,zone,instance,product,usd_per_hour"
        raise sheet.error(f"found a column {sheet.names[place]} without timestamp, expected {expected}")
    pools_of_rows = _pools(sheet, place, instance, product, is_region=place == region)
    return [Record(at, *pool, price) for at, pool, price in zip(times.values, pools_of_rows, prices, strict=True)], []


def _check_unit(sheet: Sheet, value: int, units: Sequence[str]) -> None:
    """Raises AnalysisError unless the column's name and these units state both the currency and the period."""
    name = Name.parse(sheet.options.stated_name or sheet.names[value])
    signs = {one for one in name.text if unicodedata.category(one) == "Sc"} - {"$"}
    if signs or re.search(_OTHER_MONEY, name.text.lower()):
        raise sheet.error(f"found the column {name.text}, expected prices in US dollars, as in usd_per_hour")
    stated = " ".join([name.text, *units]).lower()
    if named(*_CLEAR_NAMES)([name]) is None and not (re.search(r"usd|\$", stated) and re.search("/h|hour", stated)):
        raise AmbiguityError(
            sheet.error(f"found the column {name.text}, expected its currency and period, as in usd_per_hour"),
            [Choice("--value-column", f"{sheet.names[value]}=usd_per_hour", "if they are US dollars per hour")],
        )


def _pools(
    sheet: Sheet, place: int, instance: int | None, product: int | None, is_region: bool
) -> list[tuple[str, str, str]]:
    rows = pl.DataFrame({"zone": sheet.texts(place), "type": sheet.texts(instance), "product": sheet.texts(product)})
    sheet.require(rows["zone"] != "", place, "a zone or region such as us-east-1b")
    if instance is not None:
        sheet.require(rows["type"] != "", instance, "an instance type such as c5.large")
    for column in sheet.labels([place, instance, product]):
        labelled = rows.with_columns(label=sheet.texts(column).replace("", None))
        first = pl.col("label").drop_nulls().first().over("zone", "type", "product")
        is_same = labelled.select((pl.col("label") == first).fill_null(True)).to_series()
        sheet.require(is_same, column, "the same as in the pool's other rows: keep the rows of one series")
    zones = {zone: (is_region and site_name(zone)) or zone for zone in rows["zone"].unique()}
    return [(zones[zone], kind or "unspecified", system or USUAL_PRODUCT) for zone, kind, system in rows.iter_rows()]
