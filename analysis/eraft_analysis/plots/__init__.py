"""Figures and tables of runs and studies."""
