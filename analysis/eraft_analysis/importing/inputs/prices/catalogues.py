"""The spot prices of machines in Azure's retail prices, and in Google's Cloud Billing Catalog."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import product
from typing import Any, NamedTuple

from eraft_analysis.importing.inputs.prices.records import USUAL_PRODUCT, Record, price_of
from eraft_analysis.importing.inputs.trace import instant

_USUAL_MEMORY = {"standard": 400, "highmem": 800, "highcpu": 100}
#: Hundredths of a GiB per vCPU, by the family and the middle of a machine's name.
_MEMORY = dict.fromkeys(("e2", "n2", "n2d"), _USUAL_MEMORY) | {"n1": {"standard": 375, "highmem": 650, "highcpu": 90}}
_SIZES = (2, 4, 8, 16)
_PART = re.compile(r"Spot Preemptible (E2|N1|N2|N2D) (?!.*\bCustom\b)(?:\S+ )*?Instance (Core|Ram)\b")


class Part(NamedTuple):
    """Google's price of a vCPU or of a GiB."""

    family: str
    region: str
    is_core: bool
    time: int
    price: int
    #: Its item, and how many regions that covers. A regional item takes precedence over a continental one.
    item: str
    regions: int


def azure(items: Sequence[Mapping[str, Any]]) -> Iterator[Record]:
    """The hourly spot prices of virtual machines. The other types are dev/test rates and reservations."""
    for item in items:
        is_spot = item.get("type", "Consumption") == "Consumption" and item.get("skuName", "").endswith(" Spot")
        if is_spot and item.get("unitOfMeasure") == "1 Hour" and item.get("armSkuName") and item.get("armRegionName"):
            _require_dollars(item)
            system = "Windows" if "Windows" in item.get("productName", "") else USUAL_PRODUCT
            time = instant(item["effectiveStartDate"])
            yield Record(time, item["armRegionName"], item["armSkuName"], system, price_of(item["retailPrice"]))


def google_parts(items: Sequence[Mapping[str, Any]]) -> Iterator[Part]:
    """Those in a page of `skus`."""
    for item in items:
        found = _PART.match(item.get("description", ""))
        priced = [info for info in item.get("pricingInfo", ()) if info["pricingExpression"].get("tieredRates")]
        if not (found and priced):
            continue
        money = priced[-1]["pricingExpression"]["tieredRates"][-1]["unitPrice"]
        _require_dollars(money)
        price = price_of(int(money.get("units", 0)) + int(money.get("nanos", 0)) / 1e9)
        time, regions = instant(priced[-1]["effectiveTime"]), item["serviceRegions"]
        for region in regions:
            yield Part(found[1].lower(), region, found[2] == "Core", time, price, item["description"], len(regions))


def google_machines(parts: Sequence[Part], warn: Callable[[str], None]) -> Iterator[Record]:
    """A machine's price is the sum of its parts, which may be on different pages."""
    incomplete = []
    for family, region in sorted({(part.family, part.region) for part in parts}):
        own = [part for part in parts if (part.family, part.region) == (family, region)]
        cores = _most_specific([part for part in own if part.is_core])
        memories = _most_specific([part for part in own if not part.is_core])
        if not (cores and memories):
            incomplete.append(f"{family} ({region})")
        for time in {part.time for part in cores + memories}:
            for core, memory in product(_current(cores, time), _current(memories, time)):
                for (kind, hundredths), size in product(_MEMORY[family].items(), _SIZES):
                    price = size * (core + (memory * hundredths + 50) // 100)
                    yield Record(time, region, f"{family}-{kind}-{size}", USUAL_PRODUCT, price)
    if incomplete:
        more = f" and {len(incomplete) - 1} more" * (len(incomplete) > 1)
        warn(f"found only the vCPU price or the memory price of {incomplete[0]}{more}; give all pages of the list")


def _most_specific(parts: Sequence[Part]) -> list[Part]:
    item = min(parts, key=lambda part: part.regions).item if parts else None
    return [part for part in parts if part.item == item]


def _current(parts: Sequence[Part], time: int) -> list[int]:
    """The prices in force. Several are a contradiction, which the history reports."""
    latest = max((part.time for part in parts if part.time <= time), default=None)
    return list(dict.fromkeys(part.price for part in parts if part.time == latest))


def _require_dollars(item: Mapping[str, Any]) -> None:
    if (currency := item.get("currencyCode", "USD")) != "USD":
        raise ValueError(f"found prices in {currency}, expected USD, which the provider gives by default")
