"""A claim of a difference between two systems, in a form that lets the placebo replace one of them."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from statistics import fmean

from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import Finding, NoDesignError, NotComparableError, claimed, number, within
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.results.study import Member, Study

#: One system's result for each seed.
Measure = Callable[[Study], dict[str, float]]
LOWER_BOUND = "the result is a lower bound"


def gain(treatment: float, baseline: float) -> float:
    """The advantage where more is better."""
    return treatment / baseline


def reduction(treatment: float, baseline: float) -> float:
    """The advantage where less is better."""
    return baseline / treatment


def saving(treatment: float, baseline: float) -> float:
    """The percentage of the baseline that is saved."""
    return 100 * (1 - treatment / baseline)


def claimed_saving(percent: float) -> tuple[float, float]:
    """The bounds for a saving that an abstract claims."""
    return saving(1, claimed(100 / (100 - percent))[0]), 100


def per_seed(results: Study, value: Callable[[Study], float]) -> dict[str, float]:
    """Evaluate the runs of each seed; raises NotComparableError if one failed: omitting it could favour a side."""
    if len(passed(results)) < len(results):
        raise NotComparableError(f"{len(results) - len(passed(results))} runs failed or broke a check")
    return {seed: value(results.where(seed=seed)) for seed in results.values("seed")}


def by_seed(ours: Mapping[str, float], theirs: Mapping[str, float]) -> list[tuple[float, float]]:
    """Two systems' results for each seed that both have."""
    return [(ours[seed], theirs[seed]) for seed in ours if seed in theirs]


def mean_of(value: Callable[[Member], float], **where: str) -> Measure:
    """The mean of a value over the selected runs of each seed."""
    return lambda results: per_seed(results.where(**where), lambda rows: fmean(map(value, rows)))


@dataclass(frozen=True)
class Comparison:
    """The effect of a treatment over a baseline, paired by seed, and the bounds that it must lie in."""

    treatment: Measure
    baseline: Measure
    effect: Callable[[float, float], float]
    bounds: tuple[float, float]
    unit: str
    #: Says why the runs understate the treatment, if they do: then they cannot refute the claim.
    handicap: Callable[[Study], str | None] | None = None
    #: Raft without secretaries or observers. If it gets most of the advantage too, they do not explain it.
    control: Measure | None = None
    #: The same comparison under other assumptions, by name.
    cases: Callable[[Study], dict[str, Comparison]] | None = None
    #: Further designs without the paper's roles, by name.
    other_controls: Mapping[str, Measure] = field(default_factory=dict)
    #: Says where the result was measured, if the experiment chooses that.
    place: Callable[[Study], str] | None = None

    def __call__(self, results: Study) -> Finding:
        """Decide the claim."""
        ours, theirs = self.treatment(results), self.baseline(results)
        found = within(self._paired(ours, theirs), *self.bounds, "the result")
        note = f"{number(fmean(ours.values()))} against the baseline's {number(fmean(theirs.values()))} {self.unit}"
        if self.handicap is not None and (why := self.handicap(results)):
            caveat = f"{LOWER_BOUND}: {why}"
            if found.why is not None:
                raise NotComparableError(caveat, found.ours)
            found, note = replace(found, handicap=caveat), f"{caveat}; {note}"
        tried = self._control_effects(results)
        simpler = {name: effect for name, effect in tried.items() if effect is not None}
        note += "".join(f"; {name} gets {number(effect)}" for name, effect in simpler.items())
        if tried:
            best, none = max(simpler.values(), default=None), self.effect(1, 1)
            is_enough = best is not None and best > (none + found.ours.mean) / 2
            found = replace(found, simpler=best, is_simpler_enough=is_enough if found.ours.mean > none else None)
        return replace(found, note=(f"{self.place(results)}: " if self.place else "") + note + self._range(results))

    def _control_effects(self, results: Study) -> dict[str, float | None]:
        """Those of the controls that were run; None for one that has no design that meets the SLO."""
        found: dict[str, float | None] = {}
        for name, control in {"Raft without secretaries or observers": self.control, **self.other_controls}.items():
            try:
                if control:
                    found[name] = self._paired(control(results), self.baseline(results)).mean
            except NoDesignError:
                found[name] = None
            except AnalysisError:
                # A user's spec, or the results of an earlier release, may lack a control.
                continue
        return found

    def _range(self, results: Study) -> str:
        found, missing = [], ""
        for name, comparison in self.cases(results).items() if self.cases else ():
            try:
                found.append((comparison.measure(results).mean, name))
            except (NotComparableError, AnalysisError) as reason:
                missing += f"; {name}: {reason}"
        ends = [f"{number(value)} ({name})" for value, name in (min(found), max(found))] if len(found) > 1 else []
        return (f"; range: {' to '.join(ends)}" if ends else "") + missing

    def measure(self, results: Study) -> Interval:
        """The effect, without a verdict."""
        return self._paired(self.treatment(results), self.baseline(results))

    def _paired(self, ours: dict[str, float], theirs: dict[str, float]) -> Interval:
        if not (pairs := by_seed(ours, theirs)):
            raise NotComparableError("no two runs have the same seed")
        try:
            return interval([self.effect(*pair) for pair in pairs])
        except ZeroDivisionError:
            raise NotComparableError(f"one system has 0 {self.unit}, so there is no ratio") from None

    def placebo(self) -> Comparison:
        """The baseline in place of the treatment. Each seed gets the next seed's result, so that noise remains."""

        def rotated(results: Study) -> dict[str, float]:
            found = self.baseline(results)
            values = list(found.values())
            return dict(zip(found, values[1:] + values[:1], strict=True))

        return replace(self, treatment=rotated, handicap=None, control=None, other_controls={})

    def swapped(self) -> Comparison:
        """The two systems with each other's labels."""
        return replace(
            self, treatment=self.baseline, baseline=self.treatment, handicap=None, control=None, other_controls={}
        )
