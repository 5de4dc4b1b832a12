"""Reads, plots and reports the runs of eraft. docs/internals/architecture.md describes the layers."""
