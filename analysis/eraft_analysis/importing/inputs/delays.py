"""What a heading says of the delays below it: their unit, and whether they are round trips."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

import polars as pl

from eraft_analysis.importing.inputs.sheet import Sheet, folded
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import UNITS, Name, unit_in

_ROUND_TRIPS = ("rtt", "roundtrip", "roundtriptime", "ping", "avgrtt", "rttavg")
_ONE_WAY = ("oneway", "onewaydelay", "onewaylatency")
_VAGUE = ("latency", "delay")
#: Microseconds by unit.
_UNITS = {word: unit for word, unit in UNITS.items() if unit <= UNITS["s"]} | {"µs": 1.0, "μs": 1.0}
LONGEST_ROUND_TRIP = 120 * 10**9


def find_round_trip(names: Sequence[Name]) -> int | None:
    """A column such as `rtt_ms` or `latency`."""
    return _find(names, (*_ROUND_TRIPS, *_VAGUE))


def find_one_way(names: Sequence[Name]) -> int | None:
    """A column such as `one_way_ms`."""
    return _find(names, _ONE_WAY)


def _find(names: Sequence[Name], stems: Sequence[str]) -> int | None:
    """The first in milliseconds, or else the first in any unit."""
    found = [index for stem in stems for index, name in enumerate(names) if folded(name.text) == f"{stem}ms"]
    found += [index for stem in stems for index, name in enumerate(names) if name.stem == stem]
    return min(found, key=lambda index: names[index].stem.removesuffix("ms") in _VAGUE, default=None)


@dataclass(frozen=True)
class Meaning:
    """None where the heading does not say."""

    #: In microseconds.
    unit: float | None
    is_one_way: bool | None

    @staticmethod
    def of_column(name: Name) -> Meaning:
        """That of a name such as `RTT (ms)`."""
        stem = name.stem.removesuffix("ms")
        is_known = stem in (*_ROUND_TRIPS, *_ONE_WAY)
        unit = UNITS["ms"] if stem != name.stem and stem in (*_ROUND_TRIPS, *_ONE_WAY, *_VAGUE) else name.unit
        return Meaning(unit if unit in _UNITS.values() else None, stem in _ONE_WAY if is_known else None)

    @staticmethod
    def of_matrix(sheet: Sheet, title: str) -> Meaning:
        """That of its first cell, and of a title such as `One-way delay in µs`."""
        # In prose only `in s` and `(s)` state a unit, and `every 10 s` does not.
        words = re.split(r"[ _,:]", sheet.names[0]) + re.findall(r"(?:\bin |(?<![^ _,:])[(\[])(\w+)", title)
        # In capitals these mean a country and a source.
        units = {unit_in(word) for word in words if word.strip("()[]") not in ("US", "S")} & {*_UNITS.values()}
        heading = f"{title} {sheet.names[0]}".strip()
        terms = " ".join(re.findall("[a-z]+", heading.lower()))
        is_one_way = bool(re.search(r"\bone ?way", terms))
        is_round_trip = bool(re.search(r"\b(rtt|round ?trip|ping)", terms))
        if len(units) > 1 or (is_one_way and is_round_trip):
            raise sheet.error(f"found a heading with two meanings, {heading!r}, expected one, such as rtt_ms")
        return Meaning(next(iter(units), None), is_one_way if is_one_way or is_round_trip else None)

    def round_trips(self, sheet: Sheet, column: int, mark: str, subject: str) -> pl.Series:
        """A column's round trips, null where a cell is missing. `subject` is what `--value-column` calls the column."""
        stated = sheet.options.stated_name
        meaning = Meaning.of_column(Name.parse(stated)) if stated else self
        legs = 1 if meaning.is_one_way else 2
        expected = f"milliseconds in 0 ... {LONGEST_ROUND_TRIP * legs // 2_000_000}"
        cells = sheet.numbers(column, mark, _UNITS, expected, sheet.unit_column)
        words = cells["unit"].str.to_lowercase()
        units = words.replace_strict(_UNITS, default=meaning.unit, return_dtype=pl.Float64)
        lacks_unit = (units.is_null() & (cells["number"] != 0)).any()
        if lacks_unit or meaning.is_one_way is None:
            raise meaning._question(sheet, subject, lacks_unit)
        one_way = (cells["number"] * units.fill_null(0) * 1000 / legs).round(mode="half_away_from_zero")
        sheet.require(one_way.is_null() | one_way.is_between(0, LONGEST_ROUND_TRIP / 2), column, expected)
        return one_way.cast(pl.Int64) * 2

    def _question(self, sheet: Sheet, subject: str, lacks_unit: bool) -> AmbiguityError:
        ways = {"rtt": "round trips", "one_way": "one-way delays"}
        if self.is_one_way is not None:
            del ways["rtt" if self.is_one_way else "one_way"]
        # Where the cells have units, any in the name will do.
        units = [unit for unit in ("ms", "us", "s") if lacks_unit or UNITS[unit] == (self.unit or UNITS["ms"])]
        found = " or ".join(ways.values()) + " without a unit" * lacks_unit
        return AmbiguityError(
            sheet.error(f"found {found}, expected a heading such as rtt_ms or one_way_us, or --value-column"),
            [
                Choice("--value-column", f"{subject}={way}_{unit}", f"if they are {text}" + f" in {unit}" * lacks_unit)
                for way, text in ways.items()
                for unit in units
            ],
        )
