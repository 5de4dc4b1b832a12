"""Runs each form with each policy twice: simulated, and on real processes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import product

from eraft_analysis.evaluate.entrants import Entrant, module_settings
from eraft_analysis.evaluate.real.outcome import Outcome
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.program.specs import Spec, with_keys
from eraft_analysis.results.evaluation import case_name
from eraft_analysis.results.sweep_table import FILE, read_rows


@dataclass(frozen=True)
class Form:
    """The resolved specs of a family and a seed, without a policy."""

    scenario: str
    seed: int
    simulated: Spec
    real: Spec


@dataclass(frozen=True)
class Twins:
    """The two runs of a form and a policy."""

    scenario: str
    policy: str
    seed: int
    simulated: Outcome
    real: Outcome

    @property
    def name(self) -> str:
        """As in the sweep."""
        return case_name(self.scenario, self.policy, self.seed)

    @property
    def sides(self) -> dict[str, Outcome]:
        """Both runs, by their labels."""
        return {"simulated": self.simulated, "real": self.real}


class TwinRunner(Runner):
    """It uses no cache, since a real run's result depends on the machine."""

    def run_twins(self, name: str, suite: Suite, forms: Sequence[Form], policies: Sequence[Entrant]) -> list[Twins]:
        """Run or resume the sweeps `NAME-simulated` and `NAME-real`; a policy that cannot start fails in the first."""
        pairs = list(product(forms, policies))
        # A user's command may have changed in ways that no checksum covers.
        fresh = self.fresh or any(policy.is_external for policy in policies)

        def outcomes(side: str) -> list[Outcome]:
            cases = {
                case_name(form.scenario, policy.name, form.seed): with_keys(getattr(form, side), _settings(policy))
                for form, policy in pairs
            }
            directory = self.out / f"{name}-{side}"
            results = self._sweep(directory.name, cases, fresh)
            rows = read_rows(directory / FILE)
            return [Outcome.read(directory / row["run"], run, suite) for row, run in zip(rows, results, strict=True)]

        return [
            Twins(form.scenario, policy.name, form.seed, simulated, real)
            for (form, policy), simulated, real in zip(pairs, outcomes("simulated"), outcomes("real"), strict=True)
        ]


def _settings(policy: Entrant) -> Spec:
    return {**(module_settings(policy.module) if policy.module else {}), **policy.settings}
