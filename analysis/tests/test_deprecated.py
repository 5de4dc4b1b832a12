"""Programs written against earlier releases find their modules and names."""

import sys
from importlib import import_module

import pytest
from benchmark import ERAFT, HEADROOM, needs_program, small_suite

from eraft_analysis._deprecated import MOVED

#: The `__all__` of each module of 0.3.0 that had one.
EXPORTED = {
    "eraft_analysis.api": "AnalysisError Study draw load style to_pandas values",
    "eraft_analysis.cli": "main plot",
    "eraft_analysis.compare": "Comparison Pool Row as_text comparisons draw_comparisons figure rows write_csv",
    "eraft_policy": "Action Event Group Node Observation Offer Outcome Policy Site add_group add_learner add_voter "
    "demote dismiss hire promote remove_group remove_learner remove_voter replace_voter transfer_leadership",
}


@pytest.mark.parametrize(("old", "new"), [*MOVED.items(), ("charts.model", "plots.charts.model")])
def test_an_old_name_is_the_same_module(old, new):
    assert import_module(f"eraft_analysis.{old}") is import_module(f"eraft_analysis.{new}")


def test_a_missing_module_is_reported_under_the_name_that_was_asked_for():
    with pytest.raises(ModuleNotFoundError, match=r"eraft_analysis\.charts\.pie"):
        import_module("eraft_analysis.charts.pie")


@pytest.mark.parametrize("module", EXPORTED)
def test_released_names_are_still_there(module):
    assert [name for name in EXPORTED[module].split() if not hasattr(import_module(module), name)] == []


@needs_program
def test_the_calls_of_the_released_tuning_example_work(tmp_path):
    from eraft_analysis.evaluate import tuning
    from eraft_analysis.evaluate.entrants import Entrant
    from eraft_analysis.evaluate.runner import Runner
    from eraft_analysis.evaluate.suite import Suite

    assert sum(count for count, _ in tuning.ROUNDS) == 18
    suite, runner = Suite.load(ERAFT, small_suite(tmp_path / "suite"), []), Runner(ERAFT, tmp_path / "runs")
    (loss,) = tuning.losses(runner, suite, [Entrant.command([sys.executable, str(HEADROOM)], {"target": 0.6})])
    assert 1 < loss < 100
