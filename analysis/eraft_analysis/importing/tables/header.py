"""What the name of a column says: a stem and a unit."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError

#: Microseconds by the word for a unit.
UNITS = {
    word: factor
    for factor, words in (
        (1e-3, "ns nsec nanos nanosecond nanoseconds"),
        (1.0, "us usec micros microsecond microseconds"),
        (1e3, "ms msec millis millisecond milliseconds"),
        (1e6, "s sec secs second seconds"),
        (60e6, "min minute minutes"),
        (3600e6, "h hour hours"),
    )
    for word in words.split()
}
#: The names of a column that has the unit of each row's value, without case and punctuation.
UNIT_COLUMNS = ("unit", "units", "unitofmeasure", "uom", "valueunit", "priceunit", "latencyunit")


@dataclass(frozen=True)
class Name:
    """A column's name, such as `Latency (µs)`: its stem is `latency`, and its unit one microsecond."""

    text: str
    stem: str
    unit: float | None
    #: Its cell in a row of units, which need not be one of time.
    below: str = ""

    @staticmethod
    def parse(text: str) -> Name:
        """Case and punctuation do not count."""
        words = [word for word in words_of(text) if word not in ("utc", "in")]
        # `latency_min` is no number of minutes, and `ops/s` no time.
        if len(words) > 1 and words[-1] in UNITS and not re.search(r"(?i)latency.min$|(/|per.)s$", text):
            return Name(text, "".join(words[:-1]), UNITS[words[-1]])
        if len(words) == 1 and words[0] in UNITS and len(words[0]) > 4:
            return Name(text, "time", UNITS[words[0]])
        return Name(text, "".join(words), None)

    @property
    def is_utc(self) -> bool:
        """Whether it states the zone of its dates, as `timestamp_utc` does."""
        return "utc" in words_of(self.text)


def words_of(text: str) -> list[str]:
    """In lower case. Words are separated by anything but letters and digits, or by a capital."""
    return re.findall(r"[^\W_]+", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", re.sub("[µμ]", "u", text)).lower())


def matching(names: Sequence[Name], groups: Sequence[Collection[str]]) -> list[int]:
    """The indices of the names in the first group that has any."""
    found = ([index for index, name in enumerate(names) if name.stem in group] for group in groups)
    return next(filter(None, found), [])


def unit_in(cell: str) -> float | None:
    """The microseconds of the unit that a text names, perhaps in brackets."""
    return UNITS.get(re.sub("[µμ]", "u", cell.strip("()[] ").lower()))


def unit_of(word: str | None, option: str) -> float | None:
    """The microseconds of the unit that an option states."""
    if word is not None and unit_in(word) is None:
        raise AnalysisError(f"{option}: found {word}, expected ns, us, ms, s, min or h")
    return None if word is None else unit_in(word)
