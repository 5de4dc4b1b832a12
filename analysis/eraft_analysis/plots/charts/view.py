"""Which axis of a study gives the series, which one is on the x axis, and which ones give a figure for each case."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.results import labels
from eraft_analysis.results.study import Study

#: Axes with these names give the series.
_COMPARED = ("system", "policy", "policy.name", "world")
_MOST_CASES = 24
#: Up to this many values of the only axis are the series of a distribution.
_MOST_VALUES = 8


@dataclass(frozen=True)
class Group:
    """The runs of one series."""

    name: str
    number: int
    study: Study


@dataclass(frozen=True)
class View:
    """Runs with the roles of their axes. Only runs that differ in nothing but their seed are ever pooled."""

    study: Study
    by: str | None
    x: str | None
    #: The value of `x` that distributions show; None for each of them.
    at: str | None
    #: The values that tell its files from those of other cases.
    suffix: tuple[str, ...] = ()

    @property
    def context(self) -> str:
        """The values of the axes on which these runs are all alike, in words."""
        varied = (*self.study.axes, self.by, self.x)
        values = self.study.members[0].labels
        return ", ".join(f"{labels.short(axis)} {value}" for axis, value in values.items() if axis not in varied)

    @property
    def groups(self) -> list[Group]:
        """The series."""
        if self.by is None:
            first = self.study.runs[0].manifest
            system = str(first.spec.get("system", first.name))
            name = system if all(run.manifest.spec.get("system") == system for run in self.study.runs) else first.name
            return [Group(name, theme.numbers([name])[name], self.study)]
        return [
            Group(labels.named(self.by, value), self.study.number(self.by, value), part)
            for (value,), part in self.study.split([self.by]).items()
        ]

    @property
    def seeds(self) -> str:
        """How many runs each configuration has, such as `5 seeds`."""
        counts = sorted({len(part) for part in self.study.split(self.study.axes).values()})
        return "1 seed" if counts == [1] else f"{' to '.join(map(str, sorted({counts[0], counts[-1]})))} seeds"

    @property
    def statistic(self) -> str:
        """What a mark stands for, as a sentence of a caption."""
        if self.seeds == "1 seed":
            return "One run each, so there are no intervals over seeds."
        return f"Means of {self.seeds}, with 95% confidence intervals."

    def cases(self, is_at_one_value: bool) -> Iterator[View]:
        """A view for each combination of the axes that a chart does not show."""
        view = self
        if is_at_one_value and self.x is not None:
            if self.at is not None:
                view = replace(self, study=self.study.where({self.x: self.at}), x=None)
            else:
                view = replace(self, by=self.by or self.x, x=None)
        others = [axis for axis in view.study.axes if axis not in (view.by, view.x)]
        parts = view.study.split(others)
        if len(parts) > _MOST_CASES:
            raise AnalysisError(f"{', '.join(others)} give {len(parts)} cases of each figure: select some with --where")
        suffixes = [tuple(re.sub(r"[^A-Za-z0-9]+", "-", value).strip("-")[:30] for value in key) for key in parts]
        if len({"-".join(suffix).lower() for suffix in suffixes}) < len(suffixes):
            suffixes = [(str(number), *suffix) for number, suffix in enumerate(suffixes, 1)]
        for part, suffix in zip(parts.values(), suffixes, strict=True):
            yield replace(view, study=part, suffix=suffix)


def view(study: Study, by: str | None = None, x: str | None = None, at: str | None = None) -> View:
    """Give axes the roles that the user left open: a load or another number goes on x, and names give the series."""
    for axis in (by, x):
        if axis is not None:
            study.values(axis)
    if by is not None and by == x:
        raise AnalysisError(f"{by} cannot give both the series and the x axis")
    free = sorted((axis for axis in study.axes if axis not in (by, x)), key=lambda axis: -len(study.values(axis)))
    if x is None:
        x = next((axis for axis in free if study.is_load(axis)), None)
        x = x or next((axis for axis in free if study.scale(axis)), None)
    free = sorted(
        (axis for axis in free if axis != x), key=lambda axis: (axis not in _COMPARED, bool(study.scale(axis)))
    )
    by = by or next(iter(free), None)
    x = x or next((axis for axis in free if axis != by), None)
    if at is not None:
        if x is None:
            raise AnalysisError(f"found --at {at}, but these runs have no x axis")
        study.where({x: at})
    elif x is not None:
        values = study.values(x)
        if (study.scale(x) or study.is_load(x)) and (by is not None or len(values) > _MOST_VALUES):
            # The middle one of those that most series have.
            counts = [len(study.where({x: value}).split([by] if by else [])) for value in values]
            values = [value for value, count in zip(values, counts, strict=True) if count == max(counts)]
            at = values[(len(values) - 1) // 2]
    return View(study, by, x, at)
