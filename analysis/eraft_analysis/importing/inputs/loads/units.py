"""The unit of a load, which its title, its header, a row or a column of units, its cells and an option can state."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

import polars as pl

from eraft_analysis.importing.inputs.options import Options
from eraft_analysis.importing.inputs.sheet import Sheet
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import UNITS

_SCALES = {"hundred": 1e2, "thousand": 1e3, "k": 1e3, "million": 1e6, "mil": 1e6, "billion": 1e9}
_SECONDS = {word: int(unit / UNITS["s"]) for word, unit in UNITS.items() if unit >= UNITS["s"]}
_SECONDS |= {"m": 60, "hr": 3600, "d": 86400, "day": 86400, "week": 604800}
_SCALE = re.compile(rf"\b({'|'.join(_SCALES)})s?\b")
_PERIOD = re.compile(rf"\bper ([1-9]\d*)? ?({'|'.join(_SECONDS)})\b")
_REQUESTS = r"\b(?:requests?|reqs?|ops|operations|queries|transactions|hits|calls|reads?|writes?|events)\b"
#: The words that a unit can have besides its scale and its period.
_FILLERS = re.compile(rf"{_REQUESTS}|\b(rate|throughput|load|count|number|total|http|api|unit|none|c|n|1|in|of)\b")
_PER = re.compile(r"\b(per|pro)\b")
#: Any other scale: a number after a word that announces one, a power of ten, or a word.
_FACTOR = re.compile(
    r"\b(units?|scal(e|ed|ing)|factor|multipl\w+|divided?)( by| of| is)?\W+\d|(\bx|[×*]|\bin) ?10+s?\b"
    r"|(?<![\d.,])\b(10{3,}|10{0,2}([,.' ]000)+|0[.,]001|1e[+ ]?0?\d|10*k\b|10(\^|\*\*) ?\d|10[³⁶⁹])(?![.,]?\d)"
    r"|\b(tsd|tausend|mio|mrd|mn|bn|mill(ion|ier|iard|on)\w+|kilo|mega|lakhs?|crores?|mops|percent)\b|(^|in )%|[千万]"
)
#: A number of something else, such as `10k keys`, and an initial scale no load, unless they are called its unit.
_UNRELATED = re.compile(
    r"(?P<unit>\b(?i:in|per|units?(?: of)?)\W+|/)?"
    rf"(?:(?<![\d.,])\d[\d.,]* ?(?i:(?:m|{'|'.join(_SCALES)})? "
    r"(?:keys|values|records|rows|objects|users|clients|connections|threads|bytes?|ms)\b(?! ?/| per ))"
    r"|\b[KM]\.(?= ?[A-Z]))"
)
#: Replacements that give each unit one spelling, in their order. `M` is a million, but `m` is not.
_SPELLINGS = (
    (r"\b([kKM])(?=(?i:req|ops|[rqt]p[sm]))", r"\1 "),
    (r"(?<!/)\bM\b", "million"),
    (r"(?<=[a-z])(?=[A-Z])|[_#:()\[\]-]", " "),
    (r"(?i)(\bx|×|\bin) ?1[,.]?000s?\b|'?\b(1,?)?000s\b", " thousand"),
    (r"(?i)\b(?:req|[rqt])p([sm])\b", r"req per \1"),
    (rf"(?i)/ ?(?=\d* ?({'|'.join(_SECONDS)})\b)", " per "),
    (rf"(?i)({_REQUESTS}) ?/", r"\1 per "),
    (r"\s+", " "),
)
_PERIOD_NAMES = {1: "s", 60: "min", 3600: "h"}
_EXPECTED = "a unit such as requests, req/min or thousands"


@dataclass(frozen=True)
class Unit:
    """What one place says of the values; None where it says nothing."""

    #: As it is written, for messages.
    text: str
    scale: float | None = None
    #: The period of a rate.
    seconds: int | None = None
    #: Its other words, such as `requests`.
    subject: str = ""

    @staticmethod
    def parse(text: str) -> Unit | None:
        """None if a word is unknown, since it may change the meaning of the others, as in `service M`."""
        words = _spelled(text)
        scale, period = _SCALE.search(words), _PERIOD.search(words)
        subject = _PERIOD.sub("", _SCALE.sub("", words, 1), 1)
        if _FILLERS.sub("", subject).strip():
            return None
        seconds = int(period[1] or 1) * _SECONDS[period[2]] if period else None
        return Unit(text.strip(), _SCALES[scale[1]] if scale else None, seconds, subject.strip())


def is_load(name: str) -> bool:
    """Whether a name is only a load with its unit, such as `req/min` or `Requests (thousands)`."""
    unit = Unit.parse(name)
    return unit is not None and bool(unit.subject and (unit.scale or unit.seconds))


def of_rows(sheet: Sheet, column: int, headings: Sequence[str], suffixes: pl.Series) -> list[Unit]:
    """The unit of each row, given that of its own cell. Raises AnalysisError if one is unknown, or if two differ."""
    shared = [
        replace(unit, scale=None) if _is_comment(sheet, heading) else unit
        for heading in headings
        for unit in filter(None, map(Unit.parse, _unit_parts(heading)))
    ]
    for text in (sheet.table.names[column].below, sheet.options.stated_name or ""):
        if (unit := Unit.parse(text)) is None:
            raise sheet.error(f"found the unit {text} for {sheet.names[column]}, expected {_EXPECTED}")
        shared.append(unit)
    rows = list(zip(suffixes, sheet.texts(sheet.unit_column), strict=True))
    units: dict[tuple[str, str], Unit] = {}
    for suffix, cell in dict.fromkeys(rows):
        own, beside = Unit.parse(suffix), Unit.parse(cell)
        if own is None:
            raise sheet.cell_error(rows.index((suffix, cell)), column, f"a number, alone or with {_EXPECTED}")
        if beside is None:
            expected = f"{_EXPECTED}; rename the column if it has no units"
            raise sheet.cell_error(rows.index((suffix, cell)), sheet.unit_column or 0, expected)
        # Among cells such as `1.2K req/s`, one with `900 req/s` has no scale.
        own = replace(own, scale=own.scale or 1) if suffix else own
        units[suffix, cell] = _agreed(sheet, [*shared, beside, own])
    if not sheet.options.stated_name:
        _reject_unclear(sheet, headings, list(units.values()))
    return [units[row] for row in rows]


def _is_comment(sheet: Sheet, heading: str) -> bool:
    """A spec skips the comments of a file in eraft's own format, so no comment may scale the values by itself."""
    return heading.lstrip('" ').startswith("#") and heading in sheet.titles


