"""Calls to the `eraft` program: specs, sweeps and explanations."""

from eraft_analysis.program.process import PROGRESS_SECONDS, run_to_end

__all__ = ["PROGRESS_SECONDS", "run_to_end"]
