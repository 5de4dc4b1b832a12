"""`--curves`: checks that a family's decision has a cost on both sides, and that foresight would pay."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import ranking
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.score import Score
from eraft_analysis.evaluate.suite import Scenario, Suite, scenario_tables

FILE = "curves.toml"
FORESIGHT = Entrant("foresight", {}, control="foresight")
#: What a policy gets for `inf`, which JSON lacks.
_NEVER = 10**12


@dataclass(frozen=True)
class Curve:
    """A policy in one scenario, and the same policy with each value of a parameter."""

    scenario: Scenario
    policy: Entrant
    parameter: str
    variants: Mapping[float, Entrant]

    @property
    def entrants(self) -> list[tuple[Entrant, float | None]]:
        """All that it compares, and their values."""
        references = [self.policy, FORESIGHT] if self.scenario.foresight else [self.policy]
        return [*((each, None) for each in references), *((each, value) for value, each in self.variants.items())]


@dataclass(frozen=True)
class Point:
    """A row of `curves.csv`. The unchanged policy and `foresight` have no value."""

    scenario: str
    policy: str
    parameter: str
    value: float | None
    score: float
    #: To the score of the unchanged policy, paired by seed.
    ratio: float
    ratio_low: float | None
    ratio_high: float | None


def load(directory: Path, suite: Suite, policies: Mapping[str, Entrant]) -> list[Curve]:
    """The curves of the suite's scenarios that have one."""
    path, found = directory / FILE, []
    try:
        listed = scenario_tables(path)
        for scenario in (each for each in suite.scenarios if each.name in listed):
            entry = listed[scenario.name]
            policy, parameter, variants = policies[entry["policy"]], entry["parameter"], {}
            for value in entry["values"]:
                setting = {f"policy.params.{parameter}": min(value, _NEVER)}
                varied = policy.with_settings(entry.get("settings", {}) | setting)
                variants[value] = replace(varied, name=f"{policy.name} with {parameter}={value:g}")
            found.append(Curve(scenario, policy, parameter, variants))
    except OSError as error:
        raise AnalysisError(f"--curves: cannot open {path}: {error.strerror}") from error
    except (ValueError, KeyError, TypeError) as error:
        raise AnalysisError(
            f"{path}: expected a built-in policy, a parameter and numbers as values: {error}"
        ) from error
    if not found:
        raise AnalysisError(f"--curves: found no scenario with a curve, expected one of {', '.join(listed)}")
    return found


def points(curve: Curve, scores: Sequence[Score]) -> list[Point]:
    """Compare the policies of a curve."""
    values = ranking.matrices([each for each in scores if each.scenario == curve.scenario.name])
    return [
        Point(
            curve.scenario.name,
            entrant.name,
            curve.parameter,
            value,
            float(ranking.geometric_mean(values[entrant.name])),
            *ranking.mean_estimate(values[entrant.name] / values[curve.policy.name]),
        )
        for entrant, value in curve.entrants
    ]
