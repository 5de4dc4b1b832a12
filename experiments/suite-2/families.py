"""The families of suite 2 are the basic ones, which later suites build on."""

from eraft_analysis.evaluate.families import FAMILIES, REGIONS

__all__ = ["FAMILIES", "REGIONS"]
