"""The records of a price history."""

from __future__ import annotations

from typing import NamedTuple

USUAL_PRODUCT = "Linux/UNIX"
EXPECTED_PRICE = "USD per hour in 1e-9 ... 1000, or 0"


class Record(NamedTuple):
    """A pool's price from a time on."""

    time: int
    zone: str
    instance: str
    product: str
    #: Billionths of a US dollar per hour.
    price: int

    @property
    def pool(self) -> tuple[str, str, str]:
        """What the price is of."""
        return self.zone, self.instance, self.product


def price_of(value: object) -> int:
    """That of a number of dollars, or of its text; raises ValueError."""
    try:
        dollars = float(str(value))
    except ValueError:
        dollars = -1
    if not (dollars == 0 or 5e-10 < dollars <= 1000):
        raise ValueError(f"found {str(value)[:60]!r}, expected {EXPECTED_PRICE}")
    return round(dollars * 1e9)