def _unit_parts(heading: str, has_period: bool = False) -> list[str]:
    """Those that may state a unit: with a scale or a `per`, or in brackets in a heading about requests.

    If the period is known, a `per` is about something else, as in `one row per minute`.
    """
    signs = [_SCALE, _FACTOR] if has_period else [_SCALE, _FACTOR, _PER]
    related = _UNRELATED.sub(lambda found: found[0] if found["unit"] else "", heading)
    parts = re.split(r'[;()\[\]"|\t]|,(?!00)| - ', related)
    with_signs = [part for part in parts if any(sign.search(_spelled(part)) for sign in signs)]
    if not any(re.search(sign, _spelled(heading)) for sign in (_SCALE, _PER, _REQUESTS)):
        return with_signs
    return with_signs + re.findall(r" [(\[](.*?)[)\]]", heading)


def _reject_unclear(sheet: Sheet, headings: Sequence[str], known: Sequence[Unit]) -> None:
    """`known` are the units of the rows."""
    seconds = next((unit.seconds for unit in known if unit.seconds), None)
    scales = {unit.scale for unit in known}
    for heading in headings:
        parts = [Unit.parse(part) for part in _unit_parts(heading, bool(seconds))]
        scale = next((unit.scale for unit in parts if unit and unit.scale), None)
        if not all(parts) or (scale and scales != {scale} and _is_comment(sheet, heading)):
            further = [] if any(scales) else [scale] if scale else [_SCALES["thousand"], _SCALES["million"]]
            raise AmbiguityError(
                sheet.error(f"found {heading!r}, which may state a unit, expected {_EXPECTED}, or --value-column"),
                _choices(sheet.options, further, seconds),
            )


def _choices(options: Options, scales: Sequence[float], seconds: int | None) -> list[Choice]:
    """The values as they are and with each of the scales, and as rates unless their period is known."""
    period = _PERIOD_NAMES.get(seconds, f"{seconds} s") if seconds else "period"
    suffix = f"_per_{period.replace(' ', '_')}" if seconds else ""
    names = {f"requests{suffix}": f"requests per {period}"}
    for scale in scales:
        word = next(word for word, factor in _SCALES.items() if factor == scale)
        names[f"{word}_requests{suffix}"] = f"{word}s of requests per {period}"
    if not seconds and options.values in (None, "rate"):
        names |= {"requests_per_s": "requests per second", "requests_per_min": "requests per minute"}
    column = options.value_column or "all"
    own = "" if scales else ", times the scale in the table"
    return [Choice("--value-column", f"{column}={name}", f"if they are {text}{own}") for name, text in names.items()]


def _agreed(sheet: Sheet, units: Sequence[Unit]) -> Unit:
    scales = {unit.scale: unit.text for unit in units if unit.scale}
    periods = {unit.seconds: unit.text for unit in units if unit.seconds}
    for stated in (scales, periods):
        if len(stated) > 1:
            raise sheet.error(f"found {' and '.join(map(repr, stated.values()))}, expected one unit; correct the other")
    return Unit(next(iter(periods.values()), ""), next(iter(scales), None), next(iter(periods), None))


def _spelled(text: str) -> str:
    for pattern, replacement in _SPELLINGS:
        text = re.sub(pattern, replacement, text)
    return text.lower()
