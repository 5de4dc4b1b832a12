"""Modules import under the names that they had in earlier releases."""

from importlib import import_module

import pytest

from eraft_analysis._deprecated import MOVED


@pytest.mark.parametrize(("old", "new"), [*MOVED.items(), ("charts.model", "plots.charts.model")])
def test_an_old_name_is_the_same_module(old, new):
    assert import_module(f"eraft_analysis.{old}") is import_module(f"eraft_analysis.{new}")


def test_a_missing_module_is_reported_under_the_name_that_was_asked_for():
    with pytest.raises(ModuleNotFoundError, match=r"eraft_analysis\.charts\.pie"):
        import_module("eraft_analysis.charts.pie")
