"""Input that can be read in several ways, and the options that choose one."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError


@dataclass(frozen=True)
class Choice:
    """An option, such as `--unit`, with the value that selects one reading."""

    option: str
    value: str
    #: When that reading is the right one, if the value does not say.
    meaning: str = ""


class AmbiguityError(AnalysisError):
    """The readings would give different numbers. Whoever knows the user's command adds each choice to it."""

    def __init__(self, problem: AnalysisError | str, choices: Sequence[Choice]) -> None:
        """`problem` names the place and what is open."""
        super().__init__(str(problem))
        self.choices = choices


@contextmanager
def answered_by(spelled: Callable[[Choice], str]) -> Iterator[None]:
    """Adds a line to an AmbiguityError for each of its choices."""
    try:
        yield
    except AmbiguityError as error:
        lines = [f"  {spelled(choice)}{choice.meaning and '  # '}{choice.meaning}" for choice in error.choices]
        raise AnalysisError("\n".join([str(error), *lines])) from None


@dataclass(frozen=True)
class Conventions:
    """What the user has stated about the form of a table; None where the table must show it."""

    #: `point` or `comma`.
    decimal_mark: str | None = None
    #: `dmy` or `mdy`.
    date_order: str | None = None
    #: That of the dates without an offset, such as `Europe/Berlin`.
    time_zone: str | None = None
