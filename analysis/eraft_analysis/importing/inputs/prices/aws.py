"""What `aws ec2 describe-spot-price-history` prints with any `--output`, and its rows without a header."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.prices.records import USUAL_PRODUCT, Record, price_of
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import instant

#: With one field per line, the first of them starts a record.
_NAMES = ("AvailabilityZone", "AvailabilityZoneId", "InstanceType", "ProductDescription", "SpotPrice", "Timestamp")
#: A name or an ID, such as `us-east-1b` or `use1-az4`.
_ZONE = re.compile(r"[a-z\d-]+-[a-z\d-]*(\d[a-z]|az\d+)")
_PRICE = re.compile(r"\d+(\.\d+)?([eE]-\d+)?")


def of_json(item: Mapping[str, Any]) -> Record:
    """An element of `SpotPriceHistory`."""
    pool = item["AvailabilityZone"], item["InstanceType"], item.get("ProductDescription", USUAL_PRODUCT)
    return Record(instant(item["Timestamp"]), str(pool[0]), str(pool[1]), str(pool[2]), price_of(item["SpotPrice"]))


def printed(source: Source) -> list[Record] | None:
    """The records of `--output text`, `table` or `yaml`; None if the file is none of these."""
    lines = [(place, line) for place, line in enumerate(source.text().split("\n"), 1) if line.strip()]
    lines = [(place, line) for place, line in lines if line[0] != "#"]
    head = "\n".join(line for _, line in lines[:10])
    if re.search("(?m)^SPOTPRICEHISTORY", head):
        # Other lines hold the token of the next page.
        rows = [(place, _fields(line)[1:]) for place, line in lines if line.startswith("SPOTPRICEHISTORY")]
    elif "DescribeSpotPriceHistory" in head:
        rows = list(_labelled([(place, line.split("|")) for place, line in lines]))
    elif re.search("(?m)^SpotPriceHistory:", head):
        rows = list(_labelled([(place, line.split(":", 1)) for place, line in lines]))
    elif lines and _record(_fields(lines[0][1])):
        rows = [(place, _fields(line)) for place, line in lines]
    else:
        return None
    records = []
    for place, fields in rows:
        if (record := _record(fields)) is None:
            expected = "a zone, an instance type, a product, a price and a time such as 2016-04-25T12:06:56Z"
            raise TraceError(source.name, f"found {' '.join(fields)[:96]!r}, expected {expected}", line=place)
        records.append(record)
    return records


def _fields(line: str) -> list[str]:
    mark = next((mark for mark in "\t,;" if mark in line), None)
    return [field.strip(' "') for field in line.split(mark) if field]


def _labelled(lines: Sequence[tuple[int, list[str]]]) -> Iterator[tuple[int, list[str]]]:
    """The fields of each record, whether it has one line or one for each field."""
    start, listed = 0, list[str]()
    for place, parts in lines:
        cells = [cell for part in parts if (cell := part.strip(" '\"-+"))]
        if len(cells) == 2 and cells[0] in _NAMES:
            if cells[0] == _NAMES[0] and listed:
                yield start, listed
                listed = []
            start = start if listed else place
            listed.append(cells[1])
        elif len(cells) > 2 and set(cells).isdisjoint(_NAMES):
            yield place, cells
    if listed:
        yield start, listed


def _record(fields: Sequence[str]) -> Record | None:
    """These formats do not label the fields of a row, so each is recognised by its syntax."""
    times = [field for field in fields if re.search(r"\d:\d\d", field)]
    prices = list(filter(_PRICE.fullmatch, fields))
    zones = list(filter(_ZONE.fullmatch, fields))
    rest = [field for field in fields if field not in (*times, *prices, *zones)]
    types = [field for field in rest if "." in field and " " not in field]
    # With two numbers, such as a row's number and a price, the price is unknown.
    if len(times) == 1 and len(prices) == 1 and zones and types:
        product = " ".join(field for field in rest if field != types[0]) or USUAL_PRODUCT
        with suppress(ValueError):
            return Record(instant(times[0]), zones[0], types[0], product, price_of(prices[0]))
    return None
