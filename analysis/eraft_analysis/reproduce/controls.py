"""Checks of the reproduction itself: a placebo, swapped labels, and verdicts that must survive a repetition."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from eraft_analysis.reproduce.comparison import Comparison
from eraft_analysis.reproduce.experiment import NOT_RUN, Row, decide
from eraft_analysis.reproduce.verdicts import REPRODUCED, kind
from eraft_analysis.results.study import Study

FILE = "placebo.csv"
COLUMNS = ("id", "claim", "mode", "verdict", "placebo", "swapped")


@dataclass(frozen=True)
class Control:
    """The verdicts on a claim of a difference: with the real labels, with the placebo, and with swapped labels."""

    id: str
    claim: str
    mode: str
    verdict: str
    placebo: str
    swapped: str

    @property
    def has_failed(self) -> bool:
        """Whether the rule ignores the treatment. Swapped labels alone may pass: the baseline may be better."""
        return self.placebo == REPRODUCED or self.verdict == self.swapped == REPRODUCED


def controls(rows: Sequence[Row], results: Study) -> list[Control]:
    """The controls of the claims of a difference among an experiment's rows."""
    found = []
    for row in rows:
        if isinstance(judge := row.claim.judge, Comparison) and row.verdict != NOT_RUN:
            placebo, swapped = (kind(decide(other, results)[1]) for other in (judge.placebo(), judge.swapped()))
            found.append(Control(row.id, row.claim.text, row.claim.mode, kind(row.verdict), placebo, swapped))
    return found


def summary(placebo: Sequence[str], swapped: Sequence[str]) -> str:
    """The result of the controls in one sentence."""
    return (
        f"Of {len(placebo)} claims of a difference, {placebo.count(REPRODUCED)} pass with the baseline in place of the "
        f"treatment (the placebo, which none should pass), and {swapped.count(REPRODUCED)} with swapped labels, which "
        "a claim does if the baseline is the better system."
    )


def changes(rows: Sequence[Row], again: Sequence[Row], how: str) -> list[str]:
    """The verdicts that a repetition changed."""
    return [
        f"{row.id}, {row.claim.text} [{row.claim.mode}]: {kind(row.verdict)}, but with {how} {other.verdict}"
        for row, other in zip(rows, again, strict=True)
        if kind(row.verdict) != kind(other.verdict)
    ]
