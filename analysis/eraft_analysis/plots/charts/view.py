"""Which axis of a study gives the series, which one is on the x axis, and which ones give a figure for each case."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.plots.charts.along import Along
from eraft_analysis.plots.charts.model import Chart, Panel, Spread, extent
from eraft_analysis.results import labels, wording
from eraft_analysis.results.study import Study
from eraft_analysis.traces.quantity import in_seconds
from eraft_analysis.traces.run import Run

#: Axes with these names give the series.
_COMPARED = ("system", "policy", "policy.name", "world")
_MOST_CASES = 24
#: Up to this many values of the only axis are the series of a distribution.
_MOST_VALUES = 8
#: A caption lists up to this many different SLOs or measured periods.
_MOST_LISTED = 4
#: With fewer seeds, an interval is wider than the range of the seeds, and hides more than it shows.
_ENOUGH_SEEDS = 5
#: Loads that differ by a smaller share may differ by chance.
_SAME_LOAD = 0.05


def spread_of(counts: Sequence[int]) -> Spread:
    """How to draw the variation of means over these numbers of seeds."""
    return "seeds" if min(counts) < _ENOUGH_SEEDS and max(counts) > 1 else "intervals"


def seed_count(counts: Sequence[int]) -> str:
    """Such as `5 seeds` or `3 to 5 seeds`."""
    return "1 seed" if max(counts) == 1 else f"{' to '.join(map(str, sorted({min(counts), max(counts)})))} seeds"


def marks_sentence(counts: Sequence[int], spread: Spread | None = None) -> str:
    """What the marks stand for, as a sentence of a caption."""
    if max(counts) == 1:
        return "One run each, so there are no intervals over seeds."
    if (spread or spread_of(counts)) == "seeds":
        return f"Means of {seed_count(counts)}; faint marks are single seeds."
    return f"Means of {seed_count(counts)}, with 95% confidence intervals."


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
    #: The value that paired differences are relative to.
    baseline: str | None = None
    #: The seconds to show before and after an event.
    span: float | None = None

    def names(self, axis: str) -> dict[str, str]:
        """The label of each value of an axis, which is the same in every part of a study."""
        return labels.readable(self.study.whole.values(axis))

    def along(self, axis: str | None) -> Along:
        """The positions of an axis's values in a panel."""
        if axis is None:
            return Along(None, "", {}, [self.groups[0].name])
        name, numbers = axis, self.study.scale(axis)
        if inner := labels.inner_scale(self.study.whole.values(axis)):
            name, numbers = f"{name}.{inner[0]}", inner[1]
        if numbers and numbers.is_distinct:
            return Along(axis, numbers.label(wording.key(name)), numbers.values)
        return self.categories(axis)

    def categories(self, axis: str) -> Along:
        """The same, evenly spaced even if they are numbers."""
        name, names, values = wording.key(axis), self.names(axis), self.study.values(axis)
        return Along(axis, name, {value: index for index, value in enumerate(values)}, [names[one] for one in values])

    @property
    def context(self) -> str:
        """The values of the axes on which these runs are all alike, in words."""
        varied = (*self.study.axes, self.by, self.x)
        values = self.study.members[0].labels
        return ", ".join(self.condition(axis, values[axis]) for axis in values if axis not in varied)

    def condition(self, axis: str, value: str) -> str:
        """An axis and one of its values, in words."""
        return f"{wording.key(axis)} {self.names(axis)[value]}"

    @property
    def groups(self) -> list[Group]:
        """The series."""
        if self.by is None:
            first = self.study.runs[0].manifest
            system = str(first.spec.get("system", first.name))
            name = system if all(run.manifest.spec.get("system") == system for run in self.study.runs) else first.name
            return [Group(name, theme.numbers([name])[name], self.study)]
        names = self.names(self.by)
        return [
            Group(labels.named(self.by, names[value]), self.study.number(self.by, value), part)
            for (value,), part in self.study.split([self.by]).items()
        ]

    @property
    def legend_title(self) -> str:
        """What the series differ in."""
        return wording.key(self.by or "")

    @cached_property
    def display_names(self) -> dict[str, str]:
        """What figures call the values of the axes: in words, and with their origin if only some runs are simulated."""
        shown = {}
        # No axis shows the SLO that an import was given.
        states_slos = self.has_several_slos and any(run.has_only_operations for run in self.study.runs)
        for axis in self.study.axes:
            names = self.names(axis)
            for (value,), part in self.study.split([axis]).items():
                origin, name = wording.origin_among(part.runs, self.study.runs), names[value]
                if states_slos and len(slos := set(map(_short_slo, part.runs))) == 1:
                    origin = ", ".join(filter(None, (origin, *slos)))
                shown[name] = wording.with_origin(name, origin)
                if (named := labels.named(axis, name)) != name:
                    shown[named] = wording.with_origin(self.condition(axis, value), origin)
        return shown

    @property
    def _counts(self) -> list[int]:
        return [len(part) for part in self.study.split([*self.study.axes, *filter(None, (self.by, self.x))]).values()]

    @property
    def seeds(self) -> str:
        """How many runs each configuration has, such as `5 seeds`."""
        return seed_count(self._counts)

    @property
    def statistic(self) -> str:
        """What a mean with its interval stands for, as a sentence of a caption."""
        return marks_sentence(self._counts, "intervals")

    @property
    def rate_over_time(self) -> str:
        """`goodput`, or `throughput` without an SLO: operations that wait out an outage are then all goodput."""
        return "goodput" if any(one.slo_ms for one in self.study) else "throughput"

    @property
    def slo_label(self) -> str:
        """The label of `within_slo_ratio` in percent."""
        has_slo = any(one.slo_ms or not one.is_judged for one in self.study)
        return "Within the SLO (%)" if has_slo else "Succeeded (%)"

    @property
    def slo_clause(self) -> str:
        """What follows `succeeded` in a caption; empty without an SLO."""
        if self.has_several_slos:
            clause = " within their run's SLO" + ", if it has one" * (not all(one.is_judged for one in self.study))
            return clause + self.listing(lambda run: _slo(run) or "none")
        slo = _slo(self.study.runs[0])
        return f" within the SLO ({slo})" if slo else ""

    def owners(self, describe: Callable[[Run], str]) -> dict[str, str]:
        """Each description of the runs, with the names of those that it fits; empty if no short list says that."""
        if len(set(map(describe, self.study.runs))) > _MOST_LISTED:
            return {}
        for axis in sorted(self.study.axes, key=lambda axis: axis != self.by):
            parts = {value: set(map(describe, part.runs)) for (value,), part in self.study.split([axis]).items()}
            if all(len(texts) == 1 for texts in parts.values()):
                found: dict[str, list[str]] = {}
                for value, (text,) in parts.items():
                    found.setdefault(text, []).append(labels.named(axis, self.names(axis)[value]))
                return {text: ", ".join(names) for text, names in found.items()}
        return {}

    def listing(self, describe: Callable[[Run], str]) -> str:
        """The same for a caption, such as ` (etcd: 0 s to 30 s; raft: 4 s to 30 s)`."""
        text = "; ".join(f"{names}: {text}" for text, names in self.owners(describe).items())
        return text and f" ({text})"

    @property
    def has_several_warm_ups(self) -> bool:
        """Whether the runs' results start at different times."""
        return len({run.manifest.warmup_s for run in self.study.runs}) > 1

    @property
    def periods(self) -> str:
        """The time that each run's results cover, for a caption; empty if their warm-ups agree."""
        return (
            self.listing(lambda run: f"{max(run.manifest.warmup_s, run.start):,.6g} s to {run.load_end:,.6g} s")
            * self.has_several_warm_ups
        )

    @property
    def loads(self) -> str:
        """The load of each series, for a caption, if they differ and no spec says so; otherwise empty."""
        if self.x or self.by is None or not any(run.has_only_operations for run in self.study.runs):
            return ""
        means = {one.name: mean.mean for one in self.groups if (mean := one.study.mean("offered_per_s"))}
        if not means or max(means.values()) <= (1 + _SAME_LOAD) * min(means.values()):
            return ""
        return f" ({'; '.join(f'{name}: {rate:,.{int(rate < 100)}f} ops/s' for name, rate in means.items())})"

    def with_conditions(self, caption: str) -> str:
        """A caption that also says how the runs' loads and warm-ups differ."""
        periods = f" The warm-ups differ{self.periods}." if self.periods not in caption else ""
        return caption + (f" The offered loads differ{self.loads}." if self.loads else "") + periods

    @property
    def has_several_slos(self) -> bool:
        """Whether the runs' goodputs are judged by different limits."""
        return len({frozenset(run.manifest.slo_ms.items()) for run in self.study.runs}) > 1

    @property
    def is_closed_loop(self) -> bool:
        """Whether any run has clients that wait for each response, so that its load depends on its latency."""
        keys = {key for run in self.study.runs for key in labels.settings(run)}
        return any(re.fullmatch(r"workload\[\d+\]\.clients\b.*", key) for key in keys)

    def chart(self, title: str, caption: str, panels: Sequence[Panel]) -> Chart:
        """A chart of means over the seeds of these runs."""
        counts = self._counts
        low, high = extent([one.y for panel in panels for one in panel.series if one.has_values])
        return Chart(
            title,
            f"{caption} {marks_sentence(counts)}",
            panels,
            legend_title="" if panels[0].series[0].name in panels[0].categories else self.legend_title,
            spread=spread_of(counts),
            degenerate=f"{panels[0].y_label} is {low:,.6g} everywhere" if low == high else "",
        )

    def cases(self, is_at_one_value: bool, is_limited: bool = True) -> Iterator[View]:
        """A view for each combination of the axes that a chart does not show."""
        view = self
        if is_at_one_value and self.x is not None:
            if self.at is not None:
                view = replace(self, study=self.study.where({self.x: self.at}), x=None)
            else:
                view = replace(self, by=self.by or self.x, x=None)
        return view._split([axis for axis in view.study.axes if axis not in (view.by, view.x)], is_limited)

    def alternatives(self, is_limited: bool = True) -> Iterator[View]:
        """A view for each load and environment, with all the designs that faced it."""
        conditions = [axis for axis in self.study.axes if self._is_condition(axis)]
        designs = [axis for axis in self.study.axes if axis not in conditions]
        if not designs:
            return self.cases(False, is_limited)
        study = self.study.where({self.x: self.at}) if self.x in conditions and self.x and self.at else self.study
        view = replace(self, study=study, by=None if self.by in conditions else self.by, x=None)
        return view._split([axis for axis in conditions if axis in study.axes], is_limited)

    def _is_condition(self, axis: str) -> bool:
        parts = self.study.split([other for other in self.study.axes if other != axis]).values()
        keys = {key for part in parts for key in labels.differences([labels.settings(run) for run in part.runs])}
        return self.study.is_scenario(axis) or all(map(labels.CONDITION.fullmatch, keys or [axis]))

    def _split(self, others: Sequence[str], is_limited: bool) -> Iterator[View]:
        parts = self.study.split(others)
        if is_limited and len(parts) > _MOST_CASES:
            advice = "select some with eraft plot --where"
            raise AnalysisError(f"{', '.join(others)} give {len(parts)} cases of each figure: {advice}")
        suffixes = [tuple(re.sub(r"[^A-Za-z0-9]+", "-", value).strip("-")[:30] for value in key) for key in parts]
        if len({"-".join(suffix).lower() for suffix in suffixes}) < len(suffixes):
            suffixes = [(str(number), *suffix) for number, suffix in enumerate(suffixes, 1)]
        for part, suffix in zip(parts.values(), suffixes, strict=True):
            yield replace(self, study=part, suffix=suffix)


