"""`--ablations`: checks that each scenario's score depends on the decision that it is meant to test."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import ranking
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.score import Score
from eraft_analysis.evaluate.suite import Scenario, Suite, scenario_tables

FILE = "ablations.toml"


@dataclass(frozen=True)
class Ablation:
    """A policy, and the same policy when it takes a scenario's decision badly."""

    scenario: Scenario
    decision: str
    mistake: str
    intact: Entrant
    ablated: Entrant


@dataclass(frozen=True)
class Effect:
    """A row of `ablations.csv`."""

    scenario: str
    decision: str
    policy: str
    mistake: str
    score: float
    score_low: float | None
    score_high: float | None
    ablated_score: float
    #: Of the ablated score to the intact one, paired by seed.
    ratio: float
    ratio_low: float | None
    ratio_high: float | None


def load(directory: Path, suite: Suite, policies: Mapping[str, Entrant]) -> list[Ablation]:
    """The ablations of the suite's scenarios that have one."""
    path, found = directory / FILE, []
    try:
        listed = scenario_tables(path)
        for scenario in (each for each in suite.scenarios if each.name in listed):
            entry = listed[scenario.name]
            intact = policies[entry["policy"]]
            ablated = replace(intact.with_settings(entry["settings"]), name=f"{intact.name}-ablated")
            found.append(Ablation(scenario, entry["decision"], entry["mistake"], intact, ablated))
    except OSError as error:
        raise AnalysisError(f"--ablations: cannot open {path}: {error.strerror}") from error
    except (ValueError, KeyError, TypeError) as error:
        expected = "a decision, a mistake, a built-in policy and settings for each scenario"
        raise AnalysisError(f"{path}: expected {expected}: {error}") from error
    if not found:
        raise AnalysisError(f"--ablations: found no scenario with an ablation, expected one of {', '.join(listed)}")
    return found


def effect(ablation: Ablation, scores: Sequence[Score]) -> Effect:
    """Compare the two policies of an ablation."""
    values = ranking.matrices([each for each in scores if each.scenario == ablation.scenario.name])
    intact, ablated = values[ablation.intact.name], values[ablation.ablated.name]
    return Effect(
        ablation.scenario.name,
        ablation.decision,
        ablation.intact.name,
        ablation.mistake,
        *ranking.mean_estimate(intact),
        float(ranking.geometric_mean(ablated)),
        *ranking.mean_estimate(ablated / intact),
    )
