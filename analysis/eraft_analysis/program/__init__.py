"""Calls to the `eraft` program: specs, sweeps and explanations."""