def view(
    study: Study,
    by: str | None = None,
    x: str | None = None,
    at: str | None = None,
    baseline: str | None = None,
    span: str | None = None,
) -> View:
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
    # The scenarios of an evaluation have different loads and lengths, so each gets its own figures.
    x = x or next((axis for axis in free if axis != by and not study.is_scenario(axis)), None)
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
    if baseline is not None:
        if (compared := by or x) is None:
            raise AnalysisError(f"found --baseline {baseline}, but these runs differ only in their seeds")
        baseline = study.where({compared: baseline}).values(compared)[0]
    made = View(study.judged(), by, x, at, baseline=baseline, span=None if span is None else _seconds(span))
    if lent := [old.name for old, new in zip(study, made.study, strict=True) if old.slo_ms != new.slo_ms]:
        study.warn(f"the SLO of the other runs judges those without one: {', '.join(lent)}")
    if made.has_several_slos and any(one.run.has_only_operations or not one.is_judged for one in made.study):
        study.warn("the runs have different SLOs, or some have none; --slo judges the goodput of all by one")
    if made.has_several_warm_ups and any(run.has_only_operations for run in made.study.runs):
        study.warn(f"the runs have different warm-ups{made.periods}; --warmup gives all the same one")
    if made.loads:
        study.warn(f"the runs were offered different loads{made.loads}")
    return made


def _slo(run: Run) -> str:
    return ", ".join(f"{name} {limit:,.5g} ms" for name, limit in run.manifest.slo_ms.items())


def _short_slo(run: Run) -> str:
    """Such as `SLO 50/100 ms`, for reads and writes."""
    slo = run.manifest.slo_ms
    limits = dict.fromkeys(f"{slo[name]:,.5g}" for name in sorted(slo, key=lambda name: name != "read"))
    return f"SLO {'/'.join(limits)} ms" if slo else "no SLO"


def _seconds(span: str) -> float:
    found = in_seconds(str(span))
    if found is None or not 0 < found < math.inf:
        raise AnalysisError(f"--span: found {span}, expected a positive duration such as 30s")
    return found
