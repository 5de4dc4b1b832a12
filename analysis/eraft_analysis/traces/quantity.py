"""Numbers with the units of a spec, such as `100/s` or `4KiB`, as the values of an axis."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from dataclasses import dataclass

#: The units of each dimension, as multiples of its base unit.
_DIMENSIONS: tuple[dict[str, float], ...] = (
    {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400},
    {"/s": 1, "/min": 1 / 60, "/h": 1 / 3600},
    {"B": 1, "kB": 1e3, "KiB": 2**10, "MB": 1e6, "MiB": 2**20, "GB": 1e9, "GiB": 2**30},
    {"bps": 1, "kbps": 1e3, "Mbps": 1e6, "Gbps": 1e9, "Tbps": 1e12},
    {"": 1, "%": 1e-2, "ppm": 1e-6},
)
_QUANTITY = re.compile(r"\s*([+-]?(?:\d[\d_]*\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)\s*(\S*)\s*")
#: The lengths of printed bins. None is between 3 h and a day, which would turn a daily cycle into a zigzag.
_ROUND = (0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800)
_DAY = 86400


@dataclass(frozen=True)
class Scale:
    """The values of an axis in one unit."""

    unit: str
    #: By their text, in the unit.
    values: dict[str, float]
    #: One unit in seconds, operations per second, bytes, bits per second, or as a plain number.
    factor: float

    def label(self, name: str) -> str:
        """The name of an axis with this unit."""
        unit = f"1{self.unit}" if self.unit.startswith("/") else self.unit
        return f"{name} ({unit})" if unit else name

    @property
    def is_distinct(self) -> bool:
        """Whether no two texts are the same number, as `1.1` and `1.10` are."""
        return len(set(self.values.values())) == len(self.values)


def spaced(text: str) -> str:
    """A quantity as prose has it, such as `3 h` for `3h`; any other text unchanged."""
    match = _QUANTITY.fullmatch(text)
    return f"{match[1]} {match[2]}" if match and match[2].isalpha() and scale([text]) else text


def scale(texts: Iterable[str]) -> Scale | None:
    """Read texts in the unit of the smallest one above 0; None unless all are numbers of one dimension."""
    parsed = {}
    for text in texts:
        match = _QUANTITY.fullmatch(text)
        if match is None:
            return None
        parsed[text] = (float(match[1].replace("_", "")), match[2])
    units = next((units for units in _DIMENSIONS if all(unit in units for _, unit in parsed.values())), None)
    if units is None or not parsed:
        return None
    _, shown = min(parsed.values(), key=lambda value: (value[0] == 0, abs(value[0]) * units[value[1]]))
    values = {text: number * (units[unit] / units[shown]) for text, (number, unit) in parsed.items()}
    return Scale(shown, values, units[shown])


def in_seconds(text: str) -> float | None:
    """The seconds of a duration with a unit, such as `15min`; None for any other text."""
    # A second value fixes the dimension.
    found = scale([text, "0s"])
    return None if found is None else found.values[text] * found.factor


def round_width(length: float, window: float, most: int) -> float:
    """A round multiple of a window that cuts a length of time into at most this many bins."""
    least = length / most
    if least <= window:
        return window
    wanted = next((width for width in _ROUND if width >= least), _DAY * math.ceil(least / _DAY))
    return window * math.ceil(wanted / window - 1e-9)
