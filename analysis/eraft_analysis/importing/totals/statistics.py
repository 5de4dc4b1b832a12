"""The words for statistics, and whether a rounded number is such a statistic of a column."""

from __future__ import annotations

import re
from dataclasses import dataclass

import numpy as np

_WORDS = {
    "sum": r"(?:sub-?)?total[es]?|totaal|overall|sum|summe|somme|suma|gesamt(?:ergebnis)?|итого|合计|合計|总计",
    "mean": r"average|avg|mean|mittelwert|durchschnitt|moyenne|promedio|média|gemiddelde|среднее|平均值?",
    "median": r"median|médiane|mediana",
    "minimum": r"min(?:imum)?",
    "maximum": r"max(?:imum)?",
    "count": r"count|anzahl",
    "standard deviation": r"std?\.? ?dev|std|standard deviation",
    "percentile": r"p(?:25|50|75|9[059])[\d.]*|(?:25|50|75|9[059])(?:\.\d+)?(?:th| ?%)",
}
_WORD = "|".join(_WORDS.values())
#: A cell with only such a word, also in Markdown's bold. The word is the first group.
BARE_LABEL = rf"(?i)^[\s*_]*({_WORD})[\s*_:]*$"
#: The same with a few other words, as in `Phase 1 average (ms)`, but no sentence such as `max retries exceeded`.
LABEL = (
    rf"(?i)^[\s*]*(?:[^ _-]+[ _-]+){{0,3}}({_WORD})s?"
    r"(?:[ _:]+(?:response )?[^ _]+(?: \d+|_.?s)?)?(?: ?\(.*)?[\s*_:]*$"
)
_QUANTILES = {"minimum": 0.0, "median": 0.5, "maximum": 1.0}


@dataclass(frozen=True)
class Statistic:
    """A function of a column."""

    name: str
    #: For a statistic that is taken from the sorted values: the share of them below it.
    quantile: float | None = None

    def matches(self, value: float, margin: float, values: np.ndarray, unit: float) -> bool:
        """Whether it is within `margin` of `value`. All were multiplied by `unit`, a count as well."""
        if self.quantile is not None:
            return _is_quantile(value, margin, values, self.quantile)
        if self.name == "standard deviation":
            return bool(values.std() - margin <= value <= values.std(ddof=1) + margin)
        exact = len(values) * unit if self.name == "count" else values.sum() if self.name == "sum" else values.mean()
        return bool(abs(exact - value) <= margin)


SUM, MEAN = Statistic("sum"), Statistic("mean")
#: Those that a row without a label is compared with.
COMMON = (SUM, MEAN, *(Statistic(*one) for one in _QUANTILES.items()))


def named(word: str) -> tuple[Statistic, ...]:
    """What the word of a label can stand for. A `Total` of latencies is often their mean."""
    name = next(name for name, pattern in _WORDS.items() if re.fullmatch(pattern, word, re.IGNORECASE))
    if name == "percentile":
        return (Statistic(name, float("0." + re.sub(r"\D", "", word))),)
    return (SUM, MEAN) if name == "sum" else (Statistic(name, _QUANTILES.get(name)),)


def rounding(microseconds: float, unit: float, digits: int) -> float:
    """How much a time may have been rounded, judged by its trailing zeros: at most to whole units and these digits."""
    step: int = max(10**power for power in range(7) if round(microseconds) % 10**power == 0)
    return min(min(step, unit) / 2 + 1, 5 * abs(microseconds) / 10.0**digits)


def _is_quantile(value: float, margin: float, values: np.ndarray, share: float) -> bool:
    # Counting is much quicker than sorting, and rules out nearly every value.
    rank = share * (len(values) - 1)
    if np.count_nonzero(values < value - margin) > rank + 1 or np.count_nonzero(values <= value + margin) < rank:
        return False
    exact = np.quantile(values, np.array([np.floor(rank), rank, np.ceil(rank)]) / (len(values) - 1))
    return bool((abs(exact - value) <= margin).any())
