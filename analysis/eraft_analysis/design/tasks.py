"""Searches do no I/O: they yield specs and receive outcomes, so that many can share one sweep or Slurm job array."""

from __future__ import annotations

import math
from collections.abc import Callable, Generator, Iterable
from itertools import islice
from typing import Any, TypeVar

from eraft_analysis.design.outcome import Outcome
from eraft_analysis.program.specs import Spec

T = TypeVar("T")
Task = Generator[list[Spec], list[Outcome], T]


def together(tasks: Iterable[Task[T]]) -> Task[list[T]]:
    """Run tasks in lockstep; returns their results in order."""
    listed = list(tasks)
    results: dict[int, T] = {}
    replies: dict[int, Any] = dict.fromkeys(range(len(listed)))
    while replies:
        asked = {}
        for index, reply in replies.items():
            try:
                asked[index] = listed[index].send(reply)
            except StopIteration as stop:
                results[index] = stop.value
        outcomes = iter((yield [spec for specs in asked.values() for spec in specs]) if asked else ())
        replies = {index: list(islice(outcomes, len(specs))) for index, specs in asked.items()}
    return [results[index] for index in range(len(listed))]


def highest(attempt: Callable[[int], Task[T | None]], low: int, guess: int) -> Task[tuple[int, T] | None]:
    """The highest number above `low` whose attempt has a result. It searches outwards from a guess, and bisects."""
    best, high, stride = None, math.inf, 1
    while high - low > 1:
        if (result := (yield from attempt(guess))) is None:
            high, guess = guess, guess - stride
        else:
            best, low, guess = (guess, result), guess, guess + stride
        guess, stride = guess if low < guess < high else int(low + high) // 2, 2 * stride
    return best
