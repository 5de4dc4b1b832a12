"""The experiments of the reproduction."""

from __future__ import annotations

from eraft_analysis.reproduce.experiment import Experiment
from eraft_analysis.reproduce.experiments import (
    bwraft,
    e07,
    e09,
    e10,
    e11,
    e12,
    e13,
    e14,
    e15,
    e16,
    e17,
    e18,
    e19,
    e20,
    e21,
    e22,
    e23,
    e24,
    e25,
    e26,
    e27,
    e28,
    e29,
    e30,
    e31,
)

_MODULES = (
    e09,
    e10,
    e11,
    e12,
    e13,
    e14,
    e15,
    e16,
    e17,
    e18,
    e19,
    e20,
    e21,
    e22,
    e23,
    e24,
    e25,
    e26,
    e27,
    e28,
    e29,
    e30,
    e31,
)
EXPERIMENTS: tuple[Experiment, ...] = (
    *bwraft.EXPERIMENTS,
    *e07.EXPERIMENTS,
    *(module.EXPERIMENT for module in _MODULES),
)
