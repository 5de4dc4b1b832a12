"""Reads, plots and reports the runs of eraft. docs/internals/architecture.md describes the layers."""

import sys

from eraft_analysis._deprecated import Aliases

sys.meta_path.insert(0, Aliases())
